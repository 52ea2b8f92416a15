package io.raftlite.node.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.Status.RoleName;
import io.raftlite.junit.Values;
import io.raftlite.node.Leadership;
import io.raftlite.node.calls.ReplicaCalls;
import io.raftlite.node.metrics.LeaderTaskFailures;
import io.raftlite.node.threads.SharedThreads;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ApplicationHooksTest {
    private static final NodeId SELF = NodeId.of("A");
    private static final NodeId OTHER = NodeId.of("B");

    private final LeaderTaskFailures failures = new LeaderTaskFailures();
    private final ApplicationHooks reactions = new ApplicationHooks(
            "test",
            follower(1),
            call -> CompletableFuture.failedFuture(new IllegalStateException()),
            failures,
            new SharedThreads(Thread::new));
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @AfterEach
    void leave_no_thread() throws InterruptedException {
        endTasks();
        reactions.endListeners();
        reactions.awaitListeners(deadline());
        assertThat(Thread.getAllStackTraces().keySet())
                .extracting(Thread::getName)
                .noneMatch(name -> name.matches("raft-(lead|task|listener)-test"));
    }

    private static long deadline() {
        return System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    }

    private void endTasks() throws InterruptedException {
        reactions.endTasks();
        reactions.awaitTasks(deadline());
    }

    private static Status follower(long term) {
        return status(RoleName.FOLLOWER, term, OTHER, 0, NodeId.NONE, SELF, OTHER);
    }

    private static Status leader(long term, long appliedIndex) {
        return status(RoleName.LEADER, term, SELF, appliedIndex, NodeId.NONE, SELF, OTHER);
    }

    /** Makes the status of a node whose last entry is at index 10. */
    private static Status status(
            RoleName role, long term, NodeId leader, long appliedIndex, NodeId target, NodeId... voters) {
        Configuration members = Configuration.ofVoters(List.of(voters));
        return Values.of(
                Status.class,
                SELF,
                role,
                term,
                SELF,
                leader,
                appliedIndex,
                appliedIndex,
                10,
                10,
                members,
                0,
                EntryId.ZERO,
                1,
                target,
                false,
                0,
                List.of());
    }

    private String next() throws InterruptedException {
        return String.valueOf(events.poll(60, TimeUnit.SECONDS));
    }

    /** Reports when it begins and when it is interrupted. */
    private void untilInterrupted(Leadership leadership) {
        events.add("begins " + leadership.token());
        try {
            new CountDownLatch(1).await();
        } catch (InterruptedException over) {
            events.add("ends " + leadership.token());
        }
    }

    @Test
    void a_task_runs_while_this_node_leads() throws Exception {
        reactions.whileLeading(this::untilInterrupted);

        reactions.publish(leader(5, 10));
        assertThat(next()).isEqualTo("begins 5");
        reactions.publish(follower(6));
        assertThat(next()).isEqualTo("ends 5");
        reactions.publish(leader(7, 10));
        assertThat(next()).isEqualTo("begins 7");
    }

    @Test
    @Tag("long")
    void a_task_that_fails_runs_again_in_the_same_leadership() throws Exception {
        reactions.whileLeading(leadership -> {
            events.add("runs in " + leadership.token());
            throw new IllegalStateException("once is not enough");
        });

        reactions.publish(leader(5, 10));

        assertThat(next()).isEqualTo("runs in 5");
        assertThat(next()).isEqualTo("runs in 5");
        assertThat(failures.explanation(System.nanoTime()))
                .as("one failure may pass")
                .isEmpty();
        assertThat(next()).isEqualTo("runs in 5");
        assertThat(next()).isEqualTo("runs in 5");
        assertThat(failures.explanation(System.nanoTime()))
                .contains("java.lang.IllegalStateException: once is not enough");
    }

    /** As those do that catch an interrupt and throw another exception. */
    @Test
    void a_task_that_leaves_its_interrupt_flag_set_runs_again() throws Exception {
        reactions.whileLeading(leadership -> {
            events.add("runs in " + leadership.token());
            Thread.currentThread().interrupt();
            throw new IllegalStateException("a call took too long");
        });

        reactions.publish(leader(5, 10));

        assertThat(List.of(next(), next())).containsExactly("runs in 5", "runs in 5");
    }

    /** It may come from another group, which has no leader at the moment. */
    @Test
    void a_task_that_finds_no_leader_runs_again_while_this_node_leads() throws Exception {
        reactions.whileLeading(leadership -> {
            events.add("runs in " + leadership.token());
            throw new ExecutionException(new RaftException.NotLeader(NodeId.NONE));
        });

        reactions.publish(leader(5, 10));

        assertThat(List.of(next(), next())).containsExactly("runs in 5", "runs in 5");
    }

    @Test
    void a_task_begins_when_an_entry_of_the_term_is_applied() throws Exception {
        BlockingQueue<Long> applied = new LinkedBlockingQueue<>();
        long[] now = new long[1];
        reactions.whileLeading(leadership -> {
            synchronized (now) {
                applied.add(now[0]);
            }
        });

        for (long index = 7; index <= 10; index++) {
            synchronized (now) {
                now[0] = index;
                reactions.publish(leader(5, index));
            }
        }

        assertThat(applied.poll(60, TimeUnit.SECONDS)).isEqualTo(10);
    }

    /** The status of a node that closes may never say that another one leads. */
    @Test
    void a_leadership_is_over_for_good_after_another_leader_a_transfer_or_the_end_of_the_node() throws Exception {
        BlockingQueue<Leadership> begun = new LinkedBlockingQueue<>();
        reactions.whileLeading(begun::add);
        reactions.publish(leader(5, 10));
        Leadership first = begun.poll(60, TimeUnit.SECONDS);
        assertThat(first.isOver()).isFalse();

        reactions.publish(follower(6));
        assertThat(first.isOver()).isTrue();
        reactions.publish(leader(7, 10));
        Leadership second = begun.poll(60, TimeUnit.SECONDS);
        assertThat(second.isOver()).isFalse();
        reactions.publish(status(RoleName.LEADER, 7, SELF, 10, OTHER, SELF, OTHER));
        assertThat(second.isOver()).isTrue();
        reactions.publish(leader(7, 10));
        Leadership third = begun.poll(60, TimeUnit.SECONDS);
        assertThat(third.isOver()).isFalse();
        endTasks();

        assertThat(List.of(first.isOver(), second.isOver(), third.isOver())).containsOnly(true);
    }

    @Test
    void a_task_that_comes_while_this_node_leads_begins_at_once() throws Exception {
        reactions.publish(leader(5, 10));

        reactions.whileLeading(this::untilInterrupted);

        assertThat(next()).isEqualTo("begins 5");
    }

    @Test
    void a_run_ends_before_that_of_a_later_term_begins_though_nobody_saw_the_time_between() throws Exception {
        reactions.whileLeading(this::untilInterrupted);
        reactions.publish(leader(5, 10));
        assertThat(next()).isEqualTo("begins 5");

        reactions.publish(leader(8, 10));

        assertThat(List.of(next(), next())).containsExactly("ends 5", "begins 8");
    }

    @Test
    void a_run_never_joins_the_last_though_leadership_changes_while_a_task_checks_who_leads() throws Exception {
        ReplicaCalls none = call -> CompletableFuture.failedFuture(new IllegalStateException());
        AtomicBoolean isFirstOver = new AtomicBoolean();
        Leadership first = new Leadership(5, none, isFirstOver::get);
        Leadership second = new Leadership(7, none, () -> false);
        AtomicReference<Leadership> latest = new AtomicReference<>(first);
        LeaderTask task = new LeaderTask(
                "test",
                this::untilInterrupted,
                () -> {
                    Leadership now = latest.getAndSet(second);
                    if (now == second) {
                        isFirstOver.set(true);
                    }
                    return now;
                },
                failures,
                new SharedThreads(Thread::new));
        task.wake();
        assertThat(next()).isEqualTo("begins 5");

        for (int i = 0; i < 10_000; i++) {
            task.wake();
            Thread.onSpinWait();
        }
        isFirstOver.set(true);
        task.wake();

        assertThat(List.of(next(), next())).containsExactly("ends 5", "begins 7");
        task.end();
        task.await(deadline());
        assertThat(next()).isEqualTo("ends 7");
    }

    @Test
    void a_run_waits_for_one_that_ignores_its_interrupt_and_for_no_other_task() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        reactions.whileLeading(leadership -> {
            events.add("stubborn " + leadership.token());
            awaitUninterruptibly(released);
            events.add("gives in " + leadership.token());
        });
        reactions.publish(leader(5, 10));
        assertThat(next()).isEqualTo("stubborn 5");
        reactions.publish(follower(6));
        reactions.publish(leader(7, 10));

        reactions.whileLeading(this::untilInterrupted);
        assertThat(next()).isEqualTo("begins 7");
        released.countDown();

        assertThat(List.of(next(), next())).containsExactly("gives in 5", "stubborn 7");
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        boolean isOpen = false;
        while (!isOpen) {
            try {
                latch.await();
                isOpen = true;
            } catch (InterruptedException ignored) {
                // This is what the test is about.
            }
        }
    }

    @Test
    void a_task_that_has_ended_or_failed_runs_again_in_the_next_leadership_only() throws Exception {
        reactions.whileLeading(leadership -> events.add("returns " + leadership.token()));
        reactions.publish(leader(5, 10));
        assertThat(next()).isEqualTo("returns 5");
        reactions.whileLeading(leadership -> {
            events.add("fails " + leadership.token());
            throw new IllegalStateException("as the test wants it");
        });
        assertThat(next()).isEqualTo("fails 5");
        reactions.publish(leader(5, 11));

        reactions.publish(follower(6));
        reactions.publish(leader(7, 10));

        assertThat(List.of(next(), next())).containsExactlyInAnyOrder("returns 7", "fails 7");
    }

    @Test
    void a_task_runs_again_in_the_same_term_if_leadership_could_not_be_handed_over() throws Exception {
        reactions.whileLeading(this::untilInterrupted);
        reactions.publish(leader(5, 10));
        assertThat(next()).isEqualTo("begins 5");

        reactions.publish(status(RoleName.LEADER, 5, SELF, 10, OTHER, SELF, OTHER));
        assertThat(next()).isEqualTo("ends 5");
        reactions.publish(leader(5, 10));

        assertThat(next()).isEqualTo("begins 5");
    }

    @RepeatedTest(200)
    @Tag("long")
    void a_task_may_end_all_tasks_and_is_not_interrupted_itself() throws Exception {
        reactions.publish(leader(5, 10));
        reactions.whileLeading(this::untilInterrupted);
        assertThat(next()).isEqualTo("begins 5");

        reactions.whileLeading(leadership -> {
            endTasks();
            events.add("interrupted: " + Thread.currentThread().isInterrupted());
        });

        assertThat(List.of(next(), next())).containsExactly("ends 5", "interrupted: false");
    }

    @Test
    void no_task_begins_after_the_end() throws Exception {
        endTasks();

        reactions.whileLeading(this::untilInterrupted);
        reactions.publish(leader(5, 10));

        endTasks();
        assertThat(events).isEmpty();
    }

    @Test
    void a_listener_gets_the_current_status_and_every_change() throws Exception {
        reactions.onChange(status -> events.add(status.leader() + " in " + status.term() + " of "
                + status.configuration().voters().size()));
        assertThat(next()).isEqualTo("B in 1 of 2");

        reactions.publish(leader(2, 9));
        assertThat(next()).isEqualTo("A in 2 of 2");
        reactions.publish(leader(2, 10));
        reactions.publish(status(RoleName.LEADER, 2, SELF, 10, NodeId.NONE, SELF));

        assertThat(next()).isEqualTo("A in 2 of 1");
    }

    @Test
    void a_slow_listener_misses_what_is_outdated_and_never_the_latest() throws Exception {
        CountDownLatch released = new CountDownLatch(1);
        reactions.onChange(status -> {
            events.add("term " + status.term());
            awaitUninterruptibly(released);
        });
        assertThat(next()).isEqualTo("term 1");

        for (long term = 2; term <= 9; term++) {
            reactions.publish(follower(term));
        }
        released.countDown();

        assertThat(next()).isEqualTo("term 9");
    }

    @Test
    void a_listener_that_fails_gets_the_next_change() throws Exception {
        reactions.onChange(status -> {
            events.add("term " + status.term());
            throw new IllegalStateException("as the test wants it");
        });
        assertThat(next()).isEqualTo("term 1");

        reactions.publish(follower(2));

        assertThat(next()).isEqualTo("term 2");
    }

    /** Which of the two threads is faster differs from run to run. */
    @RepeatedTest(200)
    @Tag("long")
    void a_listener_may_end_all_listeners_and_is_not_interrupted_itself() throws Exception {
        reactions.onChange(status -> {
            reactions.endListeners();
            events.add("interrupted: " + Thread.currentThread().isInterrupted());
        });

        assertThat(next()).isEqualTo("interrupted: false");
    }
}
