package io.raftlite.client.leases;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.found;
import static io.raftlite.client.FakeLocks.key;
import static io.raftlite.client.FakeLocks.removedKeys;
import static io.raftlite.client.FakeLocks.requests;
import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.ManualResponses;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Kind;
import io.raftlite.protocol.SessionWindow;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The frames that take a place, and that ask for its rank. */
class PlaceRequestsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String SESSIONS = "/api/v1/sessions";
    private static final Response FORBIDDEN = problem(403, "forbidden", "not-applied", false);

    private final FakeNode node = new FakeNode().on(LEASES, LEASE_OPENED).on(PATH, first(41));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static CompletableFuture<Long> lock(RaftClient client) {
        return client.takePlace("jobs", "", client.sharedLease(DAY), DAY).first();
    }

    private List<CommandFrames.Command> frames(Kind kind) {
        return node.frames().stream().filter(frame -> frame.kind() == kind).toList();
    }

    private List<String> polls() {
        return node.received(PATH + "/jobs/41?").stream()
                .map(poll -> URI.create(poll.pathAndQuery()).getQuery())
                .toList();
    }

    @Test
    void the_first_lock_of_a_client_is_taken_in_its_session() {
        assertThat(lock(client)).succeedsWithin(WAIT);

        assertThat(node.frames())
                .singleElement()
                .matches(frame -> frame.position().isPresent());
        assertThat(node.keys()).isEmpty();
    }

    @Test
    void each_lock_of_a_client_without_sessions_has_its_own_key() {
        try (RaftClient sessionless =
                FakeNode.settings(node.url()).sessions(false).build()) {
            lock(sessionless).join();
            lock(sessionless).join();
        }

        assertThat(node.keys()).hasSize(2).doesNotHaveDuplicates();
        assertThat(node.received(SESSIONS)).isEmpty();
    }

    @Test
    void locks_at_the_quota_of_sessions_have_keys() {
        node.on(SESSIONS, FakeNode.noSessionLeft());

        lock(client).join();
        lock(client).join();

        assertThat(node.keys()).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void a_lock_takes_a_key_if_it_would_wait_for_the_session() {
        node.on("/submit", ok("OK", 7, 2));
        client.sharedLease(DAY).opened().join();
        client.set("a", "1").join();
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        for (int i = 0; i < SessionWindow.SIZE; i++) {
            var _ = client.set("a", "1");
        }

        CompletableFuture<Long> locked = lock(client);
        responses.countDown();

        assertThat(locked).succeedsWithin(WAIT);
        assertThat(frames(Kind.TRANSACTION))
                .singleElement()
                .matches(frame -> !frame.key().isEmpty());
    }

    /** A deposed leader could keep a waiter waiting, so only the first poll does without a quorum. */
    @Test
    void the_first_poll_needs_only_the_index_of_the_place_and_later_ones_are_linearizable() {
        node.on(PATH, behind(41), behind(41), first(41));

        assertThat(lock(client)).succeedsWithin(WAIT);

        assertThat(polls()).containsExactly("consistency=stale&wait=3000ms&forward=false", "wait=3000ms&forward=false");
        assertThat(frames(Kind.QUEUE))
                .extracting(CommandFrames.Command::minIndex)
                .containsExactly(41L, 0L);
    }

    @Test
    void a_replayed_result_is_checked_by_a_linearizable_poll_before_the_place_counts_as_taken()
            throws InterruptedException {
        ManualResponses ranks = new ManualResponses();
        node.on(PATH, new Response(200, "{\"held\":true,\"token\":41,\"replayed\":true}"))
                .serving(PATH + "/jobs/41", ranks);
        Place place = client.takePlace("jobs", "", client.sharedLease(DAY), DAY);

        ranks.awaitRequest();
        assertThat(polls()).containsExactly("forward=false");
        assertThat(place.taken()).isNotDone();

        ranks.respond(behind(41));
        assertThat(place.taken()).succeedsWithin(WAIT);
        assertThat(place.first()).isNotDone();
    }

    /** The key before it may be no waiter, such as the parent of another queue. */
    @Test
    void a_place_behind_a_key_asks_once_although_it_has_no_time_to_wait() {
        node.on(PATH, behind(41), first(41));

        Place place = client.takePlace("jobs", "", client.sharedLease(DAY), Duration.ZERO);

        assertThat(place.first()).succeedsWithin(WAIT);
        assertThat(polls()).containsExactly("consistency=stale&forward=false");
    }

    private PlaceRequests unsent() {
        Lease lease = client.sharedLease(DAY).opened().join();
        return new PlaceRequests(Handles.contextOf(client), "jobs", "", Handles.userOf(lease));
    }

    @Test
    void a_place_is_not_taken_once_its_removal_has_begun() {
        PlaceRequests place = unsent();
        place.remove().join();

        var _ = place.join(_ -> {});

        lock(client).join();
        assertThat(requests(node)).containsExactly("POST jobs");
    }

    @Test
    void an_unknown_result_is_neither_fetched_nor_searched_after_the_lease_is_over() {
        node.on(PATH, broken(), FORBIDDEN);
        PlaceRequests place = unsent();
        Handles.expireLeases(client);

        assertThat(place.join(_ -> {})).failsWithin(WAIT).withThrowableThat().withCauseInstanceOf(OutcomeUnknown.class);

        assertThat(place.remove()).succeedsWithin(WAIT);
        assertThat(requests(node)).containsExactly("POST jobs", "POST jobs");
    }

    /** The close of a client ends its leases only here. In the cluster, the place would block its lock for a TTL. */
    @Test
    void a_lost_place_is_searched_after_the_client_is_closed() {
        node.on(PATH, broken(), problem(409, "restored", "not-applied", false), found(41), found());
        PlaceRequests place = unsent();
        assertThat(place.join(_ -> {})).failsWithin(WAIT);
        client.close();

        assertThat(place.remove()).succeedsWithin(WAIT);

        assertThat(removedKeys(node)).containsExactly(key("jobs", 41));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_refused_removal_is_repeated_unless_the_lease_is_over(boolean isOver) {
        node.on(PATH, first(41), FORBIDDEN, first(41));
        PlaceRequests place = unsent();
        String lease = client.sharedLease(DAY).id();
        place.join(_ -> {}).join();
        if (isOver) {
            Handles.expireLeases(client);
        }

        assertThat(place.remove().handle((_, failure) -> failure != null))
                .succeedsWithin(WAIT)
                .isEqualTo(isOver);

        assertThat(client.sharedLease(DAY).id()).isNotEqualTo(lease);
    }

    /** A lock then tries again with another lease. */
    @Test
    void a_place_with_an_unknown_outcome_fails_as_expired_if_the_cluster_has_ended_its_lease() {
        node.on(PATH, broken(), problem(410, "lease-expired", "not-applied", false));

        assertThat(lock(client)).failsWithin(WAIT).withThrowableThat().withCauseInstanceOf(Refused.class);
    }
}
