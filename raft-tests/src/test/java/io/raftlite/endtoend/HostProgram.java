package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClient;
import io.raftlite.client.Watch;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.TlsConfig;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** An application with three nodes and a client, which {@link OlderLibrariesTest} runs on different class paths. */
final class HostProgram {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private HostProgram() {}

    /** Takes the scheme, and the directory of the certificates. */
    @SuppressWarnings("JUnitMethodInvoked")
    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        boolean hasTls = arguments[0].equals("https");
        Path certs = Path.of(arguments[1]);
        Map<String, URI> members = new TreeMap<>();
        for (String id : List.of("A", "B", "C")) {
            members.put(id, URI.create(arguments[0] + "://localhost:" + FreePorts.next()));
        }
        List<RaftNode> nodes = new ArrayList<>();
        for (String id : members.keySet()) {
            NodeConfig.Builder config = NodeConfig.builder("host", id, members).electionTimeout(Duration.ofSeconds(2));
            if (hasTls) {
                config.tls(
                        TlsConfig.of(certs.resolve(id + ".pem"), certs.resolve(id + ".key"), certs.resolve("ca.pem")));
            }
            try {
                nodes.add(RaftNode.start(config.build()));
            } catch (NodeException refused) {
                System.out.println("no node: " + refused.getMessage());
                RaftClient.connect(members.get(id).toString()).close();
                return;
            }
        }
        nodes.forEach(node -> node.ready().join());
        RaftClient.Builder settings =
                RaftClient.builder().endpoints(List.copyOf(members.values())).timeout(LIMIT);
        if (hasTls) {
            settings.authorities(certs.resolve("ca.pem"))
                    .certificate(certs.resolve("client.pem"), certs.resolve("client.key"));
        }
        try (RaftClient client = settings.build()) {
            use(client);
            assertThat(nodes.get(0).metrics().collect()).isNotEmpty();
        }
        await().atMost(LIMIT).until(() -> !isRunning("BatchSocket.await"));
        nodes.forEach(RaftNode::close);
        await().atMost(LIMIT).until(() -> !isRunning("LinkSocket.read"));

        LibraryBehaviourTest tests = new LibraryBehaviourTest();
        tests.a_request_reaches_the_second_address_of_a_host_and_is_sent_once();
        tests.only_standard_json_is_accepted();
        tests.json_is_bounded();
        System.out.println("everything works");
    }

    private static void use(RaftClient client) throws IOException {
        CompletableFuture<KeyChange> change = new CompletableFuture<>();
        try (Watch watch = client.watch("x", change::complete)) {
            watch.await(client.set("x", "1").join().index(), LIMIT);
            assertThat(change.join().value()).contains("1");
        }
        client.admin().backup(Path.of("backup"));
        // Both kinds of upgraded connections have slower substitutes, which would hide a failure.
        await().atMost(LIMIT).until(() -> {
            Stream.generate(() -> client.increment("x", 1)).limit(20).toList().forEach(CompletableFuture::join);
            return isRunning("BatchSocket.await") && isRunning("LinkSocket.read");
        });
        client.delete("x").join();
        client.admin().restore(Path.of("backup"));
        assertThat(client.get("x").join()).contains("1");
        assertThat(client.admin().status().leader()).isPresent();
    }

    private static boolean isRunning(String method) {
        return Thread.getAllStackTraces().values().stream()
                .flatMap(Stream::of)
                .anyMatch(frame -> frame.toString().contains(method));
    }
}
