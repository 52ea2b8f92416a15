package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

class HandshakeExecutorTest {
    private final Queue<Runnable> workers = new ArrayDeque<>();
    private final HandshakeExecutor executor = new HandshakeExecutor(3, workers::add);
    private final List<String> done = new ArrayList<>();

    private void submit(String... names) {
        for (String name : names) {
            executor.execute(() -> done.add(name));
        }
    }

    private void runWorkers() {
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
    }

    @Test
    void a_handshake_that_has_begun_is_completed_before_the_backlog() {
        submit("hello of A");
        executor.execute(() -> submit("finished of B"));

        runWorkers();

        assertThat(done).containsExactly("finished of B", "hello of A");
    }

    @Test
    void a_burst_takes_two_threads_and_loses_its_oldest_tasks() {
        submit("A", "B", "C", "D", "E");
        assertThat(workers).hasSize(2);

        runWorkers();

        assertThat(done).containsExactly("E", "D", "C");
    }

    @Test
    void the_backlog_is_dropped_when_the_server_has_stopped() {
        submit("A");
        executor.execute(() -> {
            throw new RejectedExecutionException("the I/O thread has ended");
        });

        runWorkers();

        assertThat(done).isEmpty();
    }

    @Test
    void tasks_that_fail_do_not_use_up_the_workers() {
        for (RuntimeException failure : List.of(new RejectedExecutionException(), new IllegalStateException())) {
            executor.execute(() -> {
                throw failure;
            });
            runWorkers();
        }

        submit("A");
        runWorkers();

        assertThat(done).containsExactly("A");
    }
}
