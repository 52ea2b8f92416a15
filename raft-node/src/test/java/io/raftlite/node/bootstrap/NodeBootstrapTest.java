package io.raftlite.node.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.http.Security;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.Flags;
import io.raftlite.node.config.GroupConfigs;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts of a node with other flags than before. */
class NodeBootstrapTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The addresses of the peers B to F, in order; none of them ever runs. */
    private static final List<String> PEERS = Stream.generate(() -> "http://localhost:" + OneNode.closedPort())
            .limit(5)
            .sorted()
            .toList();

    private static final String B = PEERS.get(0);
    private static final String C = PEERS.get(1);
    private static final String D = PEERS.get(2);

    @TempDir
    Path directory;

    private final Map<String, String> flags = new TreeMap<>();

    @Test
    void peers_that_were_brought_up_to_date_are_accepted_by_a_node_that_has_lived() throws Exception {
        String cluster;
        try (RaftNode node = lead()) {
            node.change(ConfigurationChange.of(new ConfigurationChange.Add(NodeId.of(B), B, false)))
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            cluster = node.served().report().cluster();
        }

        flags.put("peers", B);

        assertThat(NodeBootstrap.check(config())).isEqualTo(cluster);
        try (RaftNode again = RaftNode.start(config())) {
            assertThat(again.served().report().cluster()).isEqualTo(cluster);
        }
    }

    /** As after a first start without {@code --peers}, when a node silently leads a cluster of its own. */
    @Test
    void a_node_that_must_know_better_refuses_other_peers_and_says_how_they_join() throws Exception {
        lead().close();

        flags.put("peers", B + "," + C);

        assertThatThrownBy(() -> RaftNode.start(config()))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("]; first stop all new nodes")
                .hasMessageContaining(
                        "start this node with no other nodes in members, and a new member on an empty directory"
                                + " with joining(...) http://localhost:");
    }

    @Test
    void a_cluster_that_replaces_another_one_begins_above_its_numbers() throws Exception {
        String usual = config().clusterId();
        flags.put("first-index", "5000001");

        try (RaftNode node = lead()) {
            assertThat(node.served().report().cluster())
                    .as("members that begin elsewhere never meet")
                    .isNotEqualTo(usual);
            assertThat(node.status().firstIndex()).isEqualTo(5_000_001);
            assertThat(node.status().term()).isEqualTo(5_000_001);
        }
        flags.remove("first-index");
        try (RaftNode again = lead()) {
            assertThat(again.status().firstIndex()).isEqualTo(5_000_001);
            assertThat(again.status().term()).isEqualTo(5_000_002);
        }
    }

    @ParameterizedTest
    @CsvSource({"BC,true", "BD,true", "DEF,true", "'',false"})
    void a_node_that_may_have_missed_a_change_accepts_the_configured_members(String names, boolean accepted)
            throws Exception {
        flags.put("peers", B + "," + C);
        NodeConfig first = config();
        Birth birth =
                new Birth(first.clusterName(), first.clusterId(), first.self(), GroupConfigs.initialMembers(first));
        Entry noOp = Entry.of(new EntryId(1, 1), 0, Entry.Type.NO_OP, ByteBuffer.allocate(0));
        RecoveredState lived = new RecoveredState(
                new HardState(1, NodeId.NONE),
                1,
                SnapshotMeta.birth(birth.initial()),
                List.of(),
                List.of(noOp.id()),
                1,
                List.of(noOp));

        flags.put("peers", names.chars().mapToObj(name -> PEERS.get(name - 'B')).collect(Collectors.joining(",")));

        if (accepted) {
            NodeBootstrap.requireKnown(config(), new PeerApiClient(Security.NONE, Optional.empty()), birth, lived);
        } else {
            assertThatThrownBy(() -> NodeBootstrap.requireKnown(
                            config(), new PeerApiClient(Security.NONE, Optional.empty()), birth, lived))
                    .hasMessageContaining("]; start this node with members " + B + "," + C);
        }
    }

    @Test
    void a_node_that_has_never_heard_of_a_leader_needs_the_peers_of_its_first_start() throws Exception {
        flags.put("peers", B + "," + C);
        RaftNode.start(config()).close();

        flags.put("peers", B + "," + D);

        assertThatThrownBy(() -> RaftNode.start(config()))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("move " + config().data() + " aside")
                .hasMessageEndingWith("else start it with the flags of its first start");
        assertThatThrownBy(() -> NodeBootstrap.check(config())).hasMessageContaining("never had a leader");
        flags.put("peers", B + "," + C);
        RaftNode.start(config()).close();
    }

    @Test
    void a_founder_that_has_voted_for_another_is_not_told_to_start_afresh_alone() throws Exception {
        flags.put("peers", B + "," + C);
        RaftNode.start(config()).close();
        StoredVote.write(config().data(), NodeId.of(B));
        flags.put("peers", B + "," + D);

        assertThatThrownBy(() -> RaftNode.start(config()))
                .hasMessageContaining("the flags of its first start, because it has voted for " + B)
                .hasMessageNotContaining("move " + config().data());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_empty_founder_that_is_to_join_another_cluster_names_its_directory(boolean votesForItself) throws Exception {
        try (OneNode member = OneNode.start("raft")) {
            foundThenJoin(member);
            StoredVote.write(config().data(), votesForItself ? config().self() : NodeId.NONE);

            assertThatThrownBy(() -> RaftNode.start(config()).close())
                    .hasMessageContaining("move " + config().data() + " aside");
            assertThatThrownBy(() -> NodeBootstrap.check(config())).hasMessageContaining("first started as a founder");
        }
    }

    @Test
    void a_founder_that_has_voted_for_another_stays_in_its_cluster() throws Exception {
        try (OneNode member = OneNode.start("raft")) {
            String cluster = foundThenJoin(member);
            StoredVote.write(config().data(), NodeId.of(B));

            assertStartsIn(cluster);
        }
    }

    @Test
    void a_founder_with_a_snapshot_stays_in_its_cluster() throws Exception {
        try (OneNode member = OneNode.start("raft")) {
            flags.put("first-index", "100");

            assertStartsIn(foundThenJoin(member));
        }
    }

    @Test
    void an_empty_founder_stays_in_its_cluster_while_its_contact_is_down() throws Exception {
        flags.put("peers", B + "," + C);
        String cluster = config().clusterId();
        RaftNode.start(config()).close();
        flags.remove("peers");
        flags.put("join", B);

        assertStartsIn(cluster);
    }

    @Test
    void a_founder_with_groups_is_told_to_move_only_the_empty_group() throws Exception {
        flags.put("peers", B + "," + C);
        RaftGroups.builder(config()).stores().start().close();
        flags.put("peers", B + "," + D);
        Path catalog = config().data().resolve("groups/_catalog");

        assertThatThrownBy(() -> RaftGroups.builder(config()).stores().start())
                .hasMessageContaining("move " + catalog + " out of");

        Files.move(catalog, directory.resolve("aside"));
        RaftGroups.builder(config()).stores().start().close();
    }

    @Test
    void the_only_founder_is_told_to_join_after_a_recovery_has_made_it_a_new_member() throws Exception {
        PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty());
        Birth joining = new Birth(config().clusterName(), "recovered", config().self(), Configuration.EMPTY);
        RecoveredState empty = RecoveredState.fresh(Configuration.EMPTY);

        assertThatThrownBy(() -> NodeBootstrap.requireKnown(config(), peers, joining, empty))
                .isInstanceOfSatisfying(
                        NodeException.class,
                        refused -> assertThat(refused.withFlags())
                                .endsWith("start it with --join and the address of a member"));
    }

    @Test
    void a_node_whose_address_is_its_identity_explains_how_to_change_it() throws Exception {
        live();

        String former = "http://localhost:" + flags.get("port");
        flags.put("port", String.valueOf(FreePorts.next()));

        assertThatThrownBy(() -> RaftNode.start(config()))
                .hasMessageContaining("start it with address " + former)
                .hasMessageContaining("raft-client members replace");
    }

    @Test
    void data_of_another_cluster_does_not_join_and_says_so() throws Exception {
        String cluster = live();
        try (OneNode other = OneNode.start("prod")) {
            flags.put("join", other.node().config().advertise().toString());

            assertThatThrownBy(() -> RaftNode.start(config()))
                    .isInstanceOf(NodeException.class)
                    .hasMessageContaining("belongs to cluster 'prod'")
                    .hasMessageContaining("of cluster 'raft'")
                    .hasMessageContaining("omit joining(...)");
        }
        // The node in --join may no longer exist, years after the first start.
        try (RaftNode again = RaftNode.start(config())) {
            assertThat(again.served().report().cluster()).isEqualTo(cluster);
        }
    }

    /** Starts a founder with a member of another cluster among its peers, sets the flags to join that member, and returns the first cluster id. */
    private String foundThenJoin(OneNode member) throws Exception {
        String contact = member.node().config().advertise().toString();
        flags.put("peers", contact + "," + B);
        String cluster = config().clusterId();
        RaftNode.start(config()).close();
        flags.remove("peers");
        flags.remove("first-index");
        flags.put("join", contact);
        return cluster;
    }

    private void assertStartsIn(String cluster) throws Exception {
        try (RaftNode node = RaftNode.start(config())) {
            assertThat(node.served().report().cluster()).isEqualTo(cluster);
        }
    }

    private String live() throws Exception {
        try (RaftNode node = lead()) {
            return node.served().report().cluster();
        }
    }

    private RaftNode lead() throws Exception {
        RaftNode node = RaftNode.start(config());
        // Members can be changed once the entry with this member's incarnation is committed.
        node.await(
                        status -> status.isLeader()
                                && status.configurationIndex() > 0
                                && status.appliedIndex() >= status.configurationIndex(),
                        LIMIT)
                .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        return node;
    }

    private NodeConfig config() throws Exception {
        flags.putIfAbsent("id", "A");
        flags.putIfAbsent("port", String.valueOf(FreePorts.next()));
        flags.put("data", directory.resolve("data").toString());
        return Flags.config(flags);
    }
}
