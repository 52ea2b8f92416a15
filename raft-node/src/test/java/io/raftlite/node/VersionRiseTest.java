package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.node.backup.Backup;
import io.raftlite.ports.LocalNodes;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.typed.Codec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases of one program, on nodes in this process. */
class VersionRiseTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Codec<Long> LONGS = Codec.of(Long.class);
    private static final Optional<Versions> FIRST = Optional.empty();
    private static final Optional<Versions> SECOND = Optional.of(new Versions(1, 2, false));

    private final LocalNodes<RaftNode> nodes = new LocalNodes<>();
    private final LocalNodes<RaftGroups> hosts = new LocalNodes<>();

    /** A command is the version that it needs. Its result is the version in force. */
    private static final class Program implements StateMachine {
        private final Optional<Versions> versions;

        Program(Optional<Versions> versions) {
            this.versions = versions;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return versions;
        }

        @Override
        public int versionNeededBy(ByteBuffer command) {
            return versions.isEmpty() ? 1 : LONGS.decode(command).intValue();
        }

        @Override
        public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
            return LONGS.encode((long) entry.version());
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return query;
        }

        /** The releases disagree about the state. */
        @Override
        public Snapshot snapshot() {
            return Snapshot.of(
                    new byte[] {versions.map(Versions::latest).orElse(1).byteValue()});
        }

        @Override
        public void restore(InputStream snapshot) {}
    }

    @AfterEach
    void close() {
        nodes.close();
        hosts.close();
    }

    private static <T> T done(CompletableFuture<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    /** Starts the only voter A, or a learner that joins it, so that the leader never changes. */
    private RaftNode start(String id, Optional<Versions> release) throws NodeException {
        nodes.reserve(id);
        URI first = nodes.addresses().get("A");
        NodeConfig.Builder config = id.equals("A")
                ? NodeConfig.builder("hotel", id, Map.of(id, first))
                : NodeConfig.joining(id, nodes.addresses().get(id), first).standby();
        return nodes.put(
                id, RaftNode.start(config.inMemory().retryTimeout(LIMIT).build(), new Program(release)));
    }

    private RaftNode ready(String id, Optional<Versions> release) throws Exception {
        done(start(id, release).ready());
        return nodes.get(id);
    }

    private RaftClient client(String id) {
        return RaftClient.builder()
                .endpoints(List.of(nodes.addresses().get(id)))
                .timeout(LIMIT)
                .build();
    }

    private static long submit(RaftNode node, long version) throws Exception {
        return LONGS.decode(done(node.submit(LONGS.encode(version))).result());
    }

    @Test
    void follower_forwards_nothing_that_is_too_new_for_its_leader() throws Exception {
        ready("A", FIRST);
        RaftNode upgraded = ready("B", SECOND);

        CompletableFuture<?> before = upgraded.submit(LONGS.encode(1L));
        CompletableFuture<?> tooNew = upgraded.submit(LONGS.encode(2L));

        assertThat(submit(upgraded, 1)).isEqualTo(1);
        assertThat(before).succeedsWithin(LIMIT);
        assertThatThrownBy(() -> done(tooNew)).hasMessageContaining("its leader A runs a release without versions");
        assertThatThrownBy(() -> done(upgraded.raiseVersion(2)))
                .hasCauseInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("its leader A runs a release without versions");
    }

    @Test
    void member_that_is_behind_prevents_a_rise_and_is_not_blamed_for_its_data() throws Exception {
        ready("A", SECOND);
        ready("B", SECOND);
        ready("C", FIRST);

        try (RaftClient client = client("B")) {
            assertThat(client.admin().checkData().differing()).isEmpty();
            assertThatThrownBy(client.admin()::raiseVersion)
                    .hasMessageContaining("C runs a release without versions")
                    .isInstanceOfSatisfying(
                            RaftClientException.Refused.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("conflict"));
            assertThatThrownBy(() ->
                            done(client.typed(LONGS::encode, LONGS::decode).submit(2L)))
                    .cause()
                    .hasMessageContaining("C runs a release without versions")
                    .isInstanceOfSatisfying(
                            RaftClientException.Refused.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("conflict"));
            nodes.stop("C");
            assertThatThrownBy(() -> client.admin().raiseVersion(2)).hasMessageContaining("C does not respond");
        }
    }

    @Test
    void restore_whose_rise_a_member_refuses_neither_jumps_nor_raises(@TempDir Path directory) throws Exception {
        RaftNode leader = ready("A", SECOND);
        ready("B", FIRST);
        Path newer = directory.resolve("newer");
        try (OutputStream out = Files.newOutputStream(newer)) {
            new Backup("hotel", "id version=2 index=7000", to -> to.write(2)).writeTo(out);
        }

        assertThatThrownBy(() -> leader.restore(newer)).hasMessageContaining("B runs a release without versions");

        assertThat(submit(leader, 1)).isEqualTo(1);
        assertThat(leader.status().lastIndex()).isLessThan(7000);
    }

    @Test
    void the_common_version_is_the_lowest_that_the_members_know() throws Exception {
        RaftNode leader = ready("A", Optional.of(new Versions(1, 3, false)));
        assertThat(commonVersionAt("A")).isEqualTo(3);

        ready("B", SECOND);
        await().atMost(LIMIT).until(() -> commonVersionAt("A") == 2 && commonVersionAt("B") == 2);

        ready("C", FIRST);
        assertThat(commonVersionAt("A")).isEqualTo(1);
        assertThat(leader.versionStatus().orElseThrow().inForce()).isEqualTo(1);
    }

    @Test
    void the_common_version_is_the_one_in_force_while_a_member_does_not_respond() throws Exception {
        RaftNode leader = ready("A", Optional.of(new Versions(1, 3, false)));
        done(leader.raiseVersion(2));
        nodes.reserve("B");

        done(leader.change(add("B")));

        await().atMost(LIMIT).until(() -> leader.status().configuration().contains(NodeId.of("B")));
        assertThat(commonVersionAt("A")).isEqualTo(2);
    }

    @Test
    void the_common_version_waits_for_no_member_once_the_latest_one_is_in_force() throws Exception {
        RaftNode leader = ready("A", SECOND);
        done(leader.raiseVersion(2));
        try (ServerSocket hung = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            done(leader.change(ConfigurationChange.of(
                    new ConfigurationChange.Add(NodeId.of("B"), "http://127.0.0.1:" + hung.getLocalPort(), false))));
            await().atMost(LIMIT).until(() -> leader.status().configuration().contains(NodeId.of("B")));

            assertThat(leader.served().fetchCommonVersion()).isCompletedWithValue(2L);
        }
    }

    @Test
    void the_status_has_the_latest_version_for_the_common_version_of_other_nodes() throws Exception {
        ready("A", SECOND);
        ready("B", FIRST);

        assertThat(number("A", ApiRoute.STATUS, "commandLevel")).isEqualTo(2);
        assertThat(number("B", ApiRoute.STATUS, "commandLevel")).isEqualTo(1);
    }

    private long commonVersionAt(String id) throws IOException {
        return number(id, ApiRoute.MACHINE_VERSION, "commonVersion");
    }

    private long number(String id, ApiRoute route, String field) throws IOException {
        String url = nodes.addresses().get(id) + route.path();
        return nodes.get(id).served().peers().get(url, LIMIT).get(field).getAsLong();
    }

    private ConfigurationChange add(String id) {
        return ConfigurationChange.of(new ConfigurationChange.Add(
                NodeId.of(id), nodes.addresses().get(id).toString(), false));
    }

    @Test
    void node_that_does_not_know_the_version_in_force_is_not_added() throws Exception {
        RaftNode leader = ready("A", SECOND);
        assertThat(submit(leader, 2)).isEqualTo(2);

        start("B", FIRST);
        nodes.reserve("C");

        try (RaftClient client = client("A")) {
            assertThatThrownBy(() -> client.admin().add("C", nodes.addresses().get("C")))
                    .hasMessageContaining("C does not respond");
        }
        assertThatThrownBy(() -> done(leader.change(add("B"))))
                .hasMessageContaining("the group has version 2, but B runs a release without versions");
        assertThat(leader.status().configuration().members()).hasSize(1);
    }

    @Test
    @Tag("long")
    void group_rises_from_any_node_and_then_moves_only_to_one_that_knows_its_version() throws Exception {
        hosts.reserve("A", "B", "C");
        for (String id : hosts.addresses().keySet()) {
            NodeConfig config = NodeConfig.builder("hotel", id, hosts.addresses())
                    .inMemory()
                    .retryTimeout(LIMIT)
                    .build();
            hosts.put(
                    id,
                    RaftGroups.builder(config)
                            .kind("rooms", name -> new Program(id.equals("C") ? FIRST : SECOND))
                            .start());
        }
        RaftGroups upgraded = hosts.get("B");
        assertThat(done(hosts.get("C").create("east", "rooms", Set.of("A"), LIMIT)))
                .isTrue();

        done(upgraded.typed("east", LONGS, LONGS).raiseVersion(2));

        assertThatThrownBy(() -> done(hosts.get("C").move("east", "A", "C", LIMIT)))
                .hasMessageContaining("the group has version 2, but C runs a release without versions");
        assertThat(done(upgraded.move("east", "A", "B", LIMIT))).isTrue();
    }

    @Test
    @Tag("long")
    void node_reports_the_versions_of_other_groups_while_the_factory_of_one_fails() throws Exception {
        AtomicBoolean fails = new AtomicBoolean(true);
        hosts.reserve("A", "B");
        for (String id : hosts.addresses().keySet()) {
            NodeConfig config = NodeConfig.builder("hotel", id, hosts.addresses())
                    .inMemory()
                    .retryTimeout(LIMIT)
                    .build();
            hosts.put(
                    id,
                    RaftGroups.builder(config)
                            .kind("rooms", name -> {
                                if (id.equals("B") && name.equals("east") && fails.get()) {
                                    throw new IllegalStateException("the database is down");
                                }
                                return new Program(SECOND);
                            })
                            .start());
        }
        assertThat(done(hosts.get("A").create("east", "rooms", Set.of("A"), LIMIT)))
                .isTrue();
        assertThat(done(hosts.get("B").create("west", "rooms", Set.of("B"), LIMIT)))
                .isTrue();

        assertThat(versionsAt("B", "east,west")).contains("west").doesNotContain("east");

        fails.set(false);

        assertThat(versionsAt("B", "east,west")).contains("east", "west");
    }

    private String versionsAt(String id, String groups) throws IOException {
        URI uri = hosts.addresses().get(id).resolve(ApiRoute.VERSIONS.prefix() + groups);
        try (InputStream body = uri.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
