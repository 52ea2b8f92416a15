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
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Lease;
import io.raftlite.client.ManualResponses;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A restore loses the result of taking a place, so the client searches the queue for its lease and its text. */
class LostPlaceTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String JOBS = PATH + "/jobs";
    private static final Response RESTORED = problem(409, "restored", "not-applied", false);
    private static final Response REFUSED = problem(403, "forbidden", "not-applied", false);

    private final ManualResponses searches = new ManualResponses();
    private final ManualResponses polls = new ManualResponses();
    private final FakeNode node = new FakeNode().on(LEASES, LEASE_OPENED).serving(JOBS + "/", this::respond);
    private final RaftClient client = FakeNode.connect(node.url());
    private final Lease lease = client.sharedLease(DAY).opened().join();

    @AfterEach
    void close() {
        node.close();
        client.close();
    }

    private Response respond(Received request) {
        return switch (request.method()) {
            case "FIND" -> searches.apply(request);
            case "GET" -> polls.apply(request);
            default -> found();
        };
    }

    private Place take(Response... responses) {
        node.on(JOBS, responses);
        return client.takePlace("jobs", "host 7", lease, DAY);
    }

    /** Returns a place whose search has begun. */
    private Place lose() throws InterruptedException {
        Place place = take(broken(), RESTORED);
        searches.awaitRequest();
        assertThat(place.first()).failsWithin(WAIT);
        return place;
    }

    @Test
    void the_search_asks_a_quorum_for_the_lease_and_the_text_of_the_place() throws InterruptedException {
        lose();

        assertThat(QueueQuery.decode(node.frames().getLast().bytes()))
                .isEqualTo(new QueueQuery(Question.OWN_TOKENS, "jobs", 0, Long.parseLong(lease.id(), 16), "host 7"));
        assertThat(node.received(PATH).getLast().pathAndQuery()).doesNotContain("consistency");
    }

    @Test
    void the_search_removes_the_places_of_all_pages() throws InterruptedException {
        Place place = lose();

        searches.respond(found(41, 43), found(57), found());
        place.close();

        assertThat(removedKeys(node)).containsExactly(key("jobs", 41), key("jobs", 43), key("jobs", 57));
        assertThat(requests(node))
                .endsWith("FIND jobs/0", "DELETE jobs/41", "FIND jobs/43", "DELETE jobs/57", "FIND jobs/57");
    }

    @Test
    void the_search_spares_the_holder_and_the_waiters_of_other_threads() throws InterruptedException {
        take(first(39)).first().join();
        take(behind(40)).taken().join();
        Place place = lose();

        searches.respond(found(39, 40), found(41), found());
        place.close();

        assertThat(removedKeys(node)).containsExactly(key("jobs", 41));
    }

    @Test
    void the_search_spares_a_place_that_has_moved_into_its_queue() throws InterruptedException {
        node.on(PATH + "/parent", first(40)).on("/api/v1/txn", new Response(200, "{\"results\":[],\"index\":50}"));
        Place permit = client.takePlace("parent", "host 7", lease, DAY);
        permit.first().join();
        permit.moveTo("parent/held-by", "host 7").join();
        node.on(PATH + "/parent/held-by", broken(), RESTORED, found(40, 41), found());

        Place reader = client.takePlace("parent/held-by", "host 7", lease, DAY);
        assertThat(reader.first()).failsWithin(WAIT);
        reader.close();

        assertThat(removedKeys(node)).containsExactly(key("parent/held-by", 41));
    }

    @Test
    void the_search_spares_a_place_whose_result_is_still_in_flight() throws InterruptedException {
        Place lost = lose();
        ManualResponses joins = new ManualResponses();
        node.serving(JOBS, joins);
        Place other = client.takePlace("jobs", "host 7", lease, DAY);
        joins.awaitRequest();

        searches.respond(found(41, 42), found());
        // Gives the client the time of some round trips to act too early.
        for (int i = 0; i < 3; i++) {
            client.lease(DAY).opened().join();
        }
        joins.respond(behind(42));
        lost.close();

        assertThat(other.taken()).succeedsWithin(WAIT).isEqualTo(42L);
        assertThat(removedKeys(node)).containsExactly(key("jobs", 41));
    }

    @Test
    void the_search_does_not_wait_for_a_place_of_another_queue() throws InterruptedException {
        take(first(40)).first().join();
        lose();
        ManualResponses joins = new ManualResponses();
        node.serving(PATH + "/reports", joins);
        client.takePlace("reports", "host 7", lease, DAY);
        joins.awaitRequest();

        searches.respond(found(40));

        assertThat(searches.awaitRequest().pathAndQuery()).startsWith(JOBS + "/40?");
    }

    @Test
    void a_lost_place_does_not_fail_the_waiters_while_it_can_be_found() throws InterruptedException {
        Place waiter = take(behind(42));
        polls.awaitRequest();
        lose();
        searches.respond(RESTORED);
        searches.awaitRequest();

        polls.respond(behind(42), first(42));

        assertThat(waiter.first()).succeedsWithin(WAIT);
    }

    /** The waiter would keep the lease alive, and with it the place for which it waits. */
    @Test
    void a_refused_search_fails_the_waiters_of_that_lease_and_queue() throws InterruptedException {
        Place waiter = take(behind(42));
        polls.awaitRequest();
        lose();
        searches.respond(REFUSED);
        searches.awaitRequest();

        polls.respond(behind(42));

        assertThat(waiter.first())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withMessageContaining("lease of this place is lost");
        await().atMost(WAIT).until(() -> removedKeys(node).equals(List.of(key("jobs", 42))));
    }

    @Test
    void a_refused_search_spares_the_waiters_of_other_leases_and_queues() throws InterruptedException {
        lose();
        searches.respond(REFUSED);
        searches.awaitRequest();
        node.on(JOBS, behind(42)).on(PATH + "/reports", behind(43), behind(43), first(43));
        polls.respond(behind(42), first(42));

        assertThat(client.takePlace("jobs", "host 7", client.sharedLease(DAY), DAY)
                        .first())
                .succeedsWithin(WAIT);
        assertThat(client.takePlace("reports", "host 7", lease, DAY).first()).succeedsWithin(WAIT);
    }

    @Test
    void a_search_that_succeeds_after_a_refusal_fails_no_later_waiter() throws InterruptedException {
        Place lost = lose();
        searches.respond(REFUSED, found(41), found());
        lost.close();
        polls.respond(behind(42), first(42));

        assertThat(take(behind(42)).first()).succeedsWithin(WAIT);
        assertThat(removedKeys(node)).containsExactly(key("jobs", 41));
    }

    @Test
    void the_search_ends_when_the_cluster_has_no_such_lease() throws InterruptedException {
        Place place = lose();

        searches.respond(problem(410, "cluster-replaced", "not-applied", false));

        assertThat(place.closeAsync()).succeedsWithin(WAIT);
        assertThat(removedKeys(node)).isEmpty();
    }
}
