package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.InvalidCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A candidate campaigns until it is closed, and each campaign ends its lease. */
class CampaignsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String LEASES = "/api/v1/leases";
    private static final String LOCKS = "/api/v1/locks/";
    private static final Response HELD = new Response(200, "{\"held\":true,\"token\":41}");

    private final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
    private final FakeNode node = new FakeNode()
            .on(LEASES, new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(LOCKS, HELD);
    private final RaftClient client = FakeNode.settings(node.url())
            .onCall((took, outcome) -> outcomes.add(outcome))
            .build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private LeaderElection candidate(String name, LeaderElection.Task task) {
        return new LeaderElection(client, name, "host 7", task, DAY);
    }

    private void awaitEndOfLease() {
        await().atMost(WAIT).until(() -> !node.received(LEASES + "/").isEmpty());
    }

    @Test
    void a_leader_whose_task_has_returned_waits_as_a_candidate_and_a_closed_one_does_not() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        LeaderElection closed = candidate("closed", token -> {
            begun.complete(null);
            new CompletableFuture<Void>().get();
        });
        begun.get();
        closed.close();
        node.on(LOCKS, HELD, new Response(-1, ""));

        try (LeaderElection open = candidate("open", token -> {})) {
            // A second campaign of the closed candidate would begin before this one.
            node.awaitSilenced();

            assertThat(node.received(LOCKS + "open")).hasSizeGreaterThan(1);
            assertThat(open.isLeading()).isFalse();
            assertThat(node.received(LOCKS + "closed")).hasSize(1);
        }
    }

    @Test
    void a_candidate_that_is_closed_while_it_waits_ends_its_lease() throws Exception {
        node.silentFor(LOCKS);
        LeaderElection election = candidate("jobs", token -> {});
        node.awaitSilenced();

        election.close();

        awaitEndOfLease();
    }

    @Test
    void a_task_that_closes_its_own_election_keeps_the_lease_until_it_returns() {
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Boolean> leadsAfterTheClose = new CompletableFuture<>();
        own.complete(candidate("jobs", token -> {
            own.get().close();
            leadsAfterTheClose.complete(own.get().isLeading() && !Thread.interrupted());
        }));

        assertThat(leadsAfterTheClose).succeedsWithin(WAIT).isEqualTo(true);
        awaitEndOfLease();
    }

    @Test
    void a_closed_election_keeps_its_lease_until_a_slow_task_has_ended() {
        CompletableFuture<Long> leads = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        LeaderElection election = candidate("jobs", token -> {
            leads.complete(token);
            done.join();
        });
        leads.join();

        election.close(Duration.ofMillis(1));

        assertThat(election.isLeading()).isTrue();
        assertThat(node.received(LEASES + "/")).isEmpty();
        done.complete(null);
        awaitEndOfLease();
    }

    @Test
    void a_closed_election_keeps_its_lease_until_a_slow_stop_callback_has_returned() {
        CompletableFuture<Long> leads = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        LeaderElection election = LeaderElection.withCallbacks(client, "jobs", "me", leads::complete, done::join, DAY);
        leads.join();

        election.close(Duration.ofMillis(1));

        assertThat(node.received(LEASES + "/")).isEmpty();
        done.complete(null);
        awaitEndOfLease();
    }

    /** The exit waits ten seconds for the task. The task's own close was earlier, so no timeout of that may end the lease either. */
    @Test
    @Tag("long")
    void a_task_that_closes_its_election_and_outlasts_the_exit_keeps_its_lease() {
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        own.complete(candidate("jobs", token -> {
            own.get().close();
            closed.complete(null);
            done.join();
        }));
        closed.join();

        Handles.exit(client, DAY);

        assertThat(node.received(LEASES + "/")).isEmpty();
        done.complete(null);
        awaitEndOfLease();
    }

    @Test
    void a_campaign_that_the_cluster_refuses_ends_its_lease() {
        node.on(LOCKS, FakeNode.problem(403, "forbidden", "not-applied", false));

        try (LeaderElection election = candidate("jobs", token -> {})) {
            awaitEndOfLease();

            assertThat(election.isLeading()).isFalse();
        }
    }

    @Test
    void a_campaign_that_the_client_refuses_ends_its_lease() {
        assertThatThrownBy(() -> candidate("", token -> {})).isInstanceOf(InvalidCommand.class);

        awaitEndOfLease();
    }

    @Test
    void a_candidate_outlasts_a_time_in_which_its_client_has_too_many_waiters() throws Exception {
        CompletableFuture<Void> isFull = new CompletableFuture<>();
        BlockingQueue<Long> terms = new LinkedBlockingQueue<>();
        LeaderElection.Task task = token -> {
            terms.add(token);
            isFull.get();
        };
        try (FakeNode silent = new FakeNode().silentFor(LEASES);
                RaftClient stalled =
                        FakeNode.settings(silent.url()).timeout(DAY).build();
                LeaderElection election = candidate("jobs", task)) {
            terms.take();
            // The places of a lease that is not open send no requests.
            Lease opening = stalled.lease(DAY);
            List<Place> waiters = Stream.generate(() -> client.takePlace("other", "", opening, DAY))
                    .limit(1_000)
                    .toList();
            isFull.complete(null);
            assertThat(outcomes.poll(1, TimeUnit.MINUTES)).isEqualTo("overloaded");
            assertThat(election.isLeading()).isFalse();

            waiters.forEach(Place::close);

            assertThat(terms.poll(1, TimeUnit.MINUTES)).isNotNull();
        }
    }
}
