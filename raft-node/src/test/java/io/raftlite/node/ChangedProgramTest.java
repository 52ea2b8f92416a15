package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.driver.ReplicaDriver;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.replica.Applied;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.typed.TypedMachine;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Releases of a program follow each other on one directory. */
class ChangedProgramTest {
    /** Sums the nights up to a limit. */
    static final class Hotel extends TypedMachine<Long, Long, Long> {
        private final Optional<Versions> versions;
        private final long limit;
        private long nights;
        private volatile int version;

        Hotel(int existing, int latest, long limit) {
            this.versions = latest == 0 ? Optional.empty() : Optional.of(new Versions(existing, latest));
            this.limit = limit;
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return versions;
        }

        @Override
        protected Long apply(Long stay, ApplyContext entry) {
            version = entry.version();
            nights += stay > limit ? 0 : stay;
            return nights;
        }

        @Override
        protected Long query(Long ignored) {
            return nights;
        }

        @Override
        protected Long state() {
            return nights;
        }

        @Override
        protected void restore(Long state) {
            nights = state;
        }
    }

    /** Counts in euros, and from version 2 on in cents. */
    static final class Till extends TypedMachine<Long, Long, Long> {
        private final Versions versions;
        private long amount;

        Till(int existing, int latest) {
            this.versions = new Versions(existing, latest, false);
        }

        @Override
        public Optional<Versions> declaredVersions() {
            return Optional.of(versions);
        }

        @Override
        protected Long apply(Long payment) {
            amount += payment;
            return amount;
        }

        @Override
        protected void migrateTo(ApplyContext entry) {
            amount *= entry.version() == 2 ? 100 : 1;
        }

        @Override
        protected Long state() {
            return amount;
        }

        @Override
        protected void restore(Long state) {
            amount = state;
        }
    }

    static final class Retyped extends TypedMachine<Long, Long, Double> {
        @Override
        protected Long apply(Long stay) {
            return stay;
        }

        @Override
        protected Double state() {
            return 0.0;
        }

