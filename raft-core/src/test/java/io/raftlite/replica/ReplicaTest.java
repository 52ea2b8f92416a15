package io.raftlite.replica;

import static io.raftlite.replica.TestReplica.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.Status;
import io.raftlite.version.ApplyObserver;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica in a cluster of one; the test runs its workers. */
class ReplicaTest {
    private static final NodeId SELF = NodeId.of("A");

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final Queue<Runnable> applier = new ArrayDeque<>();
    private Journal journal = new Journal();
    private long now;

    @Test
    void a_command_completes_with_its_result_index_and_term() {
        Replica replica = leader(new MemoryStorage(), config().build());

        CompletableFuture<Applied> result = submit(replica, "x");
        run(replica);

        assertThat(result).isCompletedWithValue(new Applied(bytes("1:x"), 2, 1));
    }

    /** Refuses every command temporarily, from some moment on. */
    private static final class Full extends Journal {
        private boolean isFull;

        @Override
        void validated() {
            if (isFull) {
                throw new RaftException.Overloaded("full");
            }
        }
    }

    private static CompletableFuture<Applied> submit(Replica replica, Origin origin, String command) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        replica.submit(bytes(command), origin, result);
        return result;
    }

    @Test
    void a_retried_command_has_its_first_result_though_none_is_taken_now() {
        Full full = new Full();
        journal = full;
        Replica replica = leader(new MemoryStorage(), config().build());
        CompletableFuture<Applied> session = new CompletableFuture<>();
        replica.register(session);
        run(replica);
        Origin numbered = new Origin.InSession(session.join().index(), 1, 0);
        Origin keyed = new Origin.Keyed("k");
        CompletableFuture<Applied> first = submit(replica, numbered, "a");
        run(replica);
        CompletableFuture<Applied> second = submit(replica, keyed, "b");
        full.isFull = true;

        CompletableFuture<Applied> applied = submit(replica, numbered, "a");
        CompletableFuture<Applied> inFlight = submit(replica, keyed, "b");
        run(replica);

        assertThat(first).isCompletedWithValue(new Applied(bytes("1:a"), 3, 1));
        assertThat(second).isCompletedWithValue(new Applied(bytes("2:b"), 4, 1));
        assertThat(applied).isCompletedWithValue(new Applied(bytes("1:a"), 3, 1, true));
        assertThat(inFlight).isCompletedWithValue(new Applied(bytes("2:b"), 4, 1, true));
        assertThat(journal.commands).containsExactly("a", "b");
    }

    @Test
    void a_command_that_comes_first_when_none_is_taken_is_refused() {
        Full full = new Full();
        journal = full;
        Replica replica = leader(new MemoryStorage(), config().build());
        full.isFull = true;

        CompletableFuture<Applied> result = submit(replica, new Origin.Keyed("k"), "a");
        run(replica);
        full.isFull = false;
        CompletableFuture<Applied> later = submit(replica, new Origin.Keyed("k"), "a");
        run(replica);

        assertThatThrownBy(result::join).hasCauseInstanceOf(RaftException.Overloaded.class);
        assertThat(later.join().replayed()).isFalse();
    }

    @Test
    void a_command_is_refused_at_once_though_others_wait_for_a_full_disk() {
        Full full = new Full();
        journal = full;
        Replica replica = leader(new HeldStorage(1, 2), config().build());
        CompletableFuture<Applied> waiting = submit(replica, new Origin.Keyed("k"), "a");
        run(replica);
        full.isFull = true;

        CompletableFuture<Applied> again = submit(replica, new Origin.Keyed("k"), "a");
        CompletableFuture<Applied> other = submit(replica, new Origin.Keyed("key"), "a");
        run(replica);

        assertThat(waiting).isNotDone();
        assertThat(again).isNotDone();
        assertFails(other, RaftException.Overloaded.class, "full");
    }

    @Test
    void the_commands_of_one_iteration_become_one_write() {
        HeldStorage storage = new HeldStorage(1, 2, 3);
        Replica replica = leader(storage, config().build());
        replica.submit(bytes("a"), new CompletableFuture<>());
        replica.submit(bytes("b"), new CompletableFuture<>());
        CompletableFuture<Applied> last = submit(replica, "c");

        run(replica);

        assertThat(last.join().index()).isEqualTo(4);
        assertThat(journal.commands).containsExactly("a", "b", "c");
        assertThat(storage.writes).isEqualTo(3);
    }

    @Test
    void an_invalid_command_is_rejected_before_the_log() {
        Replica replica = leader(new MemoryStorage(), config().build());

        CompletableFuture<Applied> result = submit(replica, "bad");
        run(replica);

        assertFails(result, RaftException.Rejected.class, "never that");
        assertThat(replica.status().lastIndex()).isEqualTo(1);
    }

    @Test
    void requests_beyond_the_limit_are_refused() {
        Replica replica =
                leader(new MemoryStorage(), config().maxOpenRequests(1).build());
        replica.submit(bytes("a"), new CompletableFuture<>());

        CompletableFuture<Applied> second = submit(replica, "b");
        run(replica);

        assertFails(second, RaftException.Overloaded.class, "the limit is 1");
    }

    @Test
    void a_linearizable_read_sees_every_acknowledged_command() {
        Replica replica = leader(new MemoryStorage(), config().build());
        CompletableFuture<Applied> write = submit(replica, "a");
        run(replica);
        assertThat(write).isCompleted();

        CompletableFuture<Applied> read = read(replica, Consistency.LINEARIZABLE);
        run(replica);

        assertThat(read.join().result()).isEqualTo(bytes("[a]"));
    }

    @Test
    void a_stale_read_is_served_without_a_leader() {
        Replica replica = replica(new MemoryStorage(), config().build(), fresh("A", "B", "C"));

        CompletableFuture<Applied> stale = read(replica, Consistency.STALE);
        CompletableFuture<Applied> linearizable = read(replica, Consistency.LINEARIZABLE);
        run(replica);

        assertThat(stale.join().result()).isEqualTo(bytes("[]"));
        assertFails(linearizable, RaftException.NotLeader.class, "knows no leader");
    }

    @Test
    void a_request_that_is_not_decided_in_time_is_unknown() {
        Replica replica = leader(new HeldStorage(1, 2), config().build());
        CompletableFuture<Applied> result = submit(replica, "a");
        run(replica);
        assertThat(result).isNotDone();

        now += Duration.ofSeconds(1).toNanos();
        assertThat(replica.nextDeadlineNanos())
                .isLessThanOrEqualTo(now + Duration.ofSeconds(4).toNanos());
        now += Duration.ofSeconds(4).toNanos();
        replica.tick();
        run(replica);

        assertFails(result, RaftException.OutcomeUnknown.class, "5000 ms");
    }

    @Test
    void a_state_machine_that_fails_halts_the_replica_and_ends_every_request() {
        Replica replica = leader(new MemoryStorage(), config().build());

        CompletableFuture<Applied> result = submit(replica, "explode");
        run(replica);

        assertThat(replica.halted())
                .hasValueSatisfying(cause -> assertThat(cause)
                        .hasMessageContaining("(index 2, term 1)")
                        .hasMessageContaining("boom"));
        assertFails(result, RaftException.NodeStopped.class, "boom");
        CompletableFuture<Applied> later = submit(replica, "a");
        run(replica);
        assertFails(later, RaftException.NodeStopped.class, "boom");
    }

    @Test
    void a_halted_replica_neither_leads_nor_follows() {
        Replica replica = leader(new MemoryStorage(), config().build());
        replica.submit(bytes("explode"), new CompletableFuture<>());

        run(replica);

        assertThat(replica.status().role()).isEqualTo(Status.RoleName.FOLLOWER);
        assertThat(replica.status().leader()).isEqualTo(NodeId.NONE);
        assertThat(replica.status().lastIndex()).isEqualTo(2);
    }

    @Test
    void a_call_of_another_thread_during_a_call_is_refused_and_does_no_harm() {
        List<Throwable> refusals = new ArrayList<>();
        List<Replica> called = new ArrayList<>();
        journal = new Journal() {
            @Override
            void validated() {
                Replica replica = called.get(0);
                CompletableFuture.runAsync(replica::flush)
                        .handle((nothing, refusal) -> refusals.add(refusal))
                        .join();
            }
        };
        Replica replica = leader(new MemoryStorage(), config().build());
        called.add(replica);

        CompletableFuture<Applied> result = submit(replica, "a");
        run(replica);

        assertThat(refusals)
                .singleElement()
                .satisfies(refusal -> assertThat(refusal)
                        .hasRootCauseInstanceOf(IllegalStateException.class)
                        .hasMessageContaining("only one thread at a time may call it"));
        assertThat(result).isCompleted();
    }

    /** Every client can send a command with unlimited nesting, or one that loads a missing class. */
    @ParameterizedTest
    @ValueSource(classes = {StackOverflowError.class, NoClassDefFoundError.class, AssertionError.class})
    void a_command_whose_validation_fails_by_an_error_is_rejected_and_the_replica_continues(Class<? extends Error> kind)
            throws ReflectiveOperationException {
        Error error = kind.getConstructor().newInstance();
        boolean[] isWrong = {true};
        journal = new Journal() {
            @Override
            void validated() {
                if (isWrong[0]) {
                    throw error;
                }
            }
        };
        Replica replica = leader(new MemoryStorage(), config().build());

        CompletableFuture<Applied> wrong = submit(replica, "[[[[");
        isWrong[0] = false;
        CompletableFuture<Applied> next = submit(replica, "a");
        run(replica);

        assertFails(wrong, RaftException.Rejected.class, kind.getSimpleName());
        assertThat(next).isCompleted();
    }

    @Test
    void a_loop_of_the_program_must_give_an_incarnation() {
        Replica.Workers workers = new Replica.Workers(loop::add, applier::add, Runnable::run);

        assertThatThrownBy(() -> new Replica(
                        config().build(),
                        fresh("A"),
                        message -> {},
                        () -> now,
                        new MemoryStorage(),
                        fetch -> {},
                        journal,
                        workers))
                .hasMessageContaining("RaftConfig.Builder.incarnation");
    }

    @Test
    void workers_that_work_at_once_may_let_a_reaction_submit_more() {
        Replica.Workers workers = new Replica.Workers(loop::add, Runnable::run, Runnable::run);
        Replica replica = new Replica(
                config().incarnation(1).build(),
                fresh("A"),
                message -> {},
                () -> now,
                new MemoryStorage(),
                fetch -> {},
                journal,
                workers);
        replica.campaign();
        run(replica);

        CompletableFuture<Applied> both = submit(replica, "a").thenCompose(first -> submit(replica, "b"));
        run(replica);

        assertThat(both).isCompleted();
        assertThat(journal.commands).containsExactly("a", "b");
    }

    @Test
    void threads_may_alternate() {
        Replica replica = leader(new MemoryStorage(), config().build());

        CompletableFuture<Applied> result = new CompletableFuture<>();
        CompletableFuture.runAsync(() -> replica.submit(bytes("a"), result)).join();
        run(replica);

        assertThat(result).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"bad, no such query", "wrong, cannot be"})
    void a_query_that_fails_fails_alone(String query, String reason) {
        Replica replica = leader(new MemoryStorage(), config().build());
        CompletableFuture<Applied> bad = new CompletableFuture<>();
        replica.read(bytes(query), Consistency.STALE, 0, bad);
        run(replica);

        assertFails(bad, RaftException.Rejected.class, reason);
        assertThat(replica.halted()).isEmpty();
    }

    @Test
    void a_stopped_replica_ends_every_request() {
        Replica replica = leader(new HeldStorage(1, 2), config().build());
        CompletableFuture<Applied> result = submit(replica, "a");
        run(replica);

        replica.stop("closed");

        assertFails(result, RaftException.NodeStopped.class, "closed");
    }

    @Test
    void entries_that_are_not_in_memory_are_applied_from_the_storage() {
        MemoryStorage storage = new MemoryStorage();
        List<Entry> entries = new ArrayList<>();
        for (int index = 1; index <= 5; index++) {
            entries.add(Entry.of(new EntryId(index, 1), 0, Entry.Type.COMMAND, bytes("c" + index)));
        }
        storage.start(new TestReplica.Deaf());
        storage.persist(new Ready.Persist(1, new HardState(1, SELF), 0, 0, entries));
        SnapshotMeta base = SnapshotMeta.birth(Configuration.ofVoters(List.of(SELF)));
        RecoveredState recovered = new RecoveredState(
                new HardState(1, SELF), 5, base, List.of(), List.of(new EntryId(1, 1)), 5, entries.subList(4, 5));

        run(replica(storage, config().build(), recovered));

        assertThat(journal.commands).containsExactly("c1", "c2", "c3", "c4", "c5");
    }

    private Replica leader(Storage storage, RaftConfig config) {
        Replica replica = replica(storage, config, fresh("A"));
        replica.campaign();
        run(replica);
        assertThat(replica.status().isLeader()).isTrue();
        return replica;
    }

    private Replica replica(Storage storage, RaftConfig config, RecoveredState recovered) {
        Replica.Workers workers = new Replica.Workers(loop::add, applier::add, Runnable::run);
        Replica.Options options = new Replica.Options(LogLimit.NONE, Optional.empty());
        return new Replica(
                config,
                recovered,
                message -> {},
                () -> now,
                storage,
                fetch -> {},
                journal,
                workers,
                options,
                ApplyObserver.NONE);
    }

    private static RecoveredState fresh(String... voters) {
        return RecoveredState.fresh(Configuration.ofVoters(
                java.util.Arrays.stream(voters).map(NodeId::of).toList()));
    }

    private static RaftConfig.Builder config() {
        return RaftConfig.builder(SELF, "test");
    }

    private static CompletableFuture<Applied> submit(Replica replica, String command) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        replica.submit(bytes(command), result);
        return result;
    }

    private static CompletableFuture<Applied> read(Replica replica, Consistency consistency) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        replica.read(bytes("all"), consistency, 0, result);
        return result;
    }

    /** Runs loop iterations until nothing is left to do. */
    private void run(Replica replica) {
        replica.flush();
        while (!loop.isEmpty() || !applier.isEmpty()) {
            while (!applier.isEmpty()) {
                applier.remove().run();
            }
            while (!loop.isEmpty()) {
                loop.remove().run();
            }
            replica.flush();
            replica.check();
        }
    }

    private static void assertFails(CompletableFuture<Applied> result, Class<?> kind, String message) {
        assertThat(result).isCompletedExceptionally();
        assertThatThrownBy(result::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(kind)
                .hasMessageContaining(message);
    }

    /** Finishes only some writes. */
    private static final class HeldStorage implements Storage {
        private final List<Long> finished;
        private Listener listener = new TestReplica.Deaf();
        private int writes;

        private HeldStorage(long... finished) {
            this.finished = java.util.Arrays.stream(finished).boxed().toList();
        }

        @Override
        public void start(Listener listener) {
            this.listener = listener;
        }

        @Override
        public void persist(Ready.Persist persist) {
            writes++;
            if (finished.contains(persist.sequence())) {
                listener.persisted(persist.sequence());
            }
        }

        @Override
        public void load(Ready.Load load) {
            throw new UnsupportedOperationException("nothing is ever loaded here");
        }

        @Override
        public void save(SnapshotMeta snapshot, Snapshot content) {
            throw new UnsupportedOperationException("nothing is ever saved here");
        }

        @Override
        public void pin(SnapshotMeta snapshot, boolean pinned) {}

        @Override
        public void compact(long index) {}

        @Override
        public InputStream open(SnapshotMeta snapshot) throws IOException {
            throw new IOException("there is no snapshot");
        }
    }
}
