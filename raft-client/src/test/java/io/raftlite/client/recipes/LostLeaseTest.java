package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A recipe loses its lease after the cluster has granted the request, and before the program is notified. */
class LostLeaseTest {
    private static final String RENEW = "/api/v1/leases/renew";

    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}"))
            .on("/api/v1/locks", new Response(200, "{\"held\":true,\"token\":41,\"ahead\":0}"));
    private final RaftClient client = RaftClient.connect(List.of(node.url()));

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void a_permit_that_is_lost_while_its_waiter_leaves_the_queue_is_not_returned() throws Exception {
        node.on("/api/v1/kv", new Response(200, "{\"items\":[]}")).silentFor("/api/v1/txn");
        CompletableFuture<Permit> permit = CompletableFuture.supplyAsync(
                () -> ReadWriteLock.read(client, "catalogue", Duration.ofMinutes(1)), task -> new Thread(task).start());
        node.awaitSilenced();

        client.close();

        assertThatThrownBy(permit::join).cause().hasMessageContaining("closed");
    }

    @Test
    void closing_an_election_waits_for_the_release_that_the_end_of_its_task_has_begun() throws Exception {
        node.silentFor("/api/v1/leases/");
        LeaderElection election = new LeaderElection(client, "jobs", "host 7", token -> {}, Duration.ofHours(1));
        node.awaitSilenced();

        Thread closing = new Thread(election::close);
        closing.start();

        Set<Thread.State> settled = Set.of(Thread.State.TIMED_WAITING, Thread.State.TERMINATED);
        assertThat(await().atMost(Duration.ofMinutes(1)).until(closing::getState, settled::contains))
                .isEqualTo(Thread.State.TIMED_WAITING);
    }

    @Test
    void an_election_starts_no_task_with_a_lease_that_expired_after_the_grant() throws Exception {
        Duration ttl = Duration.ofSeconds(3);
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses).on(RENEW, FakeNode.problem(503, "no-leader", "not-applied", true));
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Boolean> leadsAtStart = new CompletableFuture<>();
        LeaderElection.Task task = token -> leadsAtStart.complete(own.join().isLeading());

        try (LeaderElection election = new LeaderElection(client, "jobs", "host 7", task, ttl)) {
            own.complete(election);
            // The monitor stops the election between the grant and the start of its thread, as a pause would.
            synchronized (election) {
                CountDownLatch laterLeaseLost = new CountDownLatch(1);
                client.lease(ttl).onLost(laterLeaseLost::countDown);
                responses.countDown();
                laterLeaseLost.await();
                node.on(RENEW, new Response(200, "{\"expired\":[]}"));
            }

            assertThat(leadsAtStart.join()).isTrue();
        }
    }

    @Test
    void a_lost_lease_is_revoked_only_by_its_last_user() throws Exception {
        node.on(RENEW, FakeNode.problem(503, "no-leader", "not-applied", true));
        Lease one = client.sharedLease(Duration.ofSeconds(3));
        Lease other = client.sharedLease(Duration.ofSeconds(3));
        String revocation = "/api/v1/leases/" + one.id();
        CountDownLatch lost = new CountDownLatch(2);
        one.onLost(lost::countDown);
        other.onLost(lost::countDown);
        lost.await();

        one.close();
        // A request that the close had begun would be ahead of this one.
        client.lease(Duration.ofHours(1)).opened().join();
        assertThat(node.received(revocation)).isEmpty();

        other.close();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> !node.received(revocation).isEmpty());
    }

    @Test
    void a_lease_ends_with_its_client_before_its_listeners_run() {
        Lease lease = client.lease(Duration.ofMinutes(5));
        assertThat(client.takePlace("jobs", "", lease, Duration.ofMinutes(1))
                        .first()
                        .join())
                .isEqualTo(41);

        // The monitor holds back the thread that reports the loss.
        synchronized (lease) {
            client.close();

            assertThat(lease.isAlive()).isFalse();
        }
    }
}
