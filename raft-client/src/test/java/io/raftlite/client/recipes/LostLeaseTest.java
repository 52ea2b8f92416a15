package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A recipe loses its lease after the cluster has granted the request, and before the program is notified. */
class LostLeaseTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}"))
            .on("/api/v1/locks", new Response(200, "{\"held\":true,\"token\":41,\"ahead\":0}"));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void a_permit_that_is_lost_while_its_waiter_leaves_the_queue_is_not_returned() throws Exception {
        node.on(
                        "/api/v1/kv",
                        new Response(200, "{\"items\":[{\"key\":\"catalogue/00000000000000000041\",\"value\":\"\"}]}"))
                .silentFor("/api/v1/txn");
        CompletableFuture<Permit> permit = CompletableFuture.supplyAsync(
                () -> Semaphore.acquire(client, "catalogue", 2, Duration.ofMinutes(1)),
                task -> new Thread(task).start());
        node.awaitSilenced();

        client.close();

        assertThatThrownBy(permit::join).cause().hasMessageContaining("closed");
    }

    private Registration register() {
        node.on("/api/v1/txn", new Response(200, "{\"success\":true,\"results\":[],\"index\":5}"));
        return Registration.withValue(client, "services", "a", "idle", HOUR);
    }

    @Test
    void a_registration_does_not_trust_its_old_lease_while_its_key_may_have_moved_to_a_new_one() throws Exception {
        Registration here = register();
        assertThat(here.isRegistered()).isTrue();
        // The client repeats the update until a node refuses it. The write that follows has a new lease.
        node.on(
                "/api/v1/txn",
                FakeNode.problem(504, "outcome-unknown", "unknown", false),
                FakeNode.problem(403, "forbidden", "not-applied", false),
                FakeNode.silent());

        assertThatThrownBy(() -> here.update("busy")).isInstanceOf(RaftClientException.OutcomeUnknown.class);
        node.awaitSilenced();

        assertThat(here.isRegistered()).isFalse();
    }

    @Test
    void a_registration_trusts_its_old_lease_again_when_the_write_under_a_new_one_is_refused() {
        Registration here = register();
        node.on(
                "/api/v1/txn",
                FakeNode.problem(504, "outcome-unknown", "unknown", false),
                FakeNode.problem(403, "forbidden", "not-applied", false));

        assertThatThrownBy(() -> here.update("busy")).isInstanceOf(RaftClientException.OutcomeUnknown.class);
        // The registration, two attempts of the update, and the first write under a new lease.
        await().atMost(FakeNode.LONG).until(() -> node.received("/api/v1/txn").size() >= 4);

        await().atMost(FakeNode.LONG).until(here::isRegistered);
    }

    @Test
    void a_registration_stays_registered_during_an_update_under_its_own_lease() throws Exception {
        Registration here = register();
        node.on("/api/v1/txn", FakeNode.silent());

        var _ = CompletableFuture.runAsync(() -> here.update("busy"), task -> new Thread(task).start());
        node.awaitSilenced();

        assertThat(here.isRegistered()).isTrue();
    }

    @Test
    void closing_an_election_waits_for_the_release_that_the_end_of_its_task_has_begun() throws Exception {
        long begunNanos = System.nanoTime();
        node.silentFor("/api/v1/leases/");
        LeaderElection election = new LeaderElection(client, "jobs", "host 7", token -> {}, HOUR);
        node.awaitSilenced();

        Thread closing = new Thread(election::close);
        closing.start();

        Set<Thread.State> settled = Set.of(Thread.State.TIMED_WAITING, Thread.State.TERMINATED);
        Thread.State state = await().atMost(FakeNode.LONG).until(closing::getState, settled::contains);
        // The close waits two seconds at most, and a machine that stalls may let this thread miss all of that.
        boolean hasWaited =
                System.nanoTime() - begunNanos >= Duration.ofSeconds(2).toNanos();
        assertThat(state == Thread.State.TIMED_WAITING || hasWaited)
                .as("the close waits")
                .isTrue();
    }

    @Test
    void an_election_starts_no_task_with_a_lease_that_expired_after_the_grant() throws Exception {

        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Boolean> leadsAtStart = new CompletableFuture<>();
        LeaderElection.Task task = token -> leadsAtStart.complete(own.join().isLeading());

        try (LeaderElection election = new LeaderElection(client, "jobs", "host 7", task, HOUR)) {
            own.complete(election);
            // The monitor stops the election between the grant and the start of its thread, as a pause would.
            synchronized (election) {
                responses.countDown();
                await().atMost(FakeNode.LONG).until(() -> isAwaited(election));
                Handles.expireLeases(client);
            }

            assertThat(leadsAtStart.join()).isTrue();
        }
    }

    private static boolean isAwaited(Object monitor) {
        return Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(false, false, 0))
                .flatMap(thread -> Stream.ofNullable(thread.getLockInfo()))
                .anyMatch(lock -> lock.getIdentityHashCode() == System.identityHashCode(monitor));
    }

    @Test
    void a_lost_lease_is_revoked_only_by_its_last_user() throws Exception {
        Lease one = client.sharedLease(HOUR);
        Lease other = client.sharedLease(HOUR);
        String revocation = "/api/v1/leases/" + one.id();
        CountDownLatch lost = new CountDownLatch(2);
        one.onLost(lost::countDown);
        other.onLost(lost::countDown);
        one.opened().join();
        Handles.expireLeases(client);
        lost.await();

        one.close();
        // A request that the close had begun would be ahead of this one.
        client.lease(HOUR).opened().join();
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
        synchronized (Handles.userOf(lease)) {
            client.close();

            assertThat(lease.isAlive()).isFalse();
        }
    }
}
