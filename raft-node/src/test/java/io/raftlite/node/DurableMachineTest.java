package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.state.StateDirectory;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Execution(ExecutionMode.CONCURRENT)
class DurableMachineTest {
    private static final Origin KEY = new Origin.Keyed("once");

    @TempDir
    Path directory;

    private URI address;

    @BeforeEach
    void choosePort() throws IOException {
        address = URI.create("http://localhost:" + FreePorts.next());
    }

    private NodeConfig.Builder config(String data) {
        return NodeConfig.builder("sum", "A", Map.of("A", address)).data(directory.resolve(data));
    }

    private RaftNode start(DurableSum sum) throws NodeException {
        return RaftNode.start(config("A").build(), sum);
    }

    private static long value(CompletableFuture<Applied> result) throws Exception {
        return result.get(1, MINUTES).result().getLong(0);
    }

    private static long add(RaftNode node, long number) throws Exception {
        return value(node.submit(Sum.number(number)));
    }

    private static long sum(RaftNode node) throws Exception {
        return value(node.read(Sum.number(0)));
    }

    private Path database(String data) {
        return directory.resolve(data).resolve("state/database/sum");
    }

    @Test
    void a_restart_applies_only_what_the_database_lacks_and_a_repeated_command_gets_its_first_result()
            throws Exception {
        DurableSum first = new DurableSum(true);
        try (RaftNode node = start(first)) {
            add(node, 1);
            node.takeSnapshot().get(1, MINUTES);
            value(node.submit(Sum.number(10), KEY));
            Files.copy(database("A"), directory.resolve("synced"));
            add(node, 100);
        }
        Files.move(directory.resolve("synced"), database("A"), StandardCopyOption.REPLACE_EXISTING);

        DurableSum second = new DurableSum(true);
        try (RaftNode node = start(second)) {
            assertThat(value(node.submit(Sum.number(10), KEY))).isEqualTo(11);
            assertThat(sum(node)).isEqualTo(111);
        }
        assertThat(second.applied).hasValue(1);
        assertThat(first.copies).hasValue(0);
        assertThat(first.open).hasValue(0);
        assertThat(second.open).hasValue(0);
    }

