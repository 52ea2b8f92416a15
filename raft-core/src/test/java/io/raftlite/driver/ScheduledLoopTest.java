package io.raftlite.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Message;
import io.raftlite.RaftException;
import io.raftlite.Ready;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which work of the only voter takes a task of its scheduler. The test runs the tasks itself, and no timer fires. */
class ScheduledLoopTest {

    static final class Sum extends TypedMachine<Long, Long, Long> {
        private long total;
        private Runnable inApply = () -> {};

        @Override
        protected Long apply(Long amount) {
            inApply.run();
            total += amount;
            return total;
        }

        @Override
        protected Long state() {
            return total;
        }

        @Override
        protected void restore(Long state) {
            total = state;
        }
    }

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Sum sum = new Sum();

    private void schedule(Runnable task, long delay, TimeUnit unit) {
        if (delay == 0) {
            tasks.add(task);
        }
    }

    private ReplicaDriver.Builder builder() {
        return ReplicaDriver.builder("A", List.of("A"), sum).inMemory(() -> 1).clock(() -> 0);
    }

    private ReplicaDriver leader() throws IOException {
        ReplicaDriver member = builder()
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .start(this::schedule);
        member.report(replica -> replica.campaign());
        runAll();
        assertThat(member.status().isLeader()).isTrue();
        return member;
    }

    private void runAll() {
        for (int left = 1_000; !tasks.isEmpty(); left--) {
            assertThat(left).as("the tasks come to an end").isPositive();
            tasks.remove().run();
        }
    }

    @Test
    void one_task_appends_and_applies_a_command_and_publishes_its_index() throws IOException {
        ReplicaDriver member = leader();
        long before = member.status().appliedIndex();
        CompletableFuture<Long> result = member.submit(sum, 7L);

        tasks.remove().run();

        assertThat(member.status().appliedIndex()).isEqualTo(before + 1);
        assertThat(result).as("its callbacks have a task of their own").isNotDone();
        assertThat(tasks).hasSize(1);
        runAll();
        assertThat(result).isCompletedWithValue(7L);
    }

    @Test
    void a_thread_is_given_back_although_input_keeps_coming() throws IOException {
        ReplicaDriver member = leader();
        CompletableFuture<Long> result = member.submit(sum, 7L);
        keepBusy(member);

        for (int i = 0; i < 5; i++) {
            tasks.remove().run();
        }

        assertThat(result).isCompletedWithValue(7L);
    }

    private static void keepBusy(ReplicaDriver member) {
        var _ = member.call((replica, result) -> keepBusy(member));
    }

    @Test
    void requests_beyond_those_of_one_step_keep_their_order() throws IOException {
        ReplicaDriver member = leader();
        List<CompletableFuture<Long>> totals =
                Stream.generate(() -> member.submit(sum, 1L)).limit(2_500).toList();

        runAll();

        assertThat(totals.stream().map(total -> total.getNow(0L)))
                .isSorted()
                .doesNotHaveDuplicates()
                .endsWith(2_500L);
    }

    @Test
    void an_event_of_the_transport_waits_for_the_start_without_keeping_a_thread_busy() throws IOException {
        CompletableFuture<Void> reported = new CompletableFuture<>();

        var _ = builder()
                .transport(member -> {
                    member.report(replica -> reported.complete(null));
                    runAll();
                    return new MemberTransport() {
                        @Override
                        public void send(Message message) {}

                        @Override
                        public void download(Ready.Fetch fetch, OutputStream to) {}
                    };
                })
                .start(this::schedule);
        runAll();

        assertThat(reported).isDone();
    }