        @Override
        protected void restore(Double state) {}
    }

    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());
    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(4);

    @TempDir
    Path data;

    @AfterEach
    void stopPool() {
        pool.shutdownNow();
    }

    @Test
    void misreading_release_is_refused_and_its_predecessor_still_starts() throws Exception {
        book(config(), new Hotel(0, 0, 99), 20);

        assertThatThrownBy(() -> RaftNode.start(config().build(), new Retyped()))
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("the state was written as Long, and would be read as Double");
        assertThat(book(config(), new Hotel(0, 0, 99), 1)).isEqualTo(21);
    }

    @Test
    void records_are_renewed_after_a_release_that_deletes_leftovers() throws Exception {
        book(config(), new Hotel(0, 0, 99), 20);
        Files.delete(data.resolve("check0.tmp"));

        book(config(), new Retyped(), 1);

        assertThatThrownBy(() -> book(config(), new Hotel(0, 0, 99), 1)).hasMessageContaining("written as Double");
    }

    @Test
    void damaged_records_count_as_missing() throws Exception {
        book(config(), new Hotel(1, 1, 99), 20);
        Files.writeString(data.resolve("program"), "\1damaged");
        Files.writeString(data.resolve("check0.tmp"), "\1");

        assertThat(book(config(), new Hotel(1, 1, 99), 1)).isEqualTo(21);
    }

    @Test
    @Tag("long")
    void changed_rule_halts_each_start_until_it_is_accepted_once() throws Exception {
        book(config(), new Hotel(0, 0, 99), 20);

        assertThatThrownBy(() -> RaftNode.check(config().build(), new Retyped()))
                .hasMessageContaining("would misread");
        assertThatThrownBy(() -> RaftNode.check(config().build(), new Hotel(1, 2, 14)))
                .hasMessageContaining("gives other results");
        RaftNode.check(config().acceptChangedProgram(true).build(), new Hotel(1, 2, 14));
        for (int start = 0; start < 2; start++) {
            try (RaftNode node = RaftNode.start(config().build(), new Hotel(1, 2, 14))) {
                assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("gives other results");
            }
        }
        assertThat(book(config().acceptChangedProgram(true), new Hotel(1, 2, 14), 1))
                .isEqualTo(1);
        assertThat(book(config(), new Hotel(1, 2, 14), 1)).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void program_without_versions_is_refused_until_it_is_rolled_back() throws Exception {
        book(config(), new Hotel(0, 0, 99), 20);

        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(() -> statusOf(new Hotel(0, 0, 14)))
                    .hasMessageContainingAll("the replay of the entries", "delete their data directories");
        }
        assertThat(statusOf(new Hotel(0, 0, 99))).doesNotContain("replay-differs");
    }

    @Test
    @Tag("long")
    void results_of_a_faulty_release_block_neither_the_rollback_nor_its_correction() throws Exception {
        book(config(), new Hotel(1, 1, 99), 1);
        book(config(), new Hotel(1, 2, 14), 20);

        assertThat(statusOf(new Hotel(1, 1, 99))).contains("replay-differs");
        assertThat(book(config(), new Hotel(1, 2, 99), 1)).isEqualTo(22);
    }

    @Test
    void existing_version_stays_until_the_first_rise() throws Exception {
        book(config(), new Hotel(1, 1, 99), 1);

        assertThatThrownBy(() -> book(config(), new Hotel(2, 2, 99), 1)).hasMessageContaining("has never risen");
    }

    @Test
    @Tag("long")
    void existing_version_stays_after_a_rise_because_older_backups_name_none(@TempDir Path backups) throws Exception {
        Path inEuros = backups.resolve("till");
        Till till = new Till(1, 2);
        try (RaftNode node = RaftNode.start(config().build(), till)) {
            node.submit(till, 7L).get(1, MINUTES);
            node.backup(inEuros);
            node.raiseVersion(2).get(1, MINUTES);
            node.takeSnapshot().get(1, MINUTES);
        }

        assertThatThrownBy(() -> assertThat(restored(inEuros, new Till(2, 3))).isEqualTo(700))
                .hasMessageContaining("Keep 1 as the first number");
        assertThat(restored(inEuros, new Till(1, 3))).isEqualTo(700);
        assertThat(book(config(), new Till(1, 3), 1)).isEqualTo(701);
    }

    private long restored(Path backup, Till till) throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), till)) {
            node.restore(backup);
            return node.submit(till, 0L).get(1, MINUTES);
        }
    }

    @Test
    void new_group_with_a_first_index_rises_and_may_then_drop_its_old_version(@TempDir Path backups) throws Exception {
        Hotel hotel = new Hotel(1, 2, 99);
        try (RaftNode node = RaftNode.start(config().firstIndex(500).build(), hotel)) {
            node.submit(hotel, 1L).get(1, MINUTES);
            node.takeSnapshot().get(1, MINUTES);
        }

        assertThat(hotel.version).isEqualTo(2);
        Hotel later = new Hotel(2, 2, 99);
        try (RaftNode node = RaftNode.start(config().acceptChangedProgram(true).build(), later)) {
            assertThat(node.submit(later, 1L).get(1, MINUTES)).isEqualTo(2);
            node.backup(backups.resolve("hotel"));
            node.restore(backups.resolve("hotel"));
        }
        assertThat(BackupFormat.header(backups.resolve("hotel")).version()).isEqualTo(2);
    }

    @Test
    void group_of_an_earlier_release_is_not_new_even_without_commands() throws Exception {
        var _ = statusOf(new Hotel(1, 1, 99));
        Hotel hotel = new Hotel(1, 2, 99);

        book(config(), hotel, 1);

        assertThat(hotel.version).isEqualTo(1);
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // The tasks of a member report their own failures.
    void driver_neither_serves_nor_captures_a_replay_that_differs() throws Exception {
        Hotel first = new Hotel(1, 1, 99);
        ReplicaDriver member = driver(first).start(pool::schedule);
        member.awaitLeader().get(1, MINUTES);
        member.submit(first, 1L).get(1, MINUTES);
        member.takeSnapshot().get(1, MINUTES);
        member.submit(first, 20L).get(1, MINUTES);
        member.stop().get(1, MINUTES);

        assertThatThrownBy(() -> driver(new Retyped()).start(pool::schedule)).hasMessageContaining("would misread");

        // Both requests are there before the first step.
        CompletableFuture<Void> asked = new CompletableFuture<>();
        ReplicaDriver changed = driver(new Hotel(1, 2, 14))
                .start((task, delay, unit) -> pool.schedule(
                        () -> {
                            asked.join();
                            task.run();
                        },
                        delay,
                        unit));
        CompletableFuture<Applied> snapshot = changed.takeSnapshot();
        CompletableFuture<Applied> read = changed.call(
                (replica, result) -> replica.read(first.commands().encode(0L), Consistency.STALE, 0, result));
        asked.complete(null);

        for (CompletableFuture<?> refused : List.of(snapshot, read, changed.stopped())) {
            assertThatThrownBy(() -> refused.get(1, MINUTES))
                    .hasMessageContaining("gives other results and another state");
        }
    }

    private ReplicaDriver.Builder driver(StateMachine machine) {
        return ReplicaDriver.builder("A", List.of("A"), machine)
                .storage(DiskStorage.in(data))
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .clock(System::nanoTime);
    }

    private NodeConfig.Builder config() {
        return NodeConfig.builder("hotel", "A", Map.of("A", address)).data(data);
    }

    private static long book(NodeConfig.Builder config, TypedMachine<Long, Long, ?> hotel, long nights)
            throws Exception {
        try (RaftNode node = RaftNode.start(config.build(), hotel)) {
            return node.submit(hotel, nights).get(1, MINUTES);
        }
    }

    private String statusOf(Hotel hotel) throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), hotel)) {
            node.ready().get(1, MINUTES);
            try (InputStream status =
                    address.resolve(ApiRoute.STATUS.path()).toURL().openStream()) {
                return new String(status.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }
}
