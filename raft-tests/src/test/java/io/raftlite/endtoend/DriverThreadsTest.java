package io.raftlite.endtoend;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.driver.Scheduler;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.replica.Applied;
import io.raftlite.typed.TypedMachine;
import java.io.InputStream;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A {@link ReplicaDriver} on five real threads, whose callbacks and state machine block. */
class DriverThreadsTest {

    private static final long BLOCKS = -1;

    /** Sums its commands; {@link #BLOCKS} waits for the gate first. */
    static final class Sum extends TypedMachine<Long, Long, Long> {
        private final CompletableFuture<Void> gate = new CompletableFuture<>();
        private final AtomicInteger calls = new AtomicInteger();
        private long total;
        private volatile Runnable inState = () -> {};

        @Override
        protected Long apply(Long amount) {
            calls.incrementAndGet();
            if (amount == BLOCKS) {
                gate.join();
            }
            total += amount;
            return total;
        }

        @Override
        protected Long state() {
            inState.run();
            return total;
        }

        @Override
        protected void restore(Long state) {
            total = state;
        }
    }

    @TempDir
    Path directory;

    private final ScheduledExecutorService pool = Executors.newScheduledThreadPool(5);
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<ReplicaDriver> members = new ArrayList<>();
    private final Sum sum = new Sum();

    private ReplicaDriver.Builder builder(String id) {
        return ReplicaDriver.builder(id, List.of(id), sum)
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .config(config -> config.electionTimeout(Duration.ofMillis(100)).heartbeat(Duration.ofMillis(20)))
                .clock(System::nanoTime);
    }

    @Test
    void a_machine_serves_one_member_and_no_restart_that_would_apply_the_log_again() throws Exception {
        ReplicaDriver first = leader(builder("A").storage(DiskStorage.in(directory)), scheduler());
        first.submit(sum, 100L).get(1, MINUTES);

        assertThatThrownBy(() -> builder("B").inMemory(() -> 7).start(scheduler()))
                .hasMessageContaining("already the state machine of the running member A");
        first.stop().get(1, MINUTES);
        assertThatThrownBy(() -> builder("A").storage(DiskStorage.in(directory)).start(scheduler()))
                .hasMessageContaining("still has the state from an earlier start");

        sum.total = 0;
        assertThatThrownBy(() -> ReplicaDriver.builder("A", List.of("A", "B", "C"), sum)
                        .clock(System::nanoTime)
                        .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                        .storage(DiskStorage.in(directory))
                        .start(scheduler()))
                .hasMessageContaining("); first stop all new nodes");
        ReplicaDriver again = leader(builder("A").storage(DiskStorage.in(directory)), scheduler());
        assertThat(again.submit(sum, 1L).get(1, MINUTES)).isEqualTo(101);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The tasks of a member report their own failures.
    private Scheduler scheduler() {
        return pool::schedule;
    }

    private ReplicaDriver leader(ReplicaDriver.Builder builder, Scheduler scheduler) throws Exception {
        ReplicaDriver member = builder.start(scheduler);
        members.add(member);
        member.awaitLeader().get(1, MINUTES);
        member.submit(sum, 0L).get(1, MINUTES);
        return member;
    }

    private ReplicaDriver leader() throws Exception {
        return leader(builder("A").inMemory(() -> 1), scheduler());
    }

    @AfterEach
    void stop() throws Exception {
        released.complete(null);
        sum.gate.complete(null);
        for (ReplicaDriver member : members) {
            member.stop().get(1, MINUTES);
        }
        pool.shutdownNow();
    }

    /** Submits commands whose callbacks are all added before the first one is applied, and returns a plain future of all. */
    private CompletableFuture<Void> withCallbacks(ReplicaDriver member, int count, Function<Long, ?> callback) {
        var _ = member.submit(sum, BLOCKS);
        CompletableFuture<?>[] all = IntStream.range(0, count)
                .mapToObj(each -> member.submit(sum, 1L).thenApply(callback))
                .toArray(CompletableFuture[]::new);
        sum.gate.complete(null);
        return CompletableFuture.allOf(all);
    }

    @Test
    void the_protocol_goes_on_while_the_thread_of_a_step_applies_a_slow_command() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<Long> slow = member.submit(sum, BLOCKS);
        await().atMost(RunningProcess.LIMIT).until(() -> sum.calls.get() == 2);
        long committed = member.status().commitIndex();

        CompletableFuture<Long> next = member.submit(sum, 1L);

        await().atMost(RunningProcess.LIMIT).until(() -> member.status().commitIndex() > committed);
        assertThat(slow).isNotDone();
        assertThat(next).isNotDone();
    }

    @Test
    void a_future_completes_after_its_waiter_has_given_up() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<Long> slow = member.submit(sum, BLOCKS);
        assertThatThrownBy(() -> slow.get(1, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);

        sum.gate.complete(null);

        await().atMost(RunningProcess.LIMIT).until(slow::isDone);
    }

