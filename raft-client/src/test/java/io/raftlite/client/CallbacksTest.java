package io.raftlite.client;

import static io.raftlite.client.FakeNode.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Callbacks of the client's futures may block, and may call the client. */
class CallbacksTest {
    private static final int MANY = 200;

    private final CountDownLatch gate = new CountDownLatch(1);
    private final FakeNode node = new FakeNode().heldBy(gate).on("/submit", ok("5", 7, 2));
    private final CountDownLatch released = new CountDownLatch(1);

    @AfterEach
    void close() {
        released.countDown();
        gate.countDown();
        node.close();
    }

    private RaftClient.Builder builder(boolean sessions) {
        return FakeNode.settings(node.url()).sessions(sessions);
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(60, TimeUnit.SECONDS);
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void one_that_blocks_keeps_no_response_from_the_others(boolean sessions) {
        try (RaftClient client = builder(sessions).build()) {
            List<CompletableFuture<Boolean>> blocked = new ArrayList<>();
            for (int i = 0; i < MANY; i++) {
                blocked.add(client.submit("SET x=1").thenApply(done -> await(released)));
            }
            CompletableFuture<Applied> last = client.submit("SET x=2");
            gate.countDown();

            assertThat(last.join().index()).isEqualTo(7);
            assertThat(client.get("x").join()).contains("5");
            assertThat(blocked).noneMatch(CompletableFuture::isDone);

            released.countDown();
            assertThat(blocked).allMatch(CompletableFuture::join);
        }
    }

    /** Java has one thread for the timeouts of all futures. */
    @Test
    @Tag("jvm")
    void one_may_block_the_timeouts_of_java() throws Exception {
        CompletableFuture.delayedExecutor(0, TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> await(released));
        try (RaftClient client = builder(true).build()) {
            var _ = client.submit("SET x=1").thenApply(done -> await(released));
            CompletableFuture<Applied> last = client.submit("SET x=2");
            gate.countDown();

            assertThat(last.get(60, TimeUnit.SECONDS).index()).isEqualTo(7);
        }
    }

    @Test
    void one_may_wait_for_the_response_to_a_call_of_its_own() {
        gate.countDown();

        // The client's timeouts are longer than that of this test.
        Duration ever = Duration.ofMinutes(2);
        try (RaftClient client =
                builder(true).timeout(ever).attemptTimeout(ever.dividedBy(2)).build()) {
            CompletableFuture<String> read = client.submit("SET x=5")
                    .thenApply(done -> client.get("x").join().orElse(""));

            assertThat(read.join()).isEqualTo("5");
        }
    }

    @Test
    void all_run_on_the_executor_that_was_chosen() {
        gate.countDown();
        ExecutorService own = Executors.newSingleThreadExecutor(task -> new Thread(task, "own"));

        try (RaftClient client = builder(true).executor(own).build()) {
            CompletableFuture<String> thread = new CompletableFuture<>();
            own.execute(() -> {
                var _ = client.submit("SET x=1")
                        .whenComplete((done, failure) ->
                                thread.complete(Thread.currentThread().getName()));
            });

            assertThat(thread.join()).isEqualTo("own");

            own.shutdown();
            assertThat(client.submit("SET x=1").join().index()).isEqualTo(7);
        }
    }
}
