package io.raftlite.client.calls;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a {@link LeaderRequest} reports about a write that may be repeated. The node is silent, and the test ends each attempt. */
class WriteOutcomeTest {
    private static final Duration TIMEOUT = Duration.ofDays(10);
    private static final Response UNKNOWN = problem(504, "outcome-unknown", "unknown", true);
    private static final Response NO_LEADER = problem(503, "no-leader", "not-applied", true);

    private final FakeNode node = new FakeNode().silentFor("/api/v1/leases");
    private final Handles handles = new Handles(TIMEOUT, node.url());
    private final LeaderCaller leader = handles.open();
    private final LeaderRequest write = new LeaderRequest(
            leader, leader.order(), ClientRequest.delete(ApiRoute.LEASE, "7"), Deadline.in(TIMEOUT), TIMEOUT, _ -> {});
    private final CompletableFuture<NodeResponse> result = write.begin();

    @AfterEach
    void close() {
        handles.close();
        node.close();
    }

    /** Ends the attempt in flight. The request has taken its next step when this returns. */
    private void respond(Response response) throws InterruptedException, ReflectiveOperationException {
        respondAfter(Duration.ZERO, response);
    }

    /** Like {@link #respond}, as if the attempt had taken so long. The deadline does not come closer. */
    private void respondAfter(Duration took, Response response)
            throws InterruptedException, ReflectiveOperationException {
        node.awaitSilenced();
        Field begun = LeaderRequest.class.getDeclaredField("begunNanos");
        begun.setAccessible(true);
        begun.setLong(write, System.nanoTime() - took.toNanos());
        write.take(new NodeResponse(node.url(), response.status(), "", response.body()), null);
    }

    private void assertFailed(Class<? extends RaftClientException> kind) {
        assertThat(result).isCompletedExceptionally();
        assertThat(result.exceptionNow()).isInstanceOf(kind);
    }

    @Test
    void a_refusal_of_a_later_attempt_leaves_the_outcome_unknown() throws Exception {
        respond(UNKNOWN);

        respond(problem(403, "forbidden", "not-applied", false));

        assertFailed(OutcomeUnknown.class);
    }

    @Test
    void a_rejection_by_the_state_machine_is_about_all_attempts() throws Exception {
        respond(UNKNOWN);

        respond(problem(409, "compare-failed", "applied", false));

        assertFailed(No.class);
    }

    @Test
    void a_write_that_was_sent_before_its_handle_closed_has_an_unknown_outcome() {
        leader.close();

        write.take(null, new HttpFailure(new IOException("canceled"), /* sent= */ true));

        assertFailed(OutcomeUnknown.class);
    }

    @Test
    void a_write_that_the_close_of_its_handle_kept_from_being_sent_is_no_failure_of_the_node() {
        leader.order().prefer(NodeOrder.Purpose.LEADER, node.url());
        leader.close();

        write.take(null, new HttpFailure(new IOException("canceled"), /* sent= */ false));

        assertFailed(Unavailable.class);
        assertThat(leader.order().leader()).contains(node.url());
    }

    /** The next attempt would time out while the node waits, and then nobody would know its outcome. */
    @Test
    void a_write_gives_up_if_its_time_barely_suffices_for_another_wait_for_a_leader() throws Exception {
        respondAfter(Duration.ofDays(9), NO_LEADER);

        assertFailed(Unavailable.class);
    }

    @Test
    void a_write_is_repeated_if_its_time_amply_suffices_for_another_wait_for_a_leader() throws Exception {
        respondAfter(Duration.ofDays(7), NO_LEADER);

        assertThat(result).isNotDone();
    }

    @Test
    void a_write_whose_outcome_is_unknown_already_uses_all_of_its_time() throws Exception {
        respond(UNKNOWN);

        respondAfter(Duration.ofDays(9), NO_LEADER);

        assertThat(result).isNotDone();
    }

    @Test
    void the_time_until_an_overloaded_node_refuses_is_no_wait_for_a_leader() throws Exception {
        respondAfter(Duration.ofDays(9), problem(503, "overloaded", "not-applied", true));

        assertThat(result).isNotDone();
    }
}
