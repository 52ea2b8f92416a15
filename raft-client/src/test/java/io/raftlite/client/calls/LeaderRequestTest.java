package io.raftlite.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.batch.Attempt;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.KnownIncarnation;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.List;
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

    /** The backoff grows with that count. */
    @Test
    void a_request_counts_its_pauses() throws InterruptedException {
        LeaderRequest request = request(leader, DAY);
        var _ = request.begin();
        node.awaitSilenced();

        request.take(null, ReflectionSupport.newInstance(Attempt.Backlog.class));

        assertThat(request).extracting("pauses").isEqualTo(1);
    }

    /** The release of a lock is such a command. */
    @Test
    void a_last_command_is_sent_although_its_client_is_closed() {
        node.on("/submit", FakeNode.ok("OK", 7, 2));
        handles.close();
        ClientRequest last = ClientRequest.command("DEL a").keyed();

        assertThat(new LeaderRequest(leader, leader.order(), last, Deadline.in(DAY), DAY, _ -> {}).beginAfterClose())
                .succeedsWithin(WAIT);
    }

    @Test
    void a_canceled_request_makes_no_further_attempt() {
        LeaderRequest request = request(leader, DAY);
        request.begin().cancel(false);
        Object call = assertThat(request).extracting("lastCall").actual();

        var _ = request.begin();

        assertThat(request).extracting("lastCall").isSameAs(call);
    }

    @Test
    void a_canceled_request_cancels_the_call_of_its_last_attempt() {
        LeaderRequest request = request(leader, DAY);
        CompletableFuture<NodeResponse> result = request.begin();
        CompletableFuture<Void> call = new CompletableFuture<>();
        request.onCall(call);
        assertThat(call).isNotDone();

        result.cancel(false);

        assertThat(call).isCancelled();
    }

    @Test
    void a_call_that_begins_while_its_request_is_canceled_is_canceled_too() {
        LeaderRequest request = request(leader, DAY);
        request.begin().cancel(false);
        CompletableFuture<Void> call = new CompletableFuture<>();

        request.onCall(call);

        assertThat(call).isCancelled();
    }

    @Test
    void a_request_fails_if_no_node_has_its_group() {
        node.on(KEYS, withoutGroup("absent"));

        assertFails(request(leader, DAY).begin(), "the cluster has no group");
    }

    @Test
    void a_request_does_not_wait_for_a_dead_node_if_the_catalog_lacks_its_group() {
        node.on(KEYS, withoutGroup("unlisted"), withoutGroup("starting"));
        try (Handles two = new Handles(DAY, node.url(), FakeNode.dead())) {
            assertFails(request(two.open(), DAY).begin(), "the cluster has no group");
        }
    }

    /** The group may have been created after the first node had responded. */
    @Test
    void a_write_whose_response_is_lost_has_an_unknown_outcome_although_a_node_has_not_found_its_group() {
        node.on("/submit", withoutGroup("unlisted"));
        try (FakeNode other = new FakeNode().on("/submit", FakeNode.broken());
                Handles two = new Handles(DAY, node.url(), other.url())) {
            assertThat(two.open().send(ClientRequest.command("SET a=1")))
                    .failsWithin(WAIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(OutcomeUnknown.class);
        }
    }

    @Test
    void a_request_is_repeated_while_a_dead_node_may_have_its_group() {
        node.on(KEYS, withoutGroup("absent"), new FakeNode.Response(200, "{\"items\":[]}"));
        try (Handles two = new Handles(DAY, node.url(), FakeNode.dead())) {
            assertThat(two.open().send(ClientRequest.get(ApiRoute.KEYS))).succeedsWithin(WAIT);
        }
    }

    private static FakeNode.Response withoutGroup(String presence) {
        String problem = FakeNode.problem(503, "no-group", "not-applied", true).body();
        return new FakeNode.Response(503, problem.replace("{", "{\"presence\":\"" + presence + "\","));
    }

    @Test
    void a_request_that_reaches_no_member_learns_the_nodes_of_other_groups() {
        try (Handles dead = new Handles(DAY, FakeNode.dead())) {
            Endpoints endpoints = dead.group().order().endpoints();
            endpoints.remember(List.of(node.url()));

            assertFails(request(dead.open(), Duration.ZERO).begin(), "no node could respond");

            assertThat(endpoints.all()).contains(node.url());
        }
    }

    /** It may have left the group, and wait for a leader longer than an attempt lasts. */
    @Test
    void the_last_node_of_a_group_is_asked_for_the_members_if_it_does_not_respond() {
        URI member = URI.create(node.url() + "/groups/g");
        node.on(member.getPath() + KEYS, FakeNode.broken());
        try (Handles group = new Handles(DAY, member)) {
            assertThat(askedForMembers(group.open())).succeedsWithin(WAIT).isEqualTo(member);
        }
    }

    @Test
    void the_session_of_a_request_learns_its_cluster_from_the_response_to_a_batch() {
        KnownIncarnation ofSession = new KnownIncarnation();
        ClientRequest bound = ClientRequest.get(ApiRoute.KEYS).of(ofSession);

        new LeaderRequest(leader, leader.order(), bound, Deadline.in(DAY), DAY, _ -> {}).onIncarnation("a b");

        assertThat(ofSession.disks()).isEqualTo("a b");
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

        assertThat(askedForMembers(leader)).succeedsWithin(WAIT).isEqualTo(node.url());
    }

    /** Sends a request, and returns the first node that it asks for the members. */
    private static CompletableFuture<URI> askedForMembers(LeaderCaller leader) {
        CompletableFuture<URI> asked = new CompletableFuture<>();
        ClientRequest read = ClientRequest.get(ApiRoute.KEYS);
        var _ = new LeaderRequest(leader, leader.order(), read, Deadline.in(DAY), DAY, asked::complete).begin();
        return asked;
    }
}
