package io.raftlite.node.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.ResponseContext;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.Forwarding;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client must recognise its cluster at a node with tokens before it sends its token there. */
class ProbeTest {
    private static final String TOKEN = TokenLine.newToken();

    private final URI address = URI.create("http://localhost:" + FreePorts.next());
    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    private HttpResponse<String> get(ApiRoute route, String header, String value) throws Exception {
        return client.send(
                HttpRequest.newBuilder(address.resolve(route.path()))
                        .header(header, value)
                        .build(),
                BodyHandlers.ofString());
    }

    private static Optional<String> disks(HttpResponse<String> response) {
        return response.headers().firstValue(ResponseContext.INCARNATION_HEADER);
    }

    @Test
    void only_the_refusal_of_a_probe_names_the_disks() throws Exception {
        String line = TokenLine.of(new AccessRights("ci", TokenRole.READ, ""), TOKEN, Optional.empty())
                .text();
        RaftNode node = RaftNode.start(NodeConfig.builder("shop", "A", Map.of("A", address))
                .tokens(Files.writeString(directory.resolve("tokens"), line))
                .inMemory()
                .build());
        try (node) {
            Optional<String> disks = await().atMost(Duration.ofMinutes(1))
                    .until(() -> disks(get(ApiRoute.CLUSTER, "Authorization", "Bearer " + TOKEN)), Optional::isPresent);

            HttpResponse<String> probe = get(ApiRoute.CLUSTER, Forwarding.PROBE_HEADER, "true");

            assertThat(probe.statusCode()).isEqualTo(401);
            assertThat(disks(probe)).isEqualTo(disks);
            assertThat(disks(get(ApiRoute.CLUSTER, "Accept", "*/*"))).isEmpty();
            assertThat(disks(get(ApiRoute.KEYS, Forwarding.PROBE_HEADER, "true")))
                    .isEmpty();
        }
    }
}
