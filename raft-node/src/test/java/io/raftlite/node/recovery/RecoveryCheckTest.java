package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.recovery.SurvivorReport.Node;
import io.raftlite.node.storage.Birth;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** C has recovered a cluster of three alone, and starts. Lost nodes are back, and have not elected a leader yet. */
class RecoveryCheckTest {
    private static final Configuration OLD = voters(0, "A", "B", "C");
    private static final Configuration FORCED = voters(1, "C");

    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void a_quorum_without_a_leader_holds_the_recovery_beyond_a_restart() throws IOException {
        assertThat(holdBeside(returned("A"), returned("B")))
                .contains(RecoveryCheck.Hold.stored("the old cluster was found running at A and B"));
    }

    @Test
    void a_minority_without_a_leader_does_not_hold_a_recovered_directory() throws IOException {
        assertThat(holdBeside(returned("A"))).isEmpty();
    }

    private static Optional<RecoveryCheck.Hold> holdBeside(Node... returned) throws IOException {
        GroupOrder order = new GroupOrder(
                "", "new", new TreeSet<>(Set.of("old")), Optional.of(FORCED), List.of(), 0, List.of(), true);
        LostNodeProbe.Target target =
                new LostNodeProbe.Target(order, copy("C", "", "new", FORCED), 0, Set.of("A", "B"));
        try (PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty(), Duration.ofMinutes(1))) {
            return new RecoveryCheck(peers, Runnable::run).ask("C", target, OLD, List.of(returned));
        }
    }

    /** Starts a node that reports its old copy, and nothing else. */
    private Node returned(String id) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        servers.add(server);
        Node node = new Node(id, id, "http://127.0.0.1:" + server.getAddress().getPort());
        SurvivorReport report = new SurvivorReport(
                node,
                false,
                List.of(copy(id, node.port(), "old", OLD)),
                List.of(),
                Optional.empty(),
                List.of(),
                List.of(),
                Set.of());
        String packed = Base64.getEncoder().encodeToString(Packed.bytes(SurvivorReport.class, report));
        byte[] body = ("{\"packed\":\"" + packed + "\"}").getBytes(StandardCharsets.UTF_8);
        server.createContext(ApiRoute.RECOVERY.path(), exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return node;
    }

    private static Copy copy(String id, String address, String cluster, Configuration members) {
        Birth birth = new Birth("raft", cluster, NodeId.of(id), OLD);
        Copy.Log log = new Copy.Log(new EntryId(10, 1), members, 0, 0, 1, 10, 1);
        return new Copy("", "", birth, address, 1, log, 0, members.equals(FORCED));
    }

    private static Configuration voters(long recoveries, String... ids) {
        return new Configuration(
                Stream.of(ids)
                        .map(id -> Member.of(NodeId.of(id), id, Member.Kind.VOTER))
                        .toList(),
                List.of(),
                recoveries);
    }
}
