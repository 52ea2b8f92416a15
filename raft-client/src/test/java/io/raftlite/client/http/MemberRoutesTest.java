package io.raftlite.client.http;

import static io.raftlite.client.FakeNode.ledBy;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Received;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client has the address of a load balancer, and learns that of the leader. */
class MemberRoutesTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final FakeNode balancer = new FakeNode();
    private final FakeNode leader = new FakeNode().on("/submit", ok("direct", 1, 1));
    private final String forward = "/api/v1/forward/" + leader.url().getAuthority();

    @AfterEach
    void close() {
        balancer.close();
        leader.close();
    }

    private RaftClient.Builder client() {
        return FakeNode.settings(balancer.url()).sessions(false);
    }

    @Test
    void no_write_goes_to_an_address_that_fails_its_probe() {
        leader.on("/api/v1/cluster", FakeNode.broken());
        balancer.on("/submit", ledBy(leader), ok("forwarded", 1, 1));

        try (RaftClient client = client().build()) {
            assertThat(client.submit("SET x=1").join().result()).isEqualTo("forwarded");
        }

        assertThat(leader.received("/submit")).isEmpty();
    }

    @Test
    void a_client_with_only_its_endpoints_sends_nothing_to_the_leader_that_it_learns() {
        leader.on("/api/v1/cluster", new Response(200, "{}"));
        balancer.on("/submit", ledBy(leader), ok("forwarded", 1, 1));

        try (RaftClient client = client().onlyEndpoints(true).build()) {
            client.submit("SET x=1").join();
            client.submit("SET x=2").join();
        }

        assertThat(leader.received("/")).isEmpty();
        assertThat(balancer.received("/submit"))
                .extracting(Received::pathAndQuery)
                .containsExactly("/submit?forward=false", "/submit", "/submit");
    }

    @Test
    void a_list_of_the_members_does_not_send_the_next_write_back_to_a_redirect() {
        balancer.on("/submit", ledBy(leader), ok("forwarded", 1, 1))
                .status("B", "follower", 1, 1, List.of(leader.url(), balancer.url()));

        try (RaftClient client = client().onlyEndpoints(true).build()) {
            client.submit("SET x=1").join();
            Handles.groupOf(client).learn(balancer.url(), LIMIT).join();
            client.submit("SET x=2").join();
        }

        assertThat(balancer.received("/submit"))
                .extracting(Received::pathAndQuery)
                .containsExactly("/submit?forward=false", "/submit", "/submit");
    }

    @Test
    void a_write_that_a_proxy_may_have_passed_on_is_not_sent_to_the_member_again() {
        leader.on("/api/v1/cluster", FakeNode.broken());
        balancer.on("/submit", ledBy(leader), ok("again", 1, 1)).on(forward, new Response(502, "Bad Gateway"));

        try (RaftClient client = client().build()) {
            assertThatThrownBy(() -> client.submit("SET x=1").join())
                    .hasCauseInstanceOf(RaftClientException.OutcomeUnknown.class);
        }

        assertThat(balancer.received(forward)).hasSize(1);
    }

    @Test
    void a_load_balancer_that_has_chosen_a_node_of_release_1_2_is_asked_again() {
        leader.on("/api/v1/cluster", FakeNode.broken());
        balancer.on(
                forward,
                problem(404, "no-such-path", "not-applied", false),
                new Response(502, "Bad Gateway"),
                new Response(403, "{}"));
        Endpoints given = new Endpoints(List.of(balancer.url()));

        try (Connections connections =
                new Connections(LIMIT, Optional.empty(), given, FakeNode.noSecurity(), true, FakeNode.PATIENT)) {
            assertThat(new HttpCaller(connections, given, given::all)
                            .get(leader.url(), "/groups", LIMIT)
                            .join()
                            .status())
                    .isEqualTo(403);
        }
    }

    @Test
    void a_member_that_responds_again_is_used_when_no_node_can_forward_to_it() {
        CountDownLatch isBypassed = new CountDownLatch(1);
        leader.on("/api/v1/cluster", new Response(200, "{}").ofDisks(FakeNode.DISK))
                .heldBy(isBypassed)
                .timed("/submit");
        balancer.on("/submit", ledBy(leader)).serving(forward, request -> {
            isBypassed.countDown();
            return problem(503, "not-forwarded", "not-applied", true);
        });

        try (RaftClient client = client().build()) {
            assertThat(client.submit("SET x=1").join().result()).isEqualTo("direct");
        }
    }
}
