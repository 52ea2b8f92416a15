package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerReportTest {
    @ParameterizedTest
    @CsvSource({"1.0.0,true", "1.2.7,true", "1.3.0-SNAPSHOT,false", "1.10.0,false", "2.0.0,false", "'',false"})
    void releases_are_compared_by_their_numbers(String version, boolean isOlder) {
        JsonObject status = new JsonObject();
        status.addProperty("version", version);

        assertThat(new PeerReport("A", true, RecordJson.read(StatusResponse.class, status), 0).isBefore(1, 3))
                .isEqualTo(isOlder);
    }
}
