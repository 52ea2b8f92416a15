package io.raftlite.node.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.threads.SharedThreads;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FutureCompleterTest {
    /** More callbacks than there are threads at first. */
    private static final int MANY = 200;

    private final FutureCompleter completer = new FutureCompleter(new SharedThreads(Thread::new));

    private CompletableFuture<String> completed() {
        CompletableFuture<String> result = new CompletableFuture<>();
        completer.complete(result, "yes", null);
        return result;
    }

    @Test
    void callbacks_that_block_delay_no_others() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(MANY);
        try {
            for (int i = 0; i < MANY; i++) {
                CompletableFuture<String> result = new CompletableFuture<>();
                var _ = result.thenAccept(text -> {
                    blocked.countDown();
                    awaitEnd(end);
                });
                completer.complete(result, "yes", null);
            }
            assertThat(blocked.await(60, TimeUnit.SECONDS)).isTrue();

            assertThat(completed().get(60, TimeUnit.SECONDS)).isEqualTo("yes");
        } finally {
            end.countDown();
        }
    }

    private static void awaitEnd(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
