package io.raftlite.releases;

import static java.net.http.HttpResponse.BodyHandlers.discarding;
import static java.net.http.HttpResponse.BodyHandlers.ofString;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonParser;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.protocol.VersionInfo;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A catalog that has never risen names no version in its data, so every release must give it the same one. */
class RecordedCatalogTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final URI address = URI.create("http://localhost:" + FreePorts.next());

    @TempDir
    Path directory;

    @Test
    void a_catalog_that_has_never_risen_has_version_4_and_can_rise_to_5() throws Exception {
        NodeConfig config = config(new Recording("1.10", "groups"));

        try (RaftGroups _ = RaftGroups.builder(config).stores().start();
                HttpClient http = HttpClient.newHttpClient()) {
            await().atMost(LIMIT)
                    .until(() ->
                            http.send(request("/readyz").build(), discarding()).statusCode() == 200);
            assertThat(versions(http)).isEqualTo(new VersionInfo(4, 4, 5, false, 0, false));

            http.send(
                    request(ApiRoute.UPGRADE.path())
                            .POST(BodyPublishers.ofString("{\"to\":5}"))
                            .build(),
                    discarding());

            assertThat(versions(http)).isEqualTo(new VersionInfo(5, 4, 5, true, 0, false));
        }
    }

    private VersionInfo versions(HttpClient http) throws IOException, InterruptedException {
        String status =
                http.send(request(ApiRoute.STATUS.path()).build(), ofString()).body();
        return RecordJson.read(
                        StatusResponse.class, JsonParser.parseString(status).getAsJsonObject())
                .versions()
                .orElseThrow();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(address.resolve("/groups/_catalog" + path))
                .timeout(LIMIT);
    }

    private NodeConfig config(Recording recording) throws IOException {
        // The command line names a node without peers by its address.
        String self = "http://localhost:1";
        return NodeConfig.builder("raft", self, Map.of(self, address))
                .data(recording.copyTo(directory))
                .heartbeat(Duration.ofMillis(20))
                .electionTimeout(Duration.ofMillis(100))
                .build();
    }
}
