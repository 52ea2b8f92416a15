package io.raftlite.client.leases;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeNode.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.ManualResponses;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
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

/** The frames that take a place, and that ask for its rank. */
class PlaceRequestsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String SESSIONS = "/api/v1/sessions";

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
}
