package io.raftlite.client;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.key;
import static io.raftlite.client.FakeLocks.removedKeys;
import static io.raftlite.client.FakeLocks.requests;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode.Response;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The transitions at the head of {@link Place}. All places here have a shared lease, so that one user can be lost alone. */
class PlaceStatesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String TXN = "/api/v1/txn";
    private static final String HOLDERS = "jobs/held-by";
    private static final Response FORBIDDEN = problem(403, "forbidden", "not-applied", false);

    private final FakeNode node = new FakeNode()
            .on(LEASES, LEASE_OPENED)
            .on(PATH, behind(41))
            .on(TXN, new Response(200, "{\"results\":[],\"index\":50}"));
    private final ManualResponses polls = new ManualResponses();
    private final ManualResponses joins = new ManualResponses();
    private final RaftClient client = FakeNode.connect(node.url());
    private final Lease lease = client.sharedLease(DAY).opened().join();

    PlaceStatesTest() {
        node.serving(PATH + "/jobs/41", request -> request.method().equals("GET") ? polls.apply(request) : first(41));
    }

    @AfterEach
    void close() {
        node.close();
        client.closeNow();
    }

    private Place joining() throws InterruptedException {
        node.serving(PATH + "/jobs", joins);
        Place place = client.takePlace("jobs", "", lease, DAY);
        joins.awaitRequest();
        return place;
    }

    private Place waiting() throws InterruptedException {
        Place place = client.takePlace("jobs", "", lease, DAY);
        polls.awaitRequest();
        assertThat(place.taken()).succeedsWithin(WAIT).isEqualTo(41L);
        return place;
    }

    private Place held() {
        node.on(PATH, first(41));
        Place place = client.takePlace("jobs", "", lease, DAY);
        assertThat(place.first()).succeedsWithin(WAIT);
        return place;
    }

    /** Does what a deleted key does, which leaves the lease to its other users. */
    private void loseUser() {
        lease.user().lose().forEach(Runnable::run);
    }

    private void loseLease() {
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(() -> lost.complete(null));
        Handles.expireLeases(client);
        assertThat(lost).succeedsWithin(WAIT);
    }

    /** A removal that has begun is sent before this write, or with it. */
    private List<String> removedByNow() {
        client.transaction().delete("other").submit().join();
        return removedKeys(node);
    }

    private static void assertFails(CompletableFuture<?> future, String code) {
        assertThat(future)
                .failsWithin(WAIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        RaftClientException.class,
                        failure -> assertThat(failure.code()).isEqualTo(code));
    }

    @Test
    void a_place_is_taken_with_its_token_and_is_first_once_nobody_is_ahead() throws InterruptedException {
        Place place = joining();
        assertThat(place.taken()).isNotDone();

        joins.respond(behind(41));
        assertThat(place.taken()).succeedsWithin(WAIT).isEqualTo(41L);
        assertThat(place.first()).isNotDone();
        assertThat(lease.user().holdsLock()).isFalse();

        polls.respond(first(41));
        assertThat(place.first()).succeedsWithin(WAIT).isEqualTo(41L);
        assertThat(lease.user().holdsLock()).isTrue();
    }

    @Test
    void a_place_in_an_empty_queue_is_first_when_it_is_taken() {
        node.on(PATH, first(41));
        Place place = client.takePlace("jobs", "", lease, DAY);

        assertThat(place.taken()).succeedsWithin(WAIT).isEqualTo(41L);

        assertThat(place.first()).isCompletedWithValue(41L);
    }

    /** The listeners of a loss run later, on another thread. */
    @ParameterizedTest
    @EnumSource(names = {"PROGRAM", "RECIPE"})
    void a_waiter_does_not_become_first_with_a_lost_lease(Place.Use use) throws InterruptedException {
        Place place = client.coordination().places().begin("jobs", "", lease, DAY, use);
        polls.awaitRequest();
        var _ = lease.user().lose();

        polls.respond(first(41));

        assertFails(place.first(), "lease-expired");
        assertThat(removedByNow()).containsExactly(key("jobs", 41));
    }

    @Test
    void a_waiter_leaves_if_its_poll_is_refused() throws InterruptedException {
        Place place = waiting();

        polls.respond(FORBIDDEN);

        assertFails(place.first(), "forbidden");
        assertThat(removedByNow()).containsExactly(key("jobs", 41));
    }

    @Test
    void a_waiter_leaves_if_only_its_user_of_the_lease_is_lost() throws InterruptedException {
        Place place = waiting();

        loseUser();

        assertFails(place.first(), "lease-expired");
        assertThat(removedByNow()).containsExactly(key("jobs", 41));
    }

    @Test
    void a_joining_place_that_gives_up_is_removed_when_its_token_arrives() throws InterruptedException {
        Place place = joining();
        loseUser();
        assertFails(place.taken(), "lease-expired");

        joins.respond(first(41));
        place.close();

        assertThat(requests(node)).containsExactly("POST jobs", "DELETE jobs/41");
        assertFails(place.first(), "lease-expired");
    }

    @Test
    void a_waiter_whose_lease_is_over_is_lost_and_removed_by_its_close() throws InterruptedException {
        Place place = waiting();

        loseLease();

        assertFails(place.first(), "lease-expired");
        assertThat(removedByNow()).isEmpty();
        place.close();
        assertThat(removedByNow()).containsExactly(key("jobs", 41));
    }

    @Test
    void a_waiter_whose_client_is_closed_is_lost_and_removed_by_its_close() throws InterruptedException {
        Place place = waiting();

        client.close();

        assertFails(place.first(), "closed");
        assertThat(removedKeys(node)).isEmpty();
        place.close();
        await().atMost(WAIT).until(() -> removedKeys(node).equals(List.of(key("jobs", 41))));
    }

    /** Its thread may still be working, and the lease lives on for its other users. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_held_place_is_removed_only_by_its_close_although_its_user_of_the_lease_is_lost(boolean isMoved) {
        Place place = held();
        if (isMoved) {
            place.moveTo(HOLDERS, "").join();
        }

        loseUser();

        assertThat(removedByNow()).isEmpty();
        place.close();
        assertThat(removedKeys(node))
                .isEqualTo(isMoved ? List.of(key("jobs", 41), key(HOLDERS, 41)) : List.of(key("jobs", 41)));
    }

    @Test
    void a_waiter_that_has_moved_is_removed_only_by_its_close_although_its_last_poll_fails()
            throws InterruptedException {
        Place place = waiting();
        assertThat(place.moveTo(HOLDERS, "")).succeedsWithin(WAIT).isEqualTo(true);

        polls.respond(problem(410, "lease-expired", "not-applied", false));

        assertThat(removedByNow()).isEmpty();
        assertThat(lease.user().holdsLock()).isTrue();
        assertThat(client.sharedLease(DAY).id()).isEqualTo(lease.id());
    }

    @Test
    void a_move_is_one_step_that_needs_the_place() {
        held().moveTo(HOLDERS, "host 7").join();

        assertThat(FakeStore.transactions(node).getFirst())
                .isEqualTo(new StoreTransaction(
                        List.of(Condition.ofVersion(key("jobs", 41), 41)),
                        List.of(
                                new Step(Action.SET, key(HOLDERS, 41), "host 7", Long.parseLong(lease.id(), 16), 0),
                                Step.delete(key("jobs", 41)))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_place_that_is_lost_or_closed_does_not_move(boolean isClosed) {
        Place place = held();
        if (isClosed) {
            place.close();
        } else {
            loseUser();
        }

        assertThat(place.moveTo(HOLDERS, "")).isCompletedWithValue(false);
        assertThat(node.received(TXN)).isEmpty();
    }

    @Test
    void a_place_moves_only_after_it_is_taken_and_only_below_its_queue() throws InterruptedException {
        Place place = joining();
        assertThatThrownBy(() -> place.moveTo(HOLDERS, "")).isInstanceOf(IllegalStateException.class);
        joins.respond(first(41));
        place.first().join();

        assertThatThrownBy(() -> place.moveTo("jobs2", "")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_waiter_that_is_closed_is_removed_once_and_never_becomes_first() throws InterruptedException {
        Place place = waiting();

        place.close();
        polls.respond(first(41));
        place.close();
        loseUser();

        assertFails(place.first(), "place-left");
        assertThat(removedByNow()).containsExactly(key("jobs", 41));
        assertThat(lease.user().holdsLock()).isFalse();
    }

    @Test
    void a_close_waits_for_the_removal() throws InterruptedException {
        ManualResponses removals = new ManualResponses();
        node.on(PATH, first(42)).serving(PATH + "/jobs/42", removals);
        Place place = client.takePlace("jobs", "", lease, DAY);
        place.first().join();

        CompletableFuture<?> closed = place.closeAsync();
        removals.awaitRequest();

        assertThat(closed).isNotDone();
        removals.respond(first(42));
        assertThat(closed).succeedsWithin(WAIT);
    }

    @Test
    void a_close_does_not_wait_if_the_lease_is_over() {
        node.on(PATH, first(42)).serving(PATH + "/jobs/42", new ManualResponses());
        Place place = client.takePlace("jobs", "", lease, DAY);
        place.first().join();
        loseLease();

        assertThat(place.closeAsync()).succeedsWithin(WAIT);
    }

    /** A lock would take a lost lease for a reason to try again. */
    @Test
    void a_place_whose_lease_is_refused_fails_for_that_reason() {
        CountDownLatch responses = new CountDownLatch(1);
        node.on(LEASES, FORBIDDEN).heldBy(responses);
        Place place = client.takePlace("jobs", "", client.lease(DAY), DAY);

        responses.countDown();

        assertFails(place.first(), "forbidden");
    }

    @Test
    void a_waiter_ends_with_its_client_although_its_lease_belongs_to_another() throws InterruptedException {
        RaftClient other = FakeNode.connect(node.url());
        Place place = other.takePlace("jobs", "", lease, DAY);
        polls.awaitRequest();

        other.close();
        polls.respond(behind(41));

        assertFails(place.first(), "closed");
    }

    @Test
    void a_waiter_that_has_given_up_begins_no_transaction_and_leaves_nothing_in_its_lease()
            throws InterruptedException {
        Place place = waiting();

        polls.respond(FORBIDDEN);

        assertFails(place.first(), "forbidden");
        assertThatThrownBy(place::transaction).isInstanceOf(IllegalStateException.class);
        assertThat(lease.user().lose()).as("listeners that the lease keeps").isEmpty();
    }

    @Test
    void a_program_that_polls_a_waiter_gets_one_future_until_the_wait_is_over() throws InterruptedException {
        Place place = waiting();
        CompletableFuture<Long> polled = place.first();
        assertThat(place.first()).isSameAs(polled);
        polled.cancel(false);

        place.close();

        assertFails(place.first(), "place-left");
    }

    /** Its key exists, so the transaction would be done beside the holder. */
    @Test
    void a_waiter_begins_no_transaction() throws InterruptedException {
        assertThatThrownBy(waiting()::transaction).isInstanceOf(IllegalStateException.class);
    }
}
