package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("faults")
class SmallHeapGroupsTest {
    @TempDir
    Path directory;

    @Test
    void a_node_with_a_heap_of_64_mb_creates_and_serves_stores() throws Exception {
        int port = FreePorts.next();
        List<String> command = Jars.nodeCommand();
        command.replaceAll(option -> option.startsWith("-Xmx") ? "-Xmx64m" : option);
        command.addAll(List.of("--groups", "--id", "A", "--port", String.valueOf(port)));
        try (RunningProcess node = RunningProcess.start(directory, command);
                RaftClient client = RaftClient.builder()
                        .endpoints(List.of(URI.create("http://localhost:" + port)))
                        .timeout(RunningProcess.LIMIT)
                        .build()) {
            for (int i = 0; i < 5; i++) {
                assertThat(client.admin().createGroup("g" + i, "store", List.of(), RunningProcess.LIMIT))
                        .as(node::text)
                        .isTrue();
                client.group("g" + i).set("x", "value " + i).join();
            }

            assertThat(client.group("g0").get("x").join()).contains("value 0");
            HttpRequest neverFits = HttpRequest.newBuilder(
                            URI.create("http://localhost:" + port + "/groups/g0/api/v1/submit-batch"))
                    .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[4 << 20]))
                    .build();
            HttpResponse<String> refusal = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .build()
                    .send(neverFits, HttpResponse.BodyHandlers.ofString());
            assertThat(refusal.statusCode()).isEqualTo(413);
            assertThat(refusal.body()).contains("larger heap");
            assertThat(node.text()).doesNotContain("OutOfMemoryError");
        }
    }
}
