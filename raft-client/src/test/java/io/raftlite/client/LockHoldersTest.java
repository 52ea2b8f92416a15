package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A holder learns when it has lost its lock, keeps it otherwise, and frees it in the end. */
class LockHoldersTest {
    private static final String LEASES = "/api/v1/leases";
    private static final String RENEW = LEASES + "/renew";
    private static final String LOCKS = "/api/v1/locks";
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofHours(1);
    private static final Response OPEN = new Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}");
    private static final Response HELD = new Response(200, "{\"held\":true,\"token\":41,\"ahead\":0}");
    private static final Response DELETED = new Response(200, "{\"deleted\":1}");
    private static final Response RATE_LIMIT = new Response(429, "slow down");

    private final FakeNode node = new FakeNode()
            .on(LEASES, OPEN)
            .on(LOCKS, HELD)
            .on("/submit", FakeNode.problem(404, "not-found", "not-applied", false));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    /** Renews all leases, because those that are due earlier join the request. */
    private void renew() {
        client.lease(TTL).opened().join().user().renewNow();
    }

    private long deletes(String path) {
        return node.received(path).stream()
                .filter(request -> request.method().equals("DELETE"))
                .count();
    }

    @Test
    void a_lock_whose_key_is_deleted_is_lost_and_others_keep_the_shared_lease() throws Exception {
        Lease other = client.sharedLease(TTL);
        Lock lock = Lock.acquire(client, "jobs", WAIT, TTL);
        CountDownLatch lost = new CountDownLatch(1);
        lock.onLost(lost::countDown);

        renew();

        lost.await();
        assertThat(lock.isHeld()).isFalse();
        assertThat(other.isAlive()).isTrue();
        assertThat(node.received("/submit").get(0).body()).contains("GET jobs/00000000000000000041");
    }

    /** The record of a hold is static, so it would keep the thread and the client in memory forever. */
    @Test
    void a_hold_is_recorded_until_it_is_closed_or_lost() throws ReflectiveOperationException {
        node.on("/api/v1/kv", new Response(200, "{\"items\":[]}"))
                .on("/api/v1/txn", new Response(200, "{\"success\":true,\"results\":[],\"index\":50}"));
        Field field = Class.forName("io.raftlite.client.recipes.Acquisition").getDeclaredField("HELD");
        field.setAccessible(true);
        Map<?, ?> all = (Map<?, ?>) field.get(null);
        Lock lock = Lock.acquire(client, "recorded/closed", WAIT, TTL);
        Lock.acquire(client, "recorded/lost", WAIT, TTL);
        Permit reading = ReadWriteLock.read(client, "recorded/read", WAIT);
        assertThat(all.keySet().toString()).contains("recorded/closed", "recorded/lost", "recorded/read");

        lock.close();
        reading.close();
        assertThat(lock.isHeld()).isFalse();
        client.close();

        await().atMost(WAIT).until(() -> !all.keySet().toString().contains("recorded/"));
    }

    @Test
    void a_leader_whose_key_is_deleted_is_interrupted() throws Exception {
        CountDownLatch ended = new CountDownLatch(1);
        LeaderElection.Task task = token -> {
            try {
                renew();
                ended.await();
            } finally {
                ended.countDown();
            }
        };

        try (LeaderElection election = new LeaderElection(client, "jobs", "host 7", task, TTL)) {
            ended.await();
            assertThat(election.isLeading()).isFalse();
            assertThat(node.received("/submit").get(0).body()).contains("GET jobs/00000000000000000041");
        }
    }

    @Test
    void a_closed_client_loses_the_leases_of_its_groups_and_of_their_groups() throws Exception {
        node.on("/groups", OPEN);
        CountDownLatch lost = new CountDownLatch(2);
        client.group("a").lease(TTL).opened().join().onLost(lost::countDown);
        client.group("a").group("b").lease(TTL).opened().join().onLost(lost::countDown);

        client.close();

        assertThat(lost.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void an_election_that_is_closed_on_an_interrupted_thread_leads_until_its_task_ends() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        CompletableFuture<Void> end = new CompletableFuture<>();
        LeaderElection.Task task = token -> {
            begun.countDown();
            end.join();
        };
        LeaderElection election = new LeaderElection(client, "jobs", "host 7", task, TTL);
        begun.await();
        CompletableFuture<Boolean> keepsInterrupt = new CompletableFuture<>();
        Thread closing = new Thread(() -> {
            Thread.currentThread().interrupt();
            election.close();
            keepsInterrupt.complete(Thread.interrupted());
        });

        closing.start();

        await().atMost(WAIT)
                .until(closing::getState, Set.of(Thread.State.TIMED_WAITING, Thread.State.TERMINATED)::contains);
        assertThat(deletes(LEASES)).isZero();
        end.complete(null);
        assertThat(keepsInterrupt.get()).isTrue();
        assertThat(deletes(LEASES)).isOne();
    }

    @Test
    void a_task_that_closes_its_own_election_leads_until_it_ends() throws Exception {
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Boolean> leadsAfterClose = new CompletableFuture<>();
        LeaderElection.Task task = token -> {
            own.get().close();
            leadsAfterClose.complete(own.get().isLeading());
        };

        own.complete(new LeaderElection(client, "jobs", "host 7", task, TTL));

        assertThat(leadsAfterClose.get()).isTrue();
        await().atMost(WAIT).until(() -> deletes(LEASES) == 1);
    }

    @Test
    void a_refused_release_is_repeated_and_later_locks_get_another_lease() {
        node.on(LOCKS, HELD, new Response(403, "forbidden"), RATE_LIMIT, DELETED);
        String shared = client.sharedLease(TTL).id();

        Lock.acquire(client, "jobs", WAIT, TTL).close();

        assertThat(deletes(LOCKS)).isEqualTo(3);
        assertThat(client.sharedLease(TTL).id()).isNotEqualTo(shared);
    }

    @Test
    void a_place_with_an_unknown_outcome_is_released_despite_refusals() {
        Response forbidden = new Response(403, "forbidden");
        node.on(LOCKS, FakeNode.broken(), forbidden, forbidden, HELD, DELETED);
        Place place = client.takePlace("jobs", "host 7", client.sharedLease(TTL), Duration.ZERO);
        assertThat(place.first()).failsWithin(WAIT);

        place.close();

        assertThat(deletes(LOCKS)).isOne();
    }

    @Test
    void the_refused_end_of_a_lease_is_repeated() {
        node.on(LEASES, OPEN, RATE_LIMIT, DELETED);

        client.lease(TTL).close();

        assertThat(deletes(LEASES)).isEqualTo(2);
    }

    @Test
    void callbacks_that_block_stop_no_renewal() throws Exception {
        CountDownLatch responses = new CountDownLatch(1);
        node.on("/api/v1/kv", new Response(200, "{\"items\":[]}"))
                .silentFor(RENEW)
                .heldBy(responses);
        CountDownLatch blocked = new CountDownLatch(150);
        CompletableFuture<Void> end = new CompletableFuture<>();
        for (int i = 0; i < 150; i++) {
            var _ = client.scan("a", "", 1).thenRun(() -> {
                blocked.countDown();
                end.join();
            });
        }

        responses.countDown();

        try {
            assertThat(blocked.await(1, TimeUnit.MINUTES)).isTrue();
            renew();
            node.awaitSilenced();
        } finally {
            end.complete(null);
        }
    }

    @Test
    void the_response_to_a_renewal_counts_after_a_second_request_was_sent() throws Exception {
        Duration ttl = Duration.ofSeconds(15);
        Lock.acquire(client, "jobs", WAIT, ttl);
        CompletableFuture<Void> repeated = new CompletableFuture<>();
        AtomicBoolean isFirst = new AtomicBoolean(true);
        node.serving(RENEW, request -> {
            if (isFirst.getAndSet(false)) {
                repeated.join();
                return new Response(200, "{\"renewed\":[],\"expired\":[]}");
            }
            repeated.complete(null);
            return FakeNode.broken();
        });

        client.sharedLease(ttl).user().renewNow();

        // The key of the lock is read only after a successful renewal.
        await().atMost(WAIT).until(() -> !node.received("/submit").isEmpty());
    }

    @Test
    void a_lease_ends_although_the_queue_of_requests_is_full() {
        Lease lease = client.lease(TTL).opened().join();
        node.silentFor("/api/v1/kv");
        boolean isFull = false;
        while (!isFull) {
            isFull = client.scan("a", "", 1).isDone();
        }

        lease.close();

        assertThat(deletes(LEASES)).isOne();
    }

    @Test
    void a_key_of_a_lease_is_set_although_the_queue_of_the_session_is_full() {
        node.silentFor("/api/v1/sessions");
        boolean isFull = false;
        while (!isFull) {
            isFull = client.set("a", "b").isDone();
        }
        node.on("/api/v1/txn", FakeNode.problem(403, "forbidden", "not-applied", false));

        assertThat(client.transaction().set("a", "b", client.lease(TTL)).submit())
                .failsWithin(WAIT);

        assertThat(node.received("/api/v1/txn")).hasSize(1);
    }
}
