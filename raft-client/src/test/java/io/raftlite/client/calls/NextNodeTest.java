package io.raftlite.client.calls;

import static io.raftlite.client.FakeNode.ledBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.ApiRoute;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where a {@link LeaderRequest} goes after a node has redirected or refused it. */
class NextNodeTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String KEYS = "/api/v1/kv";
    private static final Response SERVED = new Response(200, "{\"items\":[]}");
    private static final Response NOT_LEADER = FakeNode.problem(307, "not-leader", "not-applied", true);

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode().on(KEYS, SERVED);
    private final Handles handles = new Handles(FakeNode.LONG, first.url(), second.url());

    @AfterEach
    void close() {
        handles.close();
        first.close();
        second.close();
    }

    private CompletableFuture<NodeResponse> send(Duration timeout) {
        return handles.open().send(ClientRequest.get(ApiRoute.KEYS), Deadline.in(timeout));
    }

    /** Sends a request whose time is over, so that only a redirect gives it another attempt. */
    private CompletableFuture<NodeResponse> sendLate() {
        return send(Duration.ZERO);
    }

    private static void assertServedBy(FakeNode node, CompletableFuture<NodeResponse> result) {
        assertThat(result.thenApply(NodeResponse::from)).succeedsWithin(WAIT).isEqualTo(node.url());
    }

    private static void assertGivesUp(CompletableFuture<NodeResponse> result) {
        assertThat(result).failsWithin(WAIT).withThrowableThat().withMessageContaining("does not lead");
    }

    @Test
    void the_location_header_names_the_leader_if_the_body_does_not() {
        first.on(KEYS, NOT_LEADER.with("Location", second.url() + KEYS));

        assertServedBy(second, sendLate());
    }

    @Test
    void nodes_that_name_each_other_as_the_leader_get_three_attempts_in_a_row() {
        first.on(KEYS, ledBy(second));
        second.on(KEYS, ledBy(first));

        assertGivesUp(sendLate());

        assertThat(first.received(KEYS)).hasSize(2);
        assertThat(second.received(KEYS)).hasSize(1);
    }

    @Test
    void a_node_that_names_itself_as_the_leader_is_not_followed() {
        first.on(KEYS, ledBy(first));

        assertGivesUp(sendLate());

        assertThat(first.received(KEYS)).hasSize(1);
    }

    @Test
    void a_request_whose_time_is_over_goes_to_no_node_that_nobody_has_named() {
        first.on(KEYS, NOT_LEADER);

        assertGivesUp(sendLate());

        assertThat(second.received(KEYS)).isEmpty();
    }

    @Test
    void a_request_leaves_a_node_that_knows_no_leader() {
        first.on(KEYS, FakeNode.problem(503, "no-leader", "not-applied", true), SERVED);

        assertServedBy(second, send(FakeNode.LONG));
    }

    @Test
    void a_request_leaves_a_proxy_that_cannot_reach_its_node() {
        first.on(KEYS, new Response(502, "<html>"), SERVED);

        assertServedBy(second, send(FakeNode.LONG));
    }

    @Test
    void a_request_stays_at_a_leader_that_is_busy() {
        first.on(KEYS, FakeNode.problem(503, "overloaded", "not-applied", true), SERVED);
        handles.group().order().prefer(NodeOrder.Purpose.LEADER, first.url());

        assertServedBy(first, send(FakeNode.LONG));
    }
}
