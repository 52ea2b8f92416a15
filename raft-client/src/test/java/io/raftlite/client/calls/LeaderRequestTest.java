package io.raftlite.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.batch.Attempt;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.platform.commons.support.ReflectionSupport;

/** A request has no timer of its own, so every way in which it ends must complete its future. */
class LeaderRequestTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String KEYS = "/api/v1/kv";

    private final FakeNode node = new FakeNode().silentFor(KEYS);
    private final Handles handles = new Handles(DAY, node.url());
    private final LeaderCaller leader = handles.open();

    @AfterEach
    void close() {
        handles.close();
        node.close();
    }

    private static LeaderRequest request(LeaderCaller leader, Duration timeout) {
        return new LeaderRequest(
                leader, leader.order(), ClientRequest.get(ApiRoute.KEYS), Deadline.in(timeout), DAY, member -> {
                    throw new IllegalStateException("a bug");
                });
    }

    private static void assertFails(CompletableFuture<NodeResponse> result, String message) {
        assertThat(result).failsWithin(WAIT).withThrowableThat().withMessageContaining(message);
    }

    @Test
    void a_request_fails_if_its_handle_is_closed_before_an_attempt() {
        LeaderRequest request = request(leader, DAY);

        leader.close();

        assertFails(request.begin(), "closed");
    }

    @Test
    void a_request_fails_with_an_unexpected_failure_of_its_attempt() {
        LeaderRequest request = request(leader, DAY);
        CompletableFuture<NodeResponse> result = request.begin();

        request.take(null, new IllegalStateException("unexpected"));

        assertFails(result, "unexpected");
    }

    @Test
    void a_request_fails_with_a_bug_in_the_handling_of_a_response() {
        node.on(KEYS, FakeNode.problem(503, "no-leader", "not-applied", true));

        assertFails(request(leader, DAY).begin(), "a bug");
    }

    @Test
    void a_request_whose_time_is_over_fails_although_it_has_not_tried_all_nodes() {
        try (Handles two = new Handles(DAY, FakeNode.dead(), FakeNode.dead())) {
            assertFails(request(two.open(), Duration.ZERO).begin(), "no node could respond");
        }
    }

    @Test
    void a_request_is_sent_again_if_its_attempt_has_only_waited_behind_others() throws InterruptedException {
        LeaderRequest request = request(leader, DAY);
        var _ = request.begin();
        node.awaitSilenced();

        request.take(null, ReflectionSupport.newInstance(Attempt.Backlog.class));

        node.awaitSilenced();
        assertThat(node.received(KEYS)).hasSize(2);
    }

    @Test
    void a_request_fails_if_no_node_has_its_group() {
        String problem = FakeNode.problem(503, "no-leader", "not-applied", true).body();
        node.on(KEYS, new FakeNode.Response(503, problem.replace("{", "{\"presence\":\"absent\",")));

        assertFails(request(leader, DAY).begin(), "the cluster has no group");
    }

    /** Otherwise a transaction would not name the cluster of the versions that the program has read in a batch. */
    @Test
    void a_handle_learns_its_cluster_from_the_response_to_a_batch() {
        request(leader, DAY).onIncarnation("a b");

        assertThat(leader.incarnation().disks()).isEqualTo("a b");
    }

    /** A wiped node refuses reads in a batch like this, and only the other members can serve them. */
    @Test
    void a_node_that_does_not_lead_and_names_no_leader_is_asked_for_the_members() {
        node.on(KEYS, FakeNode.problem(503, "not-leader", "not-applied", true));
        CompletableFuture<URI> asked = new CompletableFuture<>();

        var _ = new LeaderRequest(
                        leader,
                        leader.order(),
                        ClientRequest.get(ApiRoute.KEYS),
                        Deadline.in(DAY),
                        DAY,
                        asked::complete)
                .begin();

        assertThat(asked).succeedsWithin(WAIT).isEqualTo(node.url());
    }
}
