package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.recipes.Lock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The shared leases of the handles of one group. */
class LeaseOwnerTest {
    private static final String LEASES = "/groups/jobs/api/v1/leases";
    private static final Duration TTL = Duration.ofHours(1);

    private final FakeNode node = new FakeNode().on(LEASES, new Response(200, "{\"lease\":\"x\",\"index\":4}"));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.closeNow();
        node.close();
    }

    private static Lease open(RaftClient handle) {
        return handle.sharedLease(TTL).opened().join();
    }

    @Test
    void a_lease_without_a_holder_passes_to_the_next_handle() {
        node.on("/groups/jobs/api/v1/locks", new Response(200, "{\"held\":true,\"token\":41}"));

        for (int i = 0; i < 5; i++) {
            try (RaftClient handle = client.group("jobs")) {
                Lock.acquire(handle, "a", TTL, TTL).close();
            }
        }

        assertThat(node.received(LEASES)).hasSize(1);
    }

    @Test
    void a_closed_handle_loses_only_the_lease_that_it_holds() {
        RaftClient first = client.group("jobs");
        Lease ofFirst = open(first);
        Lease ofSecond = open(client.group("jobs"));
        CompletableFuture<Void> lost = new CompletableFuture<>();
        ofFirst.onLost(() -> lost.complete(null));

        first.close();

        assertThat(lost).succeedsWithin(Duration.ofMinutes(1));
        assertThat(ofSecond.isAlive()).isTrue();
        assertThat(open(client.group("jobs")).id()).isNotIn(ofFirst.id(), ofSecond.id());
    }

    @Test
    void a_handle_does_not_end_a_lease_that_it_has_passed_on() {
        RaftClient first = client.group("jobs");
        Lease earlier = open(first);
        earlier.close();
        Lease passed = open(client.group("jobs"));

        first.end(Duration.ZERO);

        assertThat(passed.id()).isEqualTo(earlier.id());
        assertThat(passed.isAlive()).isTrue();
        assertThat(node.received(LEASES)).extracting(FakeNode.Received::method).containsExactly("POST");
    }

    @Test
    void a_lease_stays_with_its_handle_while_a_release_is_in_flight() throws InterruptedException {
        node.on("/groups/jobs/api/v1/locks/a", new Response(200, "{\"held\":true,\"token\":41}"))
                .silentFor("/groups/jobs/api/v1/locks/a/41");
        RaftClient first = client.group("jobs");
        Lease lease = open(first);
        Place place = first.takePlace("a", "", lease, TTL);
        place.first().join();
        lease.close();
        var _ = place.closeAsync();
        node.awaitSilenced();

        assertThat(open(client.group("jobs")).id()).isNotEqualTo(lease.id());
    }

    @Test
    void a_lease_that_is_revoked_while_its_handle_closes_does_not_pass_to_the_next() {
        RaftClient first = client.group("jobs");
        Lease revoked = open(first);
        // This is the first step of the close of a handle.
        first.cluster.leader().close();

        revoked.close();

        assertThat(open(client.group("jobs")).id()).isNotEqualTo(revoked.id());
    }

    /** The next handle would hold its locks under a lease that the exit is about to revoke. */
    @Test
    void a_lease_that_becomes_free_during_the_exit_of_its_handle_does_not_pass_to_the_next() {
        RaftClient first = client.group("jobs");
        Lease ending = open(first);
        CompletableFuture<String> next = new CompletableFuture<>();
        ending.onLost(() -> {
            ending.close();
            next.complete(client.group("jobs").sharedLease(TTL).id());
        });

        first.end(Duration.ZERO);

        assertThat(next).succeedsWithin(Duration.ofMinutes(1)).isNotEqualTo(ending.id());
    }

    @Test
    void a_client_opens_no_lease_once_the_exit_has_begun() {
        client.end(Duration.ZERO);

        assertThatThrownBy(() -> client.lease(TTL)).hasMessageContaining("closed");
    }

    @Test
    void a_handle_works_after_the_one_that_it_came_from_is_closed() {
        RaftClient first = client.group("jobs");
        open(first).close();
        RaftClient second = first.group("jobs");

        first.close();

        assertThat(open(second).isAlive()).isTrue();
    }

    @Test
    void the_client_ends_the_leases_of_its_groups_at_exit_also_those_without_a_holder() {
        Lease held = open(client.group("jobs"));
        Lease released = open(client.group("jobs"));
        released.close();

        client.end(Duration.ZERO);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(node.received(LEASES + "/"))
                        .extracting(FakeNode.Received::pathAndQuery)
                        .anyMatch(path -> path.contains(held.id()))
                        .anyMatch(path -> path.contains(released.id())));
    }
}
