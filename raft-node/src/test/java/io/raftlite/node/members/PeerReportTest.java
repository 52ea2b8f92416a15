package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerReportTest {
    @ParameterizedTest
    @CsvSource({"1.2.7,false,true", "1.3.0,true,false", "1.0-SNAPSHOT,true,false", "7.1,false,true"})
    void the_version_of_an_application_does_not_pass_for_the_release(
            String version, boolean forwards, boolean isOlder) {
        JsonObject status = new JsonObject();
        status.addProperty("version", version);
        status.addProperty("forwards", forwards);

        assertThat(new PeerReport("A", true, RecordJson.read(StatusResponse.class, status), 0).isBeforeRelease13())
                .isEqualTo(isOlder);
    }
}