    @Test
    void many_callbacks_may_wait_for_other_requests() throws Exception {
        ReplicaDriver member = leader();

        CompletableFuture<Void> all =
                withCallbacks(member, 200, total -> member.read(() -> sum.total).join());

        assertThat(all).succeedsWithin(RunningProcess.LIMIT);
    }

    @Test
    void callbacks_may_wait_for_a_chain_of_requests() throws Exception {
        ReplicaDriver member = leader();

        CompletableFuture<Void> all = withCallbacks(
                member,
                8,
                total -> member.read(() -> 1)
                        .thenCompose(first -> member.read(() -> 2))
                        .join());

        assertThat(all).succeedsWithin(RunningProcess.LIMIT);
    }

    @Test
    void callbacks_may_wait_for_their_requests_through_a_plain_future() throws Exception {
        ReplicaDriver member = leader();

        CompletableFuture<Void> all = withCallbacks(
                member,
                8,
                total -> CompletableFuture.allOf(member.read(() -> 1), member.read(() -> 2))
                        .join());

        assertThat(all).succeedsWithin(RunningProcess.LIMIT);
    }

    @Test
    void a_call_that_completes_its_own_future_runs_no_callback_in_the_step() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<Applied> applied = member.takeSnapshot();
        applied.get(1, MINUTES);

        CompletableFuture<Integer> read = member.call((replica, result) -> {
                    released.join();
                    result.complete(applied.join());
                })
                .thenApply(result -> member.read(() -> 7).join());
        released.complete(null);

