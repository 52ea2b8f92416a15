package io.raftlite.node.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.common.SerialExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final SharedThreads threads = new SharedThreads(Thread::new, 2, SharedThreads.MAX_THREADS);

    @Test
    void beyond_the_limit_of_threads_a_task_waits_until_one_that_blocks_has_ended() throws Exception {
        AtomicInteger created = new AtomicInteger();
        SharedThreads few = new SharedThreads(task -> new Thread(task, "few-" + created.incrementAndGet()), 2, 4);
        Semaphore begun = new Semaphore(0);
        Semaphore released = new Semaphore(0);
        for (int task = 0; task < 20; task++) {
            few.execute(() -> {
                begun.release();
                released.acquireUninterruptibly();
            });
        }

        for (int wave = 0; wave < 5; wave++) {
            assertThat(begun.tryAcquire(4, 60, TimeUnit.SECONDS)).isTrue();
            released.release(4);
        }

        assertThat(created).hasValue(4);
    }

    @Test
    void the_tasks_of_each_group_run_in_their_order() throws Exception {
        List<SerialExecutor> groups = new ArrayList<>();
        List<List<Integer>> seen = new ArrayList<>();
        for (int group = 0; group < 20; group++) {
            groups.add(new SerialExecutor(threads));
            seen.add(new ArrayList<>());
        }

        for (int task = 0; task < 2_000; task++) {
            for (int group = 0; group < groups.size(); group++) {
                int number = task;
                List<Integer> own = seen.get(group);
                groups.get(group).execute(() -> own.add(number));
            }
        }

        for (SerialExecutor group : groups) {
            group.close(LONG);
        }
        assertThat(seen).containsOnly(IntStream.range(0, 2_000).boxed().toList());
    }

    @Test
    void groups_that_block_hold_up_no_other() {
        CompletableFuture<Void> other = new CompletableFuture<>();
        for (int group = 0; group < 10; group++) {
            new SerialExecutor(threads).execute(other::join);
        }

        new SerialExecutor(threads).execute(() -> other.complete(null));

        assertThat(other).succeedsWithin(LONG);
    }

    @Test
    void close_interrupts_a_task_that_does_not_end_and_drops_the_rest() throws Exception {
        SerialExecutor group = new SerialExecutor(threads);
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<String> end = new CompletableFuture<>();
        group.execute(() -> {
            begun.countDown();
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException closed) {
                end.complete("interrupted");
            }
        });
        CompletableFuture<Void> rest = CompletableFuture.runAsync(() -> {}, group);
        begun.await();

        group.close(Duration.ZERO);

        assertThat(end).succeedsWithin(LONG);
        group.close(LONG);
        assertThat(rest).isNotDone();
        assertThatThrownBy(() -> group.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
    }

    @Test
    void a_task_that_closes_its_executor_is_followed_by_those_that_wait() {
        ExecutorService own = Executors.newSingleThreadExecutor();
        SerialExecutor node = new SerialExecutor(own);
        CompletableFuture<Void> later = new CompletableFuture<>();

        node.execute(() -> {
            node.execute(() -> later.complete(null));
            try {
                node.close(LONG);
            } catch (InterruptedException unexpected) {
                later.completeExceptionally(unexpected);
            }
            own.shutdown();
        });

        assertThat(later).succeedsWithin(LONG);
    }

    @Test
    void an_interrupt_that_a_task_leaves_does_not_reach_the_next_one() {
        SerialExecutor group = new SerialExecutor(threads);

        group.execute(() -> Thread.currentThread().interrupt());

        assertThat(CompletableFuture.supplyAsync(Thread::interrupted, group))
                .succeedsWithin(LONG)
                .isEqualTo(false);
    }
}
