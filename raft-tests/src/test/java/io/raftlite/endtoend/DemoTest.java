package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The demo as its user sees it: real processes, broken by its commands. */
@Tag("manual")
class DemoTest {
    private static final int PORTS = 4;

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();
    private final int port = FreePorts.findRow(PORTS);

    private RunningProcess demo(String... arguments) {
        List<String> command = Jars.nodeCommand();
        command.add("demo");
        command.addAll(List.of(arguments));
        command.addAll(List.of("--port", String.valueOf(port)));
        return RunningProcess.start(directory, command);
    }

    private void perform(String... words) throws InterruptedException {
        try (RunningProcess command = demo(words)) {
            assertThat(command.awaitExit(RunningProcess.LIMIT))
                    .as("%s", command.text())
                    .isZero();
        }
    }

    private JsonObject ask(int offset, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + (port + offset) + path))
                .timeout(Duration.ofSeconds(20))
                .build();
        return JsonParser.parseString(
                        http.send(request, BodyHandlers.ofString()).body())
                .getAsJsonObject();
    }

    /** Waits until a node follows a leader other than {@code old}. */
    private String awaitLeader(int offset, String old) {
        return await("a new leader")
                .atMost(RunningProcess.LIMIT)
                .until(() -> leader(offset), leader -> leader.length() == 1 && !leader.equals(old));
    }

    private String leader(int offset) throws Exception {
        JsonElement leader = ask(offset, "/api/v1/status").get("leader");
        return leader.isJsonObject() ? leader.getAsJsonObject().get("name").getAsString() : "";
    }

    private int submit(String origin) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://localhost:" + (port + 3) + "/submit"))
                .header("Origin", origin)
                .POST(BodyPublishers.ofString("{\"command\":\"SET x=1\"}"))
                .build();
        HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
        assertThat(response.headers().map()).containsKeys("X-Content-Type-Options", "Cross-Origin-Resource-Policy");
        return response.statusCode();
    }

    @Test
    void a_partitioned_leader_is_replaced_and_no_process_outlives_the_demo() throws Exception {
        List<ProcessHandle> processes;
        try (RunningProcess demo = demo()) {
            demo.awaitLine("what to try", line -> line.contains("--log-level info"));
            String old = awaitLeader(0, "");
            int other = old.equals("A") ? 1 : 0;

            perform("partition", old);
            String leader = awaitLeader(other, old);
            assertThat(submit("http://localhost:" + (port + 3))).isEqualTo(200);
            assertThat(submit("http://other.example")).isEqualTo(403);

            perform("heal");
            awaitLeader("ABC".indexOf(old), old);

            perform("pause", leader);
            processes = ProcessHandle.of(demo.pid()).orElseThrow().descendants().toList();
            assertThat(processes).hasSizeGreaterThanOrEqualTo(3);
            demo.kill();
        }
        for (ProcessHandle process : processes) {
            process.onExit().get(60, TimeUnit.SECONDS);
        }
    }
}
