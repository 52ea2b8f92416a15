package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.Handover;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes whose members restart at other addresses than those in the configuration. */
@Tag("operations")
class MovedMembersTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, RaftNode> nodes = new TreeMap<>();

    @AfterEach
    void stop() {
        nodes.values().forEach(RaftNode::close);
    }

    /** The moved member lacks an entry, so the other one must be elected, and must find the moved one for that. */
    @Test
    void two_of_three_go_on_though_one_of_them_has_moved() throws Exception {
        startAll();
        nodes.remove("C").close();
        awaitLeader("A").register().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        nodes.remove("A").close();

        ports.put("C", FreePorts.next());
        start("C", "C");

        assertThat(awaitLeader("C").status().self()).isEqualTo(NodeId.of("B"));
        await(nodes.get("B"), "C", "http://localhost:" + ports.get("C"));
    }

    @Test
    void all_find_each_other_by_peers_that_say_where_they_are_now() throws Exception {
        startAll();
        nodes.values().forEach(RaftNode::close);

        ports.replaceAll((name, port) -> FreePorts.next());
        startAll();
    }

    /** The joiner meets the old addresses in the leader's snapshot, or in the first configurations of its log. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_node_joins_after_all_members_have_moved(boolean hasSnapshot) throws Exception {
        startAll();
        awaitLeader("A").register().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        for (RaftNode node : hasSnapshot ? nodes.values() : List.<RaftNode>of()) {
            node.takeSnapshot().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        nodes.values().forEach(RaftNode::close);
        ports.replaceAll((name, port) -> FreePorts.next());
        startAll();

        URI address = URI.create("http://localhost:" + FreePorts.next());
        RaftNode joiner =
                RaftNode.start(NodeConfig.joining("D", address, URI.create("http://localhost:" + ports.get("A")))
                        .data(directory.resolve("D"))
                        .build());
        nodes.put("D", joiner);

        Status status = joiner.await(now -> now.configuration().isVoter(now.self()), LIMIT)
                .get();
        assertThat(status.configuration().isVoter(status.self())).isTrue();
        assertThat(status.snapshot().index() > 0).isEqualTo(hasSnapshot);
    }

    @Test
    void a_copy_of_a_members_data_is_refused_wherever_it_says_it_is() throws Exception {
        startAll();
        nodes.remove("C").close();
        copy("C", "copy");
        int port = ports.get("C");
        start("C", "C");
        awaitLeader("C");

        ports.put("C", FreePorts.next());
        assertThatThrownBy(() -> start("C", "copy"))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("already runs at http://localhost:" + port);

        RaftNode copy = RaftNode.start(config("C", "copy", "http://localhost:" + port));
        try (copy) {
            assertThatThrownBy(() -> copy.stopped().get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .hasMessageContaining("copy of its data");
        }
        assertThat(nodes.get("C").stopped()).isNotDone();
    }

    /** The old machine of the member returns, together with one that does not know of the move. */
    @Test
    void a_member_that_moved_goes_on_though_its_old_data_is_started_at_its_old_address() throws Exception {
        startAll();
        nodes.remove("A").close();
        nodes.remove("C").close();
        copy("C", "old");
        int old = ports.put("C", FreePorts.next());
        start("C", "C");
        RaftNode moved = nodes.get("C");
        String address = "http://localhost:" + ports.get("C");
        await(nodes.get("B"), "C", address);
        awaitLeader("C");
        Handover.to(moved);

        int current = ports.put("C", old);
        try (RaftNode copy = RaftNode.start(config("C", "old", "http://localhost:" + old))) {
            start("A", "A");
            ports.put("C", current);

            assertThatThrownBy(() -> copy.stopped().get(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .hasMessageContaining("runs at " + address);
            await(nodes.get("A"), "C", address);
        }
        assertThat(moved.stopped()).isNotDone();
    }

    private static void await(RaftNode node, String member, String address) throws Exception {
        node.await(
                        status -> status.configuration()
                                .member(NodeId.of(member))
                                .filter(known -> known.address().equals(address))
                                .isPresent(),
                        LIMIT)
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    private void copy(String from, String to) throws IOException {
        Path target = Files.createDirectory(directory.resolve(to));
        try (Stream<Path> files = Files.list(directory.resolve(from))) {
            for (Path file : files.toList()) {
                Files.copy(file, target.resolve(file.getFileName()));
            }
        }
    }

    private void startAll() throws Exception {
        for (String name : new String[] {"A", "B", "C"}) {
            ports.computeIfAbsent(name, _ -> FreePorts.next());
        }
        for (String name : ports.keySet()) {
            start(name, name);
        }
        for (String name : ports.keySet()) {
            awaitLeader(name);
        }
    }

    private void start(String name, String data) throws Exception {
        nodes.put(name, RaftNode.start(config(name, data, "http://localhost:" + ports.get(name))));
    }

    private NodeConfig config(String name, String data, String advertise) {
        String peers = ports.entrySet().stream()
                .filter(peer -> !peer.getKey().equals(name))
                .map(peer -> peer.getKey() + "=http://localhost:" + peer.getValue())
                .collect(Collectors.joining(","));
        Map<String, String> flags = Map.of(
                "id", name,
                "port", String.valueOf(ports.get(name)),
                "peers", peers,
                "advertise", advertise,
                "data", directory.resolve(data).toString());
        return Flags.config(flags);
    }

    /** Waits until this node knows a leader that runs, and returns it. */
    private RaftNode awaitLeader(String name) throws Exception {
        NodeId leader = nodes.get(name)
                .await(status -> nodes.containsKey(status.leader().toString()), LIMIT)
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                .leader();
        return nodes.get(leader.toString());
    }
}
