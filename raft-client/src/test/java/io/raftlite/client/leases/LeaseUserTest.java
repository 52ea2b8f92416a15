package io.raftlite.client.leases;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.ManualResponses;
import io.raftlite.client.RaftClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** One user of a shared lease. */
class LeaseUserTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final FakeNode node = new FakeNode().on(LEASES, LEASE_OPENED);
    private final RaftClient client = FakeNode.connect(node.url());
    private final LeaseUser user =
            Handles.userOf(client.sharedLease(DAY).opened().join());

    @SuppressWarnings("UnnecessaryLambda") // A place is known by the identity of its listener.
    private final Runnable place = () -> {};

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private void loseLease() {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        user.onLost(() -> lost.complete(null));
        Handles.expireLeases(client);
        assertThat(lost).succeedsWithin(WAIT);
    }

    /** After a pause, the thread of the program may run before the timer does. */
    @Test
    void a_user_is_not_alive_after_the_ttl_although_nobody_has_notified_it() {
        user.addPlace(place);

        Handles.renewerOf(client).left(Handles.leasesOf(client)).forEach(LeaseState::end);

        assertThat(user.isAlive()).isFalse();
        assertThat(user.hold(place)).isFalse();
    }

    @Test
    void a_lease_whose_ttl_is_over_gets_no_further_user_although_no_check_has_found_that() {
        user.state().end();

        assertThat(client.sharedLease(DAY).id()).isNotEqualTo(user.id());
    }

    @Test
    void a_lease_gets_further_users_after_a_renewal() throws InterruptedException {
        node.silentFor(LEASES + "/renew");

        user.renewNow();
        node.awaitSilenced();

        assertThat(client.sharedLease(DAY).id()).isEqualTo(user.id());
    }

    @Test
    void the_grace_of_a_lock_ends_with_its_loss() {
        user.addPlace(place);
        assertThat(user.hold(place)).isTrue();
        CompletableFuture<Void> holdsEnded = user.beginExit(new ArrayList<>()).orElseThrow();

        var _ = user.lose();

        assertThat(holdsEnded).isDone();
    }

    @Test
    void a_place_that_was_removed_is_not_held() {
        user.addPlace(place);
        user.removePlace(place);

        assertThat(user.hold(place)).isFalse();
    }

    @Test
    void a_user_that_is_closed_twice_does_not_free_the_lease_of_another() {
        client.sharedLease(DAY);
        LeaseState lease =
                Handles.renewerOf(client).left(Handles.leasesOf(client)).getFirst();

        user.closeAsync().join();
        user.closeAsync().join();

        assertThat(lease.isFree()).isFalse();
    }

    @Test
    void a_closed_user_is_not_notified_of_a_loss() {
        loseLease();
        user.closeAsync().join();
        AtomicBoolean isNotified = new AtomicBoolean();

        user.onLost(() -> isNotified.set(true));

        assertThat(isNotified).isFalse();
    }

    /** After the grace, the exit takes the lease from all that were its users when it began. */
    @Test
    void a_closed_user_forgets_its_listeners() {
        user.onLost(() -> {});

        user.closeAsync().join();

        assertThat(user.lose()).isEmpty();
    }

    /** The cluster does not count the time of an outage, so the next holder would wait for a whole TTL. */
    @Test
    void the_last_user_of_a_lost_lease_revokes_it() {
        loseLease();

        var _ = user.closeAsync();

        await().atMost(WAIT)
                .until(() -> !node.received(LEASES + "/" + user.id()).isEmpty());
    }

    @Test
    void the_last_user_of_a_lost_lease_does_not_wait_for_the_cluster() {
        loseLease();
        node.silentFor(LEASES);

        assertThat(user.closeAsync()).isCompleted();
    }

    /** The program may end as soon as this call has returned. */
    @Test
    void the_last_user_waits_for_the_revocation_if_its_client_is_closed() throws InterruptedException {
        ManualResponses revocations = new ManualResponses();
        node.serving(LEASES + "/" + user.id(), revocations);
        client.close();

        CompletableFuture<?> closed = user.closeAsync();

        revocations.awaitRequest();
        assertThat(closed).isNotDone();
        revocations.respond(new FakeNode.Response(200, "{\"deleted\":0}"));
        assertThat(closed).succeedsWithin(WAIT);
    }
}
