package io.raftlite.client.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The JVM exits while work under a lease is slow to stop. */
class SlowExitTest {
    private static final String LEASES = "/api/v1/leases";
    private static final String RENEW = LEASES + "/renew";
    private static final String LOCKS = "/api/v1/locks/";
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration BRIEF = Duration.ofMillis(100);
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final FakeNode node = new FakeNode()
            .on(LEASES, new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(RENEW, new Response(200, "{\"renewed\":[],\"expired\":[]}"))
            .on(LOCKS, new Response(200, "{\"held\":true,\"token\":41}"));
    private final RaftClient client = FakeNode.connect(node.url());
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    @AfterEach
    void close() {
        stopped.complete(null);
        client.close();
        node.close();
    }

    private CompletableFuture<Void> exit(Duration grace, Duration stopTimeout) {
        return new LeaseShutdown(Handles.renewerOf(client), Handles.leasesOf(client), grace, stopTimeout).begin();
    }

    private void stopSlowly() {
        stopping.complete(null);
        stopped.join();
    }

    private List<String> deleted() {
        return Stream.concat(node.received(LEASES).stream(), node.received(LOCKS).stream())
                .filter(request -> request.method().equals("DELETE"))
                .map(request -> URI.create(request.pathAndQuery()).getPath())
                .toList();
    }

    @Test
    void a_lease_whose_listener_does_not_return_is_left_to_its_ttl() {
        client.lease(DAY).opened().join().onLost(this::stopSlowly);

        assertThat(exit(DAY, BRIEF)).succeedsWithin(WAIT);

        assertThat(deleted()).isEmpty();
    }

    @Test
    void a_slow_listener_delays_only_the_end_of_its_own_lease() {
        Lease slow = client.lease(DAY).opened().join();
        Lease other = client.lease(DAY).opened().join();
        slow.onLost(this::stopSlowly);

        CompletableFuture<Void> exit = exit(DAY, DAY);

        await().atMost(WAIT).until(() -> !deleted().isEmpty());
        assertThat(deleted()).containsExactly(LEASES + "/" + other.id());
        stopped.complete(null);
        assertThat(exit).succeedsWithin(WAIT);
        assertThat(deleted()).contains(LEASES + "/" + slow.id());
    }

    /** Otherwise a place would release itself while its holder still works. */
    @Test
    void a_lease_without_a_lock_is_over_before_its_listeners_run() {
        Lease lease = client.lease(DAY).opened().join();
        lease.onLost(() -> {});
        LeaseUser user = Handles.userOf(lease);

        // No listener can be queued while this lock is held.
        synchronized (user.callbacks()) {
            Thread.ofPlatform().start(() -> {
                var _ = exit(DAY, DAY);
            });

            await().atMost(WAIT).until(user::isOver);
        }
    }

    @Test
    void a_lease_that_the_exit_has_revoked_is_not_renewed_any_more() {
        client.lease(DAY).opened().join();

        assertThat(exit(DAY, DAY)).succeedsWithin(WAIT);

        assertThat(Handles.renewerOf(client).left(Handles.leasesOf(client))).isEmpty();
    }

    @Test
    void a_lease_is_renewed_while_its_listener_runs() {
        Lease lease = client.lease(DAY).opened().join();
        lease.onLost(this::stopSlowly);
        var _ = exit(DAY, DAY);
        stopping.join();

        Handles.userOf(lease).renewNow();

        await().atMost(WAIT).until(() -> !node.received(RENEW).isEmpty());
        assertThat(lease.isAlive()).isFalse();
    }

    @Test
    void a_shared_lease_outlasts_its_last_lock_while_the_listener_of_another_user_runs() {
        Lock lock = Lock.acquire(client, "job", WAIT, DAY);
        client.sharedLease(DAY).onLost(this::stopSlowly);
        CompletableFuture<Void> exit = exit(DAY, BRIEF);
        stopping.join();

        lock.close();

        assertThat(exit).succeedsWithin(WAIT);
        assertThat(deleted()).noneMatch(path -> path.startsWith(LEASES));
    }

    @Test
    void a_listener_that_began_before_the_exit_keeps_its_lease() {
        node.on("/api/v1/kv", new Response(200, "{\"items\":[]}"));
        Lease lease = client.sharedLease(DAY).opened().join();
        lease.onLost(this::stopSlowly);
        lease.requireKey("deleted key");
        Handles.userOf(lease).renewNow();
        assertThat(stopping).succeedsWithin(WAIT);

        assertThat(exit(DAY, BRIEF)).succeedsWithin(WAIT);

        assertThat(deleted()).isEmpty();
    }

    @Test
    void a_lock_that_is_lost_during_the_grace_is_not_freed_and_its_listener_is_awaited() {
        Lock.acquire(client, "job", WAIT, DAY).onLost(this::stopSlowly);
        CompletableFuture<Void> exit = exit(DAY, DAY);

        Handles.expireLeases(client);

        stopping.join();
        assertThat(exit).isNotDone();
        stopped.complete(null);
        assertThat(exit).succeedsWithin(WAIT);
        assertThat(deleted()).isEmpty();
    }

    /** A client and its handle on a group may both close at exit. */
    @Test
    void a_second_hook_does_not_free_the_lock_that_the_first_has_left_to_its_ttl() {
        var _ = Lock.acquire(client, "job", WAIT, DAY);
        assertThat(exit(Duration.ZERO, DAY)).succeedsWithin(WAIT);

        assertThat(exit(Duration.ZERO, DAY)).succeedsWithin(WAIT);

        assertThat(deleted()).isEmpty();
    }

    @Test
    void a_leader_whose_stop_callback_does_not_return_is_left_to_its_ttl() {
        CompletableFuture<Long> leads = new CompletableFuture<>();
        var _ = LeaderElection.withCallbacks(client, "job", "me", leads::complete, this::stopSlowly, DAY);
        leads.join();

        assertThat(exit(DAY, BRIEF)).succeedsWithin(WAIT);

        assertThat(stopping).succeedsWithin(WAIT);
        assertThat(deleted()).isEmpty();
    }
}
