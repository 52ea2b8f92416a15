package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Semaphore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The life of a permit whose waiter is first in the queue, while one other process has a permit. */
class PermitsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration TTL_OF_PERMITS = Duration.ofSeconds(15);
    private static final String LOCKS = "/api/v1/locks";
    private static final String TXN = "/api/v1/txn";
    private static final String WATCH = "/api/v1/subscriptions";
    private static final String OTHER = "reports/held-by/00000000000000000007";
    private static final Response MOVED = new Response(200, "{\"success\":true,\"results\":[],\"index\":50}");

    private final BlockingQueue<String> events =
            new LinkedBlockingQueue<>(List.of("data: {\"watch\":1,\"index\":7}\n\n"));
    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(LOCKS, new Response(200, "{\"held\":true,\"token\":41}"))
            .serving(TXN, request -> move())
            .on("/submit", FakeNode.ok("", 50, 1))
            .serving("/api/v1/kv", request -> keys(request.pathAndQuery().contains("held-by")))
            .streaming(WATCH, List.of(events));
    private final RaftClient client = FakeNode.connect(node.url());

    private volatile Runnable onMove = () -> {};

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static Response keys(boolean areHolders) {
        String key = areHolders ? OTHER : "reports/00000000000000000041";
        return new Response(200, "{\"items\":[{\"key\":\"" + key + "\",\"value\":\"\",\"version\":7}],\"next\":null}");
    }

    private Response move() {
        onMove.run();
        return MOVED;
    }

    private List<String> deleted() {
        return node.received(LOCKS).stream()
                .filter(request -> request.method().equals("DELETE"))
                .map(request -> request.pathAndQuery().replaceFirst("\\?.*", ""))
                .toList();
    }

    private CompletableFuture<Permit> acquireLater(int permits) {
        return CompletableFuture.supplyAsync(
                () -> Semaphore.acquire(client, "reports", permits, Duration.ofDays(1)),
                task -> new Thread(task).start());
    }

    private void expire(Lease lease) {
        node.on("/api/v1/leases/renew", new Response(200, "{\"renewed\":[],\"expired\":[\"" + lease.id() + "\"]}"));
        lease.user().renewNow();
    }

    @Test
    void a_closed_permit_is_removed_from_the_holders() {
        Permit permit = Semaphore.acquire(client, "reports", 2, WAIT);
        assertThat(permit.isHeld()).isTrue();

        permit.close();

        assertThat(permit.isHeld()).isFalse();
        assertThat(deleted()).containsExactly(LOCKS + "/reports/41");
        assertThat(node.received(LOCKS).getLast().body())
                .isEqualTo("reports/00000000000000000041 reports/held-by/00000000000000000041");
    }

    @Test
    void a_permit_whose_key_is_deleted_is_lost() {
        Permit permit = Semaphore.acquire(client, "reports", 2, WAIT);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        permit.onLost(() -> lost.complete(null));

        node.on("/submit", FakeNode.problem(404, "not-found", "applied", false));
        client.sharedLease(TTL_OF_PERMITS).user().renewNow();

        assertThat(lost).succeedsWithin(WAIT);
        assertThat(permit.isHeld()).isFalse();
        assertThat(node.received("/submit").get(0).body()).contains("GET reports/held-by/00000000000000000041");
    }

    @Test
    void a_caller_that_gets_no_permit_has_left_the_queue_when_it_fails() {
        assertThatThrownBy(() -> Semaphore.acquire(client, "reports", 1, Duration.ZERO))
                .hasMessageContaining("still hold");

        assertThat(deleted()).containsExactly(LOCKS + "/reports/41");
    }

    @Test
    void a_writer_that_finds_a_reader_has_left_the_queue_when_it_fails() {
        assertThatThrownBy(() -> ReadWriteLock.write(client, "reports", Duration.ZERO))
                .hasMessageContaining("still hold");

        assertThat(deleted()).containsExactly(LOCKS + "/reports/41");
    }

    @Test
    void a_waiter_gets_the_permit_that_a_holder_releases_and_stops_watching() {
        events.add("data: {\"watch\":1,\"index\":60,\"changes\":[{\"key\":\"" + OTHER + "\",\"deleted\":true}]}\n\n");

        assertThat(acquireLater(1)).succeedsWithin(WAIT).matches(Permit::isHeld);

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(client.coordination().watches())
                        .extracting("feeds", InstanceOfAssertFactories.LIST)
                        .singleElement()
                        .hasFieldOrPropertyWithValue("isClosed", true));
    }

    @Test
    void a_waiter_whose_lease_is_lost_leaves_the_queue_although_no_holder_changes() {
        Lease lease = client.sharedLease(TTL_OF_PERMITS);
        var _ = acquireLater(1);
        await().atMost(WAIT).until(() -> !node.received(WATCH).isEmpty());

        expire(lease);

        await().atMost(WAIT).until(() -> !deleted().isEmpty());
    }

    @Test
    void a_permit_whose_lease_is_lost_during_its_move_is_acquired_again() {
        Lease lease = client.sharedLease(TTL_OF_PERMITS);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(() -> lost.complete(null));
        onMove = () -> {
            expire(lease);
            lost.join();
        };

        assertThat(acquireLater(2)).succeedsWithin(WAIT).matches(Permit::isHeld);
    }
}
