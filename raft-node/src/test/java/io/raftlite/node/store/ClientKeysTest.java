package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Origin;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients with tokens that choose the same idempotency key, in a new cluster whose third member has not started yet. */
class ClientKeysTest {
    private final Map<String, String> tokens = new TreeMap<>();
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final HttpClient client = HttpClient.newHttpClient();
    private RaftNode leader;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        for (String name : List.of("app", "other")) {
            tokens.put(name, TokenLine.newToken());
        }
        Path file = Files.write(
                directory.resolve("tokens"),
                tokens.entrySet().stream()
                        .map(token -> TokenLine.of(
                                        new AccessRights(token.getKey(), TokenRole.WRITE, "app/"),
                                        token.getValue(),
                                        Optional.empty())
                                .text())
                        .toList());
        Map<String, URI> members = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create("http://localhost:" + FreePorts.next()));
        }
        for (String id : List.of("A", "B")) {
            NodeConfig config = NodeConfig.builder("keys", id, members)
                    .tokens(file)
                    .electionTimeout(StableLeader.ELECTION_TIMEOUT)
                    .inMemory()
                    .build();
            nodes.put(id, RaftNode.start(config));
        }
        leader = nodes.get("A");
        StableLeader.elect(leader);
        // The leader waits for C before it chooses the first version. A command would spend half of its timeout on
        // that.
        await().atMost(1, TimeUnit.MINUTES)
                .until(() -> leader.versionStatus().orElseThrow().hasRisen());
    }

    @AfterEach
    void stop() {
        StableLeader.close(nodes.values());
    }

    private String submit(String who, String command) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(leader.config().advertise() + "/submit"))
                .header("Authorization", "Bearer " + tokens.get(who))
                .header("Idempotency-Key", "k")
                .POST(BodyPublishers.ofString("{\"command\":\"" + command + "\"}"))
                .build();
        HttpResponse<String> response = client.send(request, BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.headers().firstValue("X-Raft-Replayed").orElse("false");
    }

    @Test
    void nobody_gets_the_result_of_the_command_of_another() throws Exception {
        ByteBuffer command = ByteBuffer.wrap("SET app/x=1".getBytes(StandardCharsets.UTF_8));
        leader.submit(command, new Origin.Keyed("k")).get(60, TimeUnit.SECONDS);

        assertThat(submit("app", "SET app/x=2")).isEqualTo("false");
        assertThat(submit("other", "SET app/x=3")).isEqualTo("false");
        assertThat(submit("app", "SET app/x=2")).isEqualTo("true");
    }
}
