package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RecordJsonTest {
    private static <T extends Record> T read(Class<T> type, String json) {
        return RecordJson.read(type, JsonParser.parseString(json).getAsJsonObject());
    }

    private static String write(Record record) throws IOException {
        StringWriter text = new StringWriter();
        RecordJson.write(new JsonWriter(text), record);
        return text.toString();
    }

    @Test
    void members_are_written_as_they_were_read() throws IOException {
        String json = """
            {"index":2,"joint":false,"voters":1,"leader":{"id":"A","name":"a","url":null},"members":[\
            {"id":"A","name":"a","url":"http://a:1","kind":"voter","self":false,"leader":true,"reachable":false},\
            {"id":"B","name":"b","url":"http://b:1","kind":"joining","self":false,"leader":false,"reachable":true,\
            "refusal":"why","upgradeRefused":true,"matchIndex":0,"lag":7,"lastContactMillis":3,"appliedIndex":0,\
            "installing":false,"waitsFor":"a snapshot"}]}""";

        assertThat(write(read(MembersResponse.class, json))).isEqualTo(json);
    }

    @Test
    void an_optional_map_is_left_out_or_written_in_its_order() throws IOException {
        String without = "{\"id\":\"A\",\"name\":\"a\",\"groups\":[],\"nodes\":[\"b\",\"a\"],\"catalogIndex\":null}";
        String with = without.replace("null}", "0,\"states\":{\"b\":\"up\",\"a\":\"drained\"}}");

        assertThat(read(GroupsResponse.class, with).states()).contains(Map.of("a", "drained", "b", "up"));
        assertThat(write(read(GroupsResponse.class, with))).isEqualTo(with);
        assertThat(write(read(GroupsResponse.class, without))).isEqualTo(without);
    }

    @Test
    void fields_that_an_earlier_release_does_not_send_are_empty() {
        StatusResponse status = read(StatusResponse.class, """
            {"id":"A","role":"leader","memoryFull":true,"disk":{"logBytes":5,"snapshotBytes":0,"freeBytes":9}}""");

        assertThat(status.version()).isEmpty();
        assertThat(status.transfers()).isEmpty();
        assertThat(status.forwards()).isFalse();
        assertThat(status.members()).isEmpty();
        assertThat(status.security().certificateExpires()).isEmpty();
        assertThat(status.disk()).contains(new StatusResponse.Disk("", 0, 5, 0, 0, 9, Optional.empty()));
        assertThat(status.store()).contains(new StatusResponse.Store(true, false, false, 0, OptionalLong.empty()));
    }

    @Test
    void unknown_fields_and_values_of_another_type_are_ignored() {
        String json = """
            {"later":{"id":"X"},"id":["A"],"term":"many","time":"noon","leader":7,"snapshot":[],"transfers":{},
             "slow":null,"joint":null,"store":{"memoryFull":true},"members":[null,3,"A",[]]}""";

        assertThat(read(StatusResponse.class, json)).isEqualTo(StatusResponse.NONE);
        assertThat(read(DrainResponse.class, "{\"pinned\":[{},\"a\",null]}").pinned())
                .isEqualTo(List.of("a"));
    }
}