    @Test
    void a_slow_query_delays_neither_commands_nor_other_queries() throws Exception {
        DurableSum sum = new DurableSum(true);
        try (RaftNode node = start(sum)) {
            long index = node.submit(Sum.number(1)).get(1, MINUTES).index();
            CompletableFuture<Applied> slow = node.read(Sum.number(DurableSum.SLOW));
            assertThat(sum.isQuerying.await(1, MINUTES)).isTrue();

            assertThat(add(node, 2)).isEqualTo(3);
            assertThat(sum(node)).isEqualTo(3);

            sum.mayEnd.countDown();
            assertThat(value(slow)).isEqualTo(1);
            assertThat(slow.get().index()).isBetween(index, node.status().appliedIndex() - 1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void a_new_member_gets_the_database_and_the_results_after_the_snapshot(boolean hasFiles) throws Exception {
        DurableSum leader = new DurableSum(hasFiles);
        DurableSum joiner = new DurableSum(hasFiles);
        try (RaftNode a = startWithSnapshot(leader)) {
            value(a.submit(Sum.number(10), KEY));
            try (RaftNode b = RaftNode.start(joining(), joiner)) {
                awaitVote(b);
                a.transferLeadership(b.status().self()).get(1, MINUTES);

                assertThat(value(b.submit(Sum.number(10), KEY))).isEqualTo(11);
                long index = b.submit(Sum.number(100)).get(1, MINUTES).index();
                assertThat(value(b.read(Sum.number(0), Consistency.STALE, index)))
                        .isEqualTo(111);
                assertThat(b.served().digest(index).get(1, MINUTES))
                        .isPresent()
                        .isEqualTo(a.served().digest(index).get(1, MINUTES));
            }
        }
        assertThat(joiner.applied).hasValue(1);
        assertThat(leader.copies).hasValue(1);
        assertThat(leader.open).hasValue(0);
        assertThat(stateOf("A")).containsExactly("database");
        assertThat(stateOf("B")).containsExactly("database", "time");
    }

    @Test
    @Tag("long")
    void a_copy_that_has_failed_is_made_again_for_a_member_that_keeps_asking() throws Exception {
        DurableSum leader = new DurableSum(true) {
            @Override
            public boolean copyTo(Path copy) throws IOException {
                if (copies.compareAndSet(0, 1)) {
                    throw new IOException("the test wants it");
                }
                return super.copyTo(copy);
            }
        };
        try (RaftNode a = startWithSnapshot(leader);
                RaftNode b = RaftNode.start(joining(), new DurableSum(true))) {
            awaitVote(b);

            assertThat(sum(a)).isEqualTo(1);
            assertThat(leader.copies).hasValue(2);
        }
    }

    @Test
    @Tag("long")
    void a_sole_survivor_keeps_a_database_that_is_ahead_of_its_log() throws Exception {
        NodeConfig standby = joining();
        ConfigurationChange addition = ConfigurationChange.of(
                new ConfigurationChange.Add(NodeId.of("B"), standby.advertise().toString(), false));
        try (RaftNode a = start(new VersionedSum(true, 2))) {
            add(a, 1);
            a.change(addition).get(1, MINUTES);
            a.takeSnapshot().get(1, MINUTES);
        }
        DurableSum lost = new VersionedSum(true, 2);
        try (RaftNode a = start(lost)) {
            // The survivor gets its copy before the leader has taken the snapshot that follows a rise.
            a.group().engine().loop().call(replica -> replica.deferSnapshots(true));
            add(a, 10);
            // The entry of a rise is among those that the survivor lacks. No member may be down for it.
            a.change(ConfigurationChange.of(new ConfigurationChange.Remove(NodeId.of("B"))))
                    .get(1, MINUTES);
            a.raiseVersion(2).get(1, MINUTES);
            a.change(addition).get(1, MINUTES);
            // No survivor knows how much log time has passed since the snapshot.
            long laterMillis = lost.timeMillis + 500;
            while (lost.timeMillis < laterMillis) {
                add(a, 0);
            }
            try (RaftNode b = RaftNode.start(standby, new VersionedSum(true, 2))) {
                b.ready().get(1, MINUTES);
            }
        }
        dropEntriesAfterSnapshot(standby.data());
        try (OfflineData data = OfflineData.open(standby.data())) {
            data.carryOut(data.plan(List.of(NodeId.of("B")), "now"));
        }

        for (long expected : List.of(212L, 312L)) {
            DurableSum survivor = new VersionedSum(true, 2);
            try (RaftNode b = RaftNode.start(standby, survivor)) {
                b.ready().get(1, MINUTES);
                assertThat(add(b, 100)).isEqualTo(expected);
                assertThat(b.versionStatus().orElseThrow().inForce()).isEqualTo(2);
                assertThat(survivor.timeMillis).isGreaterThanOrEqualTo(lost.timeMillis);
            }
        }
    }

    /** Leaves a directory as if its leader had been lost directly after the transfer of the database. */
    private static void dropEntriesAfterSnapshot(Path data) throws IOException {
        try (DataDirectory opened =
                DataDirectory.open(data, DataDirectory.birth(data).orElseThrow(), "B", 1)) {
            SnapshotMeta base = opened.log().recovered().base();
            assertThat(base.index()).isPositive();
            try (InputStream in = opened.log().snapshots().peek(base.last())) {
                byte[] content = in.readAllBytes();
                opened.log().begin(base, out -> out.write(content));
            }
        }
    }

    /** After a restart, the log begins at the snapshot. */
    private RaftNode startWithSnapshot(DurableSum sum) throws Exception {
        try (RaftNode node = start(sum)) {
            add(node, 1);
            node.takeSnapshot().get(1, MINUTES);
        }
        return start(sum);
    }

    private NodeConfig joining() throws IOException {
        return NodeConfig.joining("B", URI.create("http://localhost:" + FreePorts.next()), address)
                .data(directory.resolve("B"))
                .build();
    }

    private static void awaitVote(RaftNode node) throws Exception {
        Predicate<Status> votes = status -> status.configuration().isVoter(status.self());
        assertThat(node.await(votes, Duration.ofMinutes(1)).get()).matches(votes);
    }

    private String[] stateOf(String data) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(data).resolve(StateDirectory.NAME))) {
            return files.map(file -> file.getFileName().toString()).toArray(String[]::new);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("long")
    void a_backup_replaces_the_state_and_an_undone_command_is_refused(boolean hasFiles) throws Exception {
        Path backup = directory.resolve("backup");
        try (RaftNode node = start(new DurableSum(hasFiles))) {
            add(node, 1);
            node.backup(backup);
            value(node.submit(Sum.number(10), KEY));

            node.restore(backup);

            assertThat(add(node, 100)).isEqualTo(101);
        }
        try (RaftNode node = start(new DurableSum(hasFiles))) {
            assertThatThrownBy(() -> value(node.submit(Sum.number(10), KEY)))
                    .hasMessageContaining("may have undone it");
            assertThat(sum(node)).isEqualTo(101);
        }
        assertThat(stateOf("A")).containsExactly("database");
    }

    @Test
    void an_unreadable_backup_changes_nothing_also_after_a_restart() throws Exception {
        Path backup = directory.resolve("backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            new Backup("sum", "", content -> content.write(1)).writeTo(out);
        }
        try (RaftNode node = start(new DurableSum(true))) {
            add(node, 1);

            assertThatThrownBy(() -> node.restore(backup)).hasMessageContaining("nothing has changed");

            assertThat(add(node, 10)).isEqualTo(11);
        }
        try (RaftNode node = start(new DurableSum(true))) {
            assertThat(sum(node)).isEqualTo(11);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "[SQLITE_FULL] (database or disk is full)"})
    @Tag("long")
    void a_member_whose_disk_is_full_halts_at_a_backup_and_takes_it_at_its_next_start(String reason) throws Exception {
        Path backup = directory.resolve("backup");
        DurableSum full = new DurableSum(false) {
            private int restores;

            @Override
            public void restore(InputStream in) throws IOException {
                // The first trial fails, and the second one passes.
                if (++restores != 2) {
                    throw new IOException("cannot fill the database", new Exception(reason));
                }
            }
        };
        try (RaftNode node = start(full)) {
            add(node, 1);
            node.backup(backup);
            add(node, 10);

            assertThatThrownBy(() -> node.restore(backup)).hasMessageContainingAll("free space", "Nothing was done");
            assertThatThrownBy(() -> node.restore(backup)).hasMessageNotContaining("nothing has changed");
            assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("free space");
        }
        try (RaftNode node = start(new DurableSum(false))) {
            assertThat(sum(node)).isEqualTo(1);
        }
    }

    @Test
    void a_program_moves_from_a_machine_in_memory_and_cannot_go_back() throws Exception {
        try (RaftNode node = RaftNode.start(config("A").build(), new Sum())) {
            value(node.submit(Sum.number(1), KEY));
            node.takeSnapshot().get(1, MINUTES);
            add(node, 10);
        }

        try (RaftNode node = start(new DurableSum(true))) {
            assertThat(value(node.submit(Sum.number(1), KEY))).isEqualTo(1);
            assertThat(add(node, 100)).isEqualTo(111);
            node.takeSnapshot().get(1, MINUTES);
        }

        try (RaftNode node = RaftNode.start(config("A").build(), new Sum())) {
            assertThatThrownBy(() -> node.stopped().get(1, MINUTES))
                    .hasMessageContaining("start the program that wrote it");
        }
    }

    @Test
    void a_log_may_begin_at_a_later_index() throws Exception {
        try (RaftNode node = RaftNode.start(config("A").firstIndex(1_000).build(), new DurableSum(true))) {
            assertThat(node.submit(Sum.number(1)).get(1, MINUTES).index()).isGreaterThan(1_000);
        }
        try (RaftNode node = start(new DurableSum(true))) {
            assertThat(sum(node)).isEqualTo(1);
        }
    }

    @Test
    void a_database_behind_the_start_of_the_log_is_refused() throws Exception {
        try (RaftNode node = start(new DurableSum(true))) {
            add(node, 1);
            node.takeSnapshot().get(1, MINUTES);
        }
        Files.delete(database("A"));
        DurableSum sum = new DurableSum(true);

        assertThatThrownBy(() -> start(sum))
                .isInstanceOf(NodeException.class)
                .hasMessageContainingAll("behind the start of the log", "raft-client members repair A");
        assertThat(sum.open).hasValue(0);
    }

    @Test
    void a_database_ahead_of_the_log_is_refused() throws Exception {
        start(new DurableSum(true)).close();
        Files.createDirectory(directory.resolve("old"));
        try (Stream<Path> files = Files.list(directory.resolve("A"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.copy(file, directory.resolve("old").resolve(file.getFileName()));
            }
        }
        try (RaftNode node = start(new DurableSum(true))) {
            add(node, 1);
        }
        Files.move(directory.resolve("A/state"), directory.resolve("old/state"));

        assertThatThrownBy(() -> RaftNode.start(config("old").build(), new DurableSum(true)))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("ahead of the log");
    }

    @Test
    void the_database_of_another_cluster_is_refused() throws Exception {
        start(new DurableSum(true)).close();
        RaftNode.start(config("other").build(), new DurableSum(true)).close();
        Files.copy(database("other"), database("A"), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(() -> start(new DurableSum(true)))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("another member or another cluster");
    }

    @Test
    void a_node_in_memory_is_refused() {
        NodeConfig config =
                NodeConfig.builder("sum", "A", Map.of("A", address)).inMemory().build();

        assertThatThrownBy(() -> RaftNode.start(config, new DurableSum(true)))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("needs a log on disk");
    }

    @Test
    @Tag("long")
    void a_node_in_memory_says_why_it_cannot_create_a_group_with_a_database() throws Exception {
        NodeConfig config =
                NodeConfig.builder("sum", "A", Map.of("A", address)).inMemory().build();
        try (RaftGroups node = RaftGroups.builder(config)
                .kind("sum", name -> name.equals("plain") ? new Sum() : new DurableSum(true))
                .start()) {
            for (int attempt = 1; attempt <= 2; attempt++) {
                assertThat(node.create("first", "sum", Set.of(), Duration.ofHours(1)))
                        .failsWithin(Duration.ofMinutes(1))
                        .withThrowableThat()
                        .withCauseInstanceOf(RaftException.Rejected.class)
                        .withMessageContaining("A cannot start first: a DurableStateMachine needs a log on disk");
            }
            assertThat(node.create("plain", "sum", Set.of(), Duration.ofMinutes(1))
                            .join())
                    .isTrue();
            assertThat(node.deleteGroup("first", Duration.ofMinutes(1)).join()).isTrue();
        }
    }

    @Test
    @Tag("long")
    void each_group_has_a_database_of_its_own() throws Exception {
        for (long expected = 1; expected <= 2; expected++) {
            try (RaftGroups node = RaftGroups.start(config("A").build())) {
                assertThat(add(node.group("ones", new DurableSum(true)), 1)).isEqualTo(expected);
                assertThat(add(node.group("tens", new DurableSum(false)), 10)).isEqualTo(10 * expected);
            }
        }
    }
}
