package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.RaftClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The client's timeout is an hour, so a call that waits for it, even for cleanup, fails these tests. */
class AcquisitionTest {
    private static final String LOCKS = "/api/v1/locks";
    private static final Duration WAIT = Duration.ofMillis(1);
    private static final Duration HOUR = Duration.ofHours(1);
    private static final Response FIRST = new Response(200, "{\"held\":true,\"token\":41,\"ahead\":0}");

    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}"))
            .on(LOCKS, FakeNode.problem(503, "no-leader", "unknown", true));
    private final RaftClient client =
            FakeNode.settings(node.url()).timeout(HOUR).build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void each_recipe_gives_up_at_its_deadline_without_a_majority() {
        List<CompletableFuture<Void>> calls = Stream.<Runnable>of(
                        () -> Lock.acquire(client, "a", WAIT, HOUR),
                        () -> ReadWriteLock.read(client, "b", WAIT),
                        () -> ReadWriteLock.write(client, "c", WAIT),
                        () -> Semaphore.acquire(client, "d", 2, WAIT))
                .map(call -> CompletableFuture.runAsync(call, task -> new Thread(task).start()))
                .toList();

        assertThat(calls)
                .allSatisfy(call -> assertThat(call)
                        .failsWithin(Duration.ofMinutes(1))
                        .withThrowableThat()
                        .withMessageContaining("has not responded within 1001 ms"));
    }

    @Test
    void a_lock_that_is_granted_after_the_deadline_is_released() {
        client.sharedLease(HOUR).opened().join();
        assertThat(CompletableFuture.runAsync(() -> Lock.acquire(client, "a", WAIT, HOUR)))
                .failsWithin(Duration.ofMinutes(1));

        node.on(LOCKS, FIRST);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> node.received(LOCKS).stream()
                        .anyMatch(request -> request.method().equals("DELETE")));
    }
}