    /** The tasks that run during the apply stand for other threads. */
    @Test
    void a_request_that_arrives_during_a_step_waits_for_no_apply() throws IOException {
        ReplicaDriver member = leader();
        CompletableFuture<Void> served = new CompletableFuture<>();
        CompletableFuture<Boolean> duringApply = new CompletableFuture<>();
        sum.inApply = () -> {
            runAll();
            duringApply.complete(served.isDone());
        };

        var _ = member.submit(sum, 7L);
        var _ = member.call((replica, result) -> {
            var _ = member.call((again, next) -> served.complete(null));
        });
        runAll();

        assertThat(duringApply).isCompletedWithValue(true);
    }

    @Test
    void an_applied_index_waits_for_no_query_behind_its_command() throws IOException {
        ReplicaDriver member = leader();
        long before = member.status().appliedIndex();
        CompletableFuture<Long> duringQuery = new CompletableFuture<>();
        sum.inApply = () -> runAll();

        var _ = member.submit(sum, 7L);
        var _ = member.call((replica, result) -> {
            var _ = member.read(() -> {
                runAll();
                return duringQuery.complete(member.status().appliedIndex());
            });
        });
        runAll();

        assertThat(duringQuery).isCompletedWithValue(before + 1);
    }

    /**
     * Runs all tasks while a thread waits for a future, and then ends that wait with an exception, as a timeout does. A full pool asks its
     * predicate on the thread that is about to block, so that thread cannot wake up too early.
     */
    private void runAllDuringAFailedWaitFor(CompletableFuture<?> future) {
        ForkJoinPool pool = new ForkJoinPool(
                1,
                ForkJoinPool.defaultForkJoinWorkerThreadFactory,
                null,
                false,
                1,
                1,
                1,
                full -> {
                    runAll();
                    return false;
                },
                1,
                TimeUnit.MINUTES);
        try {
            assertThat(CompletableFuture.supplyAsync(future::join, pool))
                    .failsWithin(1, TimeUnit.MINUTES)
                    .withThrowableThat()
                    .withCauseInstanceOf(RejectedExecutionException.class);
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void a_future_completes_although_its_waiter_gives_up_just_as_the_result_arrives() throws IOException {
        CompletableFuture<Long> result = leader().submit(sum, 7L);

        runAllDuringAFailedWaitFor(result);
        runAll();

        assertThat(result).isCompletedWithValue(7L);
    }

    @Test
    void a_result_that_is_left_to_its_waiter_wins_over_a_stop() throws IOException {
        ReplicaDriver member = leader();
        sum.inApply = () -> {
            var _ = member.stop();
        };
        // The query runs just before the command, so the replica still takes the read for open when it stops.
        CompletableFuture<Long> read = member.read(() -> 1L);
        var _ = member.submit(sum, 7L);

        runAllDuringAFailedWaitFor(read);

        assertThat(read).isCompletedWithValue(1L);
    }

    @Test
    void a_stop_at_any_point_of_a_step_needs_no_further_task() throws IOException {
        Scheduler oneStepForEachTask = new Scheduler() {
            @Override
            public void schedule(Runnable task, long delay, TimeUnit unit) {
                ScheduledLoopTest.this.schedule(task, delay, unit);
            }

            @Override
            public boolean mayWait() {
                return false;
            }
        };
        for (int point = 1; ; point++) {
            AtomicInteger readingsLeft = new AtomicInteger();
            AtomicReference<ReplicaDriver> started = new AtomicReference<>();
            ReplicaDriver member = ReplicaDriver.builder("A", List.of("A"), new Sum())
                    .inMemory(() -> 1)
                    .clock(() -> {
                        if (readingsLeft.decrementAndGet() == 0) {
                            var _ = started.get().stop();
                        }
                        return 0;
                    })
                    .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                    .start(oneStepForEachTask);
            started.set(member);
            readingsLeft.set(point);

            tasks.remove().run();
            tasks.clear();

            if (readingsLeft.get() > 0) {
                assertThat(point).as("a step reads the clock").isGreaterThan(1);
                return;
            }
            assertThat(member.stopped()).as("at reading %d of the clock", point).isCompleted();
        }
    }

    @Test
    void an_event_that_the_state_machine_reports_waits_for_no_apply() throws IOException {
        ReplicaDriver member = leader();
        CompletableFuture<Void> reported = new CompletableFuture<>();
        CompletableFuture<Boolean> duringApply = new CompletableFuture<>();
        sum.inApply = () -> {
            member.report(replica -> reported.complete(null));
            runAll();
            duringApply.complete(reported.isDone());
        };

        var _ = member.submit(sum, 7L);
        runAll();

        assertThat(duringApply).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void no_step_inherits_an_interrupt_from_the_state_machine(boolean appliesInOwnTask) throws IOException {
        ReplicaDriver member = leader();
        List<Boolean> interrupted = new ArrayList<>();
        sum.inApply = () -> {
            var _ = member.call(
                    (replica, result) -> interrupted.add(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
        };
        var _ = member.submit(sum, 7L);
        if (appliesInOwnTask) {
            keepBusy(member);
        }

        while (interrupted.isEmpty()) {
            tasks.remove().run();
            // A pool clears the flag after each task.
            var _ = Thread.interrupted();
        }

        assertThat(interrupted).containsExactly(false);
    }

    /** The waiting thread may run the other task itself: in the common pool, and from JDK 19 on in any other. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_future_completes_while_its_waiter_runs_another_task_of_its_pool(boolean isCommon) throws IOException {
        CompletableFuture<Long> result = leader().submit(sum, 7L);
        CompletableFuture<Long> waited = new CompletableFuture<>();
        ForkJoinPool pool = isCommon ? ForkJoinPool.commonPool() : new ForkJoinPool(2);

        pool.execute(() -> {
            var _ = CompletableFuture.runAsync(
                    () -> {
                        runAll();
                        CompletableFuture.allOf(result).join();
                    },
                    pool);
            waited.complete(result.join());
        });

        assertThat(waited).succeedsWithin(1, TimeUnit.MINUTES).isEqualTo(7L);
        pool.shutdown();
    }

    @Test
    void callbacks_get_the_real_exception() {
        ReplicaDriver follower = builder()
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .start(this::schedule);
        List<Throwable> failures = new ArrayList<>();

        for (CompletableFuture<?> call : List.of(follower.submit(sum, 7L), follower.awaitLeader())) {
            var _ = call.whenComplete((result, failure) -> failures.add(failure));
        }
        runAll();
        var _ = follower.stop();
        runAll();
        var _ = follower.awaitLeader()
                .handle((result, failure) -> failures.add(failure))
                .thenRun(() -> {});

        assertThat(failures)
                .hasExactlyElementsOfTypes(
                        RaftException.NotLeader.class,
                        RaftException.NodeStopped.class,
                        RaftException.NodeStopped.class);
    }

    @ParameterizedTest
    @EnumSource(names = {"MILLISECONDS", "MICROSECONDS", "NANOSECONDS"})
    void a_clock_in_another_unit_halts_the_member_with_the_cause(TimeUnit unitOfClock) {
        AtomicLong nanos = new AtomicLong();
        Queue<Runnable> timers = new ArrayDeque<>();
        ReplicaDriver member = builder()
                .clock(() -> unitOfClock.convert(nanos.get(), TimeUnit.NANOSECONDS))
                .transport(message -> {}, (peer, snapshot) -> InputStream.nullInputStream())
                .start((task, delay, unit) -> (delay == 0 ? tasks : timers).add(() -> {
                    nanos.addAndGet(unit.toNanos(delay));
                    task.run();
                }));

        runAll();
        timers.remove().run();
        runAll();

        if (unitOfClock == TimeUnit.NANOSECONDS) {
            assertThat(member.stopped()).isNotDone();
        } else {
            assertThat(member.stopped())
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withMessageContaining("clock(System::nanoTime)");
        }
    }

    @Test
    void a_driver_hides_commands_by_default() throws IOException {
        assertThat(leader().config().hidesCommands()).isTrue();
    }
}
