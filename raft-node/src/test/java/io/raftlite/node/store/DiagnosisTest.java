package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.node.api.ProcessLog;
import io.raftlite.node.api.ProcessReport;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jvm")
class DiagnosisTest {
    @AfterEach
    void forget() {
        new ProcessReport(List.of(), ProcessLog.NONE).publish();
    }

    @Test
    void a_node_reports_settings_log_and_threads_without_the_users_of_addresses() throws Exception {
        new ProcessReport(
                        List.of(new ProcessReport.SettingValue(
                                "peers", "http://me:secret@b:5000,http://c:5000", "flag")),
                        number -> new ProcessLog.Lines(1, List.of("cannot reach http://me:secret@b:5000/x")))
                .publish();

        try (OneNode node = OneNode.start()) {
            JsonObject report = JsonParser.parseString(
                            node.send("GET", "/api/v1/diagnosis", "").body())
                    .getAsJsonObject();

            assertThat(report.getAsJsonArray("settings"))
                    .hasToString(
                            "[{\"name\":\"peers\",\"value\":\"http://b:5000,http://c:5000\",\"origin\":\"flag\"}]");
            assertThat(report.getAsJsonArray("log")).hasToString("[\"cannot reach http://b:5000/x\"]");
            assertThat(report.getAsJsonArray("threads").toString()).contains("DiagnosticHandlers.");
        }
    }
}