        assertThat(read).succeedsWithin(RunningProcess.LIMIT).isEqualTo(7);
    }

    @Test
    void a_callback_may_wait_for_a_later_callback_of_its_batch() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<Void> second = new CompletableFuture<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);

        CompletableFuture<Void> all =
                withCallbacks(member, 2, total -> isFirst.getAndSet(false) ? second.join() : second.complete(null));

        assertThat(all).succeedsWithin(RunningProcess.LIMIT);
    }

    @Test
    void requests_and_the_stop_end_while_callbacks_block_for_good() throws Exception {
        ReplicaDriver member = leader();
        AtomicInteger blocked = new AtomicInteger();
        var _ = withCallbacks(member, 20, total -> {
            blocked.incrementAndGet();
            return released.join();
        });
        await().atMost(RunningProcess.LIMIT).until(() -> blocked.get() == 2);

        assertThat(member.submit(sum, 1L).get(1, MINUTES)).isEqualTo(20);
        await().atMost(RunningProcess.LIMIT).until(member.read(() -> sum.total)::isDone);
        await().atMost(RunningProcess.LIMIT).until(member.stop()::isDone);
        assertThat(blocked).hasValue(2);
    }

    @Test
    void a_stop_waits_for_the_running_command_and_lets_no_further_one_begin() throws Exception {
        ReplicaDriver member = leader();
        ByteBuffer blocks = sum.commands().encode(BLOCKS);
        CompletableFuture<Applied> batch = member.call((replica, result) -> {
            replica.submit(blocks.duplicate(), result);
            IntStream.range(0, 50).forEach(each -> replica.submit(blocks.duplicate(), new CompletableFuture<>()));
        });
        await().atMost(RunningProcess.LIMIT).until(() -> sum.calls.get() == 2);

        CompletableFuture<Void> stopped = member.stop();

        assertThatThrownBy(() -> batch.get(1, MINUTES)).hasCauseInstanceOf(RaftException.NodeStopped.class);
        sum.gate.complete(null);
        stopped.get(1, MINUTES);
        pool.shutdown();
        await().atMost(RunningProcess.LIMIT).until(pool::isTerminated);
        assertThat(sum.calls).hasValue(2);
    }

    @Test
    void a_stop_releases_the_directory_although_the_scheduler_drops_all_tasks() throws Exception {
        AtomicBoolean drops = new AtomicBoolean();
        ReplicaDriver member = leader(builder("A").storage(DiskStorage.in(directory)), (task, delay, unit) -> {
            if (!drops.get()) {
                scheduler().schedule(task, delay, unit);
            }
        });
        drops.set(true);
        CompletableFuture<Boolean> open = member.submit(sum, 1L).handle((total, failure) -> failure != null);

        await().atMost(RunningProcess.LIMIT).until(member.stop()::isDone);

        await().atMost(RunningProcess.LIMIT).until(open::isDone);
        assertThat(leader(builder("A").storage(DiskStorage.in(directory)), scheduler())
                        .status()
                        .isLeader())
                .isTrue();
    }

    @Test
    void the_last_callbacks_run_on_the_scheduler_although_it_is_shut_down_at_once() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<Void> first = new CompletableFuture<>();
        AtomicInteger blocked = new AtomicInteger();
        CompletableFuture<Void> stalled = withCallbacks(member, 3, total -> {
            blocked.incrementAndGet();
            return first.join();
        });
        await().atMost(RunningProcess.LIMIT).until(() -> blocked.get() == 2);
        await().atMost(RunningProcess.LIMIT).until(member.read(() -> 1)::isDone);
        first.complete(null);
        stalled.get(1, MINUTES);
        CompletableFuture<Void> called = new CompletableFuture<>();
        var _ = member.stopped().thenRun(() -> called.complete(null));

        var _ = member.stop();
        pool.shutdownNow();

        assertThat(called).succeedsWithin(RunningProcess.LIMIT);
    }

    @Test
    void an_error_in_a_call_fails_its_future() throws Exception {
        ReplicaDriver member = leader();

        CompletableFuture<Applied> result = member.call((replica, future) -> {
            throw new AssertionError("of the program");
        });

        assertThatThrownBy(() -> result.get(1, MINUTES)).hasCauseInstanceOf(AssertionError.class);
        assertThat(member.submit(sum, 1L).get(1, MINUTES)).isOne();
    }

    @Test
    void a_command_with_a_key_is_applied_once() throws Exception {
        ReplicaDriver member = leader();

        assertThat(member.submit(sum, 5L, "order-1").get(1, MINUTES)).isEqualTo(5);
        assertThat(member.submit(sum, 5L, "order-1").get(1, MINUTES)).isEqualTo(5);
        assertThat(member.submit(sum, 5L, "order-2").get(1, MINUTES)).isEqualTo(10);
    }

    @Test
    void a_listener_learns_of_the_leader_and_of_its_end() throws Exception {
        ReplicaDriver member = leader();
        List<NodeId> leaders = new CopyOnWriteArrayList<>();

        member.onLeaderChange(leaders::add);
        await().atMost(RunningProcess.LIMIT).until(() -> !leaders.isEmpty());
        member.stop().get(1, MINUTES);

        await().atMost(RunningProcess.LIMIT)
                .untilAsserted(() -> assertThat(leaders).containsExactly(NodeId.of("A"), NodeId.NONE));
    }

    @Test
    void a_snapshot_that_a_peer_finds_damaged_is_written_anew() throws Exception {
        ReplicaDriver member = leader(builder("A").storage(DiskStorage.in(directory)), scheduler());
        member.takeSnapshot().get(1, MINUTES);
        await().atMost(RunningProcess.LIMIT)
                .until(() -> member.status().snapshot().index() > 0);
        Path file;
        try (Stream<Path> files = Files.list(directory)) {
            file = files.filter(each -> each.toString().endsWith(".snap"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length - 20] ^= 1;
        Files.write(file, damaged);

        await().atMost(RunningProcess.LIMIT).ignoreExceptions().untilAsserted(() -> {
            try (InputStream sent = member.openSnapshot(member.status().snapshot())) {
                assertThat(sent.readAllBytes()).hasSameSizeAs(damaged).isNotEqualTo(damaged);
            }
        });
    }

    @Test
    void the_refusal_of_a_directory_names_no_flag_of_a_node() throws Exception {
        leader(builder("A").storage(DiskStorage.in(directory)), scheduler());
        List<ReplicaDriver.Builder> wrong = List.of(builder("B"), builder("A").cluster("another"));

        assertThatThrownBy(() -> builder("A").storage(DiskStorage.in(directory)).start(scheduler()))
                .hasMessageContaining("DiskStorage.in")
                .hasMessageNotContaining("--");
        members.get(0).stop().get(1, MINUTES);
        for (ReplicaDriver.Builder builder : wrong) {
            assertThatThrownBy(() -> builder.storage(DiskStorage.in(directory)).start(scheduler()))
                    .hasMessageContaining("correct the")
                    .hasMessageNotContaining("--");
        }
    }

    @Test
    void a_stop_ends_although_the_state_for_its_digest_never_comes() throws Exception {
        AtomicLong skippedNanos = new AtomicLong();
        ReplicaDriver member = leader(
                builder("A").storage(DiskStorage.in(directory)).clock(() -> System.nanoTime() + skippedNanos.get()),
                scheduler());
        sum.inState = () -> {
            skippedNanos.set(MINUTES.toNanos(1));
            released.join();
        };

        CompletableFuture<Void> stopped =
                CompletableFuture.runAsync(() -> member.stop().join(), pool);

        assertThat(stopped).succeedsWithin(RunningProcess.LIMIT);
        assertThat(skippedNanos).hasPositiveValue();
    }

    @Test
    @SuppressWarnings("DistinctVarargsChecker")
    void polling_for_the_stop_keeps_no_memory_and_loses_no_callback() throws Exception {
        ReplicaDriver member = leader();
        CompletableFuture<?> combined = CompletableFuture.allOf(member.stopped(), member.stopped());
        WeakReference<CompletableFuture<Void>> polled = new WeakReference<>(member.stopped());
        assertThatThrownBy(() -> polled.get().get(0, MINUTES)).isInstanceOf(TimeoutException.class);

        IntStream.range(0, 5_000).forEach(each -> assertThat(member.stopped()).isNotDone());
        System.gc();

        assertThat(polled.get()).isNull();
        member.stop().get(1, MINUTES);
        combined.get(1, MINUTES);
    }
}
