package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.RaftException;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.backup.InitialBackup;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.kv.Query;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.Page;
import io.raftlite.protocol.Scan;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StartFromBackupTest {

    private final URI a = URI.create("http://localhost:" + FreePorts.next());
    private final URI b = URI.create("http://localhost:" + FreePorts.next());

    @TempDir
    Path directory;

    static Stream<Supplier<StateMachine>> machines() {
        return Stream.of(Sum::new, () -> new DurableSum(true), () -> new DurableSum(false));
    }

    private NodeConfig.Builder alone(String data) {
        return NodeConfig.builder("sum", "A", Map.of("A", a)).data(directory.resolve(data));
    }

    private NodeConfig.Builder founder(String id) {
        return NodeConfig.builder("sum", id, Map.of("A", a, "B", b)).data(directory.resolve(id));
    }

    private static long add(RaftNode node, long number) throws Exception {
        return node.submit(Sum.number(number)).get(1, MINUTES).result().getLong(0);
    }

    private Path backup(String name, byte[] content) throws IOException {
        try (OutputStream out = Files.newOutputStream(directory.resolve(name))) {
            new Backup("old", "id logTime=5000000 index=7", to -> to.write(content)).writeTo(out);
        }
        return directory.resolve(name);
    }

    @ParameterizedTest
    @MethodSource("machines")
    @Tag("operations")
    void a_cluster_starts_from_a_backup_once_and_passes_it_to_a_new_member(Supplier<StateMachine> machine)
            throws Exception {
        Path file = directory.resolve("backup");
        long laterIndex;
        try (RaftNode old = RaftNode.start(alone("old").build(), machine.get())) {
            add(old, 10);
            old.backup(file);
            laterIndex = old.submit(Sum.number(100)).get(1, MINUTES).index();
        }
        NodeConfig config = alone("new").restore(file).build();
        try (RaftNode node = RaftNode.start(config, machine.get())) {
            Applied first = node.submit(Sum.number(1)).get(1, MINUTES);
            assertThat(first.result().getLong(0)).isEqualTo(11);
            assertThat(first.index()).isGreaterThan(laterIndex);
        }
        Files.delete(file);

        NodeConfig joining =
                NodeConfig.joining("B", b, a).data(directory.resolve("B")).build();
        try (RaftNode node = RaftNode.start(config, machine.get());
                RaftNode joined = RaftNode.start(joining, machine.get())) {
            joined.await(status -> status.configuration().isVoter(status.self()), Duration.ofMinutes(1))
                    .get();
            assertThat(add(node, 1)).isEqualTo(12);
            assertThat(joined.read(Sum.number(0)).get(1, MINUTES).result().getLong(0))
                    .isEqualTo(12);
        }
    }

    @ParameterizedTest
    @MethodSource("machines")
    @Tag("operations")
    void a_new_log_does_not_apply_a_command_of_its_backup_again(Supplier<StateMachine> machine) throws Exception {
        Path file = directory.resolve("backup");
        Origin deposit = new Origin.Keyed("deposit");
        try (RaftNode old = RaftNode.start(alone("old").build(), machine.get())) {
            old.submit(Sum.number(100), deposit).get(1, MINUTES);
            old.backup(file);
        }

        try (RaftNode node = RaftNode.start(alone("new").restore(file).build(), machine.get())) {
            assertThatThrownBy(() -> node.submit(Sum.number(100), deposit).get(1, MINUTES))
                    .cause()
                    .isInstanceOfSatisfying(
                            RaftException.Rejected.class,
                            refusal -> assertThat(refusal.isBeforeRestore()).isTrue());
            assertThat(add(node, 0)).isEqualTo(100);
        }
    }

    @Test
    @Tag("operations")
    void a_second_group_from_one_backup_begins_above_the_indexes_of_the_first() throws Exception {
        Path file = backup("five", Sum.number(5).array());
        Duration wait = Duration.ofMinutes(1);
        List<Long> indexes = new ArrayList<>();
        try (RaftGroups node = RaftGroups.builder(alone("A").build())
                .kind("sum", name -> new Sum())
                .start()) {
            for (String name : List.of("first", "second")) {
                node.create(name, "sum", Set.of(), file, wait);
                RaftNode group = node.find(name).orElseThrow();
                indexes.add(group.status().firstIndex());
                indexes.add(group.submit(Sum.number(1)).get(1, MINUTES).index());
            }
        }

        assertThat(indexes).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void a_store_starts_with_the_keys_of_a_backup() throws Exception {
        Path file = directory.resolve("backup");
        try (RaftNode old = RaftNode.start(alone("old").build())) {
            old.submit(StandardCharsets.UTF_8.encode("SET x=1")).get(1, MINUTES);
            old.backup(file);
        }

        try (RaftNode node = RaftNode.start(alone("new").restore(file).build())) {
            Applied keys = node.read(Query.scan(new Scan("", "", 10, Set.of()))).get(1, MINUTES);
            assertThat(Page.decode(keys.result()).items())
                    .extracting(Page.Item::key)
                    .containsExactly("x");
        }
    }

    @ParameterizedTest
    @MethodSource("machines")
    @Tag("operations")
    void a_start_that_has_failed_never_gives_an_empty_cluster_and_begins_again(Supplier<StateMachine> machine)
            throws Exception {
        NodeConfig bad = alone("A").restore(backup("bad", new byte[1])).build();
        NodeConfig good =
                alone("A").restore(backup("good", Sum.number(5).array())).build();

        assertThatThrownBy(() -> RaftNode.start(bad, machine.get())).hasMessageContaining("cannot read");
        assertThatThrownBy(() -> RaftNode.start(alone("A").build(), machine.get()))
                .hasMessageContaining("has not completed");
        assertThatThrownBy(() -> RaftNode.start(bad, machine.get())).hasMessageContaining("cannot read");

        try (RaftNode node = RaftNode.start(good, machine.get())) {
            assertThat(add(node, 1)).isEqualTo(6);
        }
    }

    @Test
    void the_log_time_continues_from_that_of_the_backup() throws Exception {
        DurableSum clock = new DurableSum(true) {
            @Override
            public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
                return Sum.number(timeMillis);
            }
        };
        NodeConfig config =
                alone("A").restore(backup("five", Sum.number(5).array())).build();

        try (RaftNode node = RaftNode.start(config, clock)) {
            assertThat(add(node, 1)).isGreaterThanOrEqualTo(5_000_000);
        }
    }

    @Test
    void founders_form_a_cluster_only_with_the_same_backup() throws Exception {
        Path file = backup("five", Sum.number(5).array());
        Path other = backup("six", Sum.number(6).array());
        String withOther = RaftNode.check(founder("B").restore(other).build());
        String withNone = RaftNode.check(founder("B").build());

        try (RaftNode first = RaftNode.start(founder("A").restore(file).build(), new Sum());
                RaftNode second = RaftNode.start(founder("B").restore(file).build(), new Sum())) {
            assertThat(add(first, 1)).isEqualTo(6);
            assertThat(second.served().report().cluster()).isNotIn(withOther, withNone);
        }
    }

    @ParameterizedTest
    @MethodSource("machines")
    @Tag("operations")
    void a_group_starts_from_a_backup_that_one_of_its_nodes_reads(Supplier<StateMachine> machine) throws Exception {
        Path bad = backup("bad", new byte[1]);
        Path good = backup("five", Sum.number(5).array());
        Duration wait = Duration.ofMinutes(1);
        try (RaftGroups first = RaftGroups.builder(founder("A").build())
                        .kind("sum", name -> machine.get())
                        .start();
                RaftGroups second = RaftGroups.builder(founder("B").build())
                        .kind("sum", name -> machine.get())
                        .start()) {
            assertThatThrownBy(() -> first.create("g", "sum", Set.of(), bad, wait))
                    .hasMessageContainingAll("was not created", "cannot read");

            assertThat(first.create("g", "sum", Set.of(), good, wait)).isTrue();

            RaftNode other = second.find("g").orElseThrow();
            assertThat(add(other, 1)).isEqualTo(6);
            assertThat(second.create("g", "sum", Set.of(), good, wait)).isTrue();
            assertThat(other.read(Sum.number(0)).get(1, MINUTES).result().getLong(0))
                    .isEqualTo(6);
            assertThatThrownBy(() -> first.create("g", "sum", Set.of(), bad, wait))
                    .hasMessageContaining("exists");
        }
    }

    @Test
    @Tag("operations")
    void a_node_with_priority_0_founds_the_group_whose_backup_it_has_read_and_hands_over() throws Exception {
        Path file = backup("five", Sum.number(5).array());
        try (RaftGroups reader = RaftGroups.builder(founder("A").priority(0).build())
                        .kind("sum", name -> new Sum())
                        .start();
                RaftGroups other = RaftGroups.builder(founder("B").build())
                        .kind("sum", name -> new Sum())
                        .start()) {
            assertThat(reader.create("g", "sum", Set.of(), file, Duration.ofMinutes(1)))
                    .isTrue();

            RaftNode successor = other.find("g").orElseThrow();
            await().atMost(Duration.ofMinutes(1)).until(() -> successor.status().isLeader());
            assertThat(add(successor, 1)).isEqualTo(6);
            assertThat(reader.find("g").orElseThrow().group().engine().priorityLimit())
                    .as("a limit of 0 would keep it from being the last resort")
                    .isPositive();
        }
    }

    @Test
    @Tag("operations")
    void a_member_that_is_wiped_later_does_not_serve_the_backup() throws Exception {
        Path file = backup("five", Sum.number(5).array());
        NodeConfig wiped =
                founder("B").data(directory.resolve("empty")).restore(file).build();
        try (RaftNode first = RaftNode.start(founder("A").restore(file).build(), new Sum())) {
            try (RaftNode second = RaftNode.start(founder("B").restore(file).build(), new Sum())) {
                add(second, 1);
                add(first, 1);
            }

            try (RaftNode second = RaftNode.start(wiped, new Sum())) {
                assertThatThrownBy(() -> second.stopped().get(1, MINUTES)).hasMessageContaining("is outdated");
            }
            assertThatThrownBy(() -> RaftNode.start(wiped, new Sum())).hasMessageContaining("is outdated");
        }
    }

    @Test
    @Tag("operations")
    void founders_without_the_backup_found_no_empty_cluster() throws Exception {
        Map<String, URI> members = Map.of("A", a, "B", b, "C", URI.create("http://localhost:" + FreePorts.next()));
        Function<String, NodeConfig.Builder> config = id -> NodeConfig.builder("sum", id, members)
                .data(directory.resolve(id))
                .retryTimeout(Duration.ofSeconds(2));
        Path file = backup("five", Sum.number(5).array());

        try (RaftNode first = RaftNode.start(config.apply("A").restore(file).build(), new Sum());
                RaftNode second = RaftNode.start(config.apply("B").build(), new Sum());
                RaftNode third = RaftNode.start(config.apply("C").build(), new Sum())) {
            assertThatThrownBy(() -> add(second, 1)).hasCauseInstanceOf(RaftException.NotLeader.class);
            assertThat(List.of(first, second, third))
                    .noneMatch(node -> node.status().isLeader());
        }
    }

    @Test
    @Tag("operations")
    void a_group_whose_reading_node_has_failed_is_not_founded_and_can_be_created_again() throws Exception {
        Path file = backup("five", Sum.number(5).array());
        Duration wait = Duration.ofMinutes(1);
        CountDownLatch emptyCopies = new CountDownLatch(2);
        Function<String, RaftGroups.Builder> node =
                id -> RaftGroups.builder(founder(id).build())
                        .kind("sum", name -> new Sum())
                        .onStart((name, group) -> emptyCopies.countDown());
        try (RaftGroups first = node.apply("A").start();
                RaftGroups second = node.apply("B").start()) {
            // The catalog lists the group, but no node has its backup.
            String mark = InitialBackup.read(file).fingerprint().substring(0, 16);
            TreeMap<String, String> founders = new TreeMap<>(Map.of("A", a.toString(), "B", b.toString()));
            TreeSet<String> ids = new TreeSet<>(founders.keySet());
            GroupEntry.Membership members = new GroupEntry.Membership(mark, 0, -1, founders, ids, ids);
            GroupEntry group =
                    new GroupEntry("g", mark, "sum", founders, GroupEntry.FROM_BACKUP, members, Optional.empty());
            first.catalog()
                    .orElseThrow()
                    .submit(new Catalog(() -> {}), new CatalogCommand.Create(group))
                    .get(1, MINUTES);
            assertThat(emptyCopies.await(1, MINUTES)).isTrue();
            assertThat(first.create("g", "sum", Set.of(), Duration.ofSeconds(2)).get())
                    .isFalse();

            assertThat(second.create("g", "sum", Set.of(), file, wait)).isTrue();

            assertThat(add(second.find("g").orElseThrow(), 1)).isEqualTo(6);
        }
    }

    @Test
    void a_node_with_groups_is_refused() {
        assertThatThrownBy(() -> RaftGroups.start(alone("A").restore(directory).build()))
                .hasMessageContaining("raft-client restore DIR");
    }
}
