package io.raftlite.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.calls.NodeOrder.Purpose;
import io.raftlite.client.http.Connections;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.HttpCaller;
import io.raftlite.client.http.NodeHealth;
import java.net.ConnectException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NodeOrderTest {
    private final List<URI> nodes = Stream.generate(FakeNode::dead).limit(4).toList();
    private final Endpoints endpoints = new Endpoints(nodes);

    /** With this attempt timeout, a port that owes a response is silent at once. */
    private final Connections connections = new Connections(
            Duration.ofMinutes(1),
            Optional.of(Duration.ZERO),
            endpoints,
            FakeNode.noSecurity(),
            false,
            FakeNode.PATIENT);

    private final HttpCaller caller = new HttpCaller(connections, endpoints, endpoints::all);
    private final NodeOrder order = new NodeOrder(endpoints, caller);

    @AfterEach
    void close() {
        connections.close();
    }

    private NodeHealth health(int node) {
        return connections.routes().health(nodes.get(node));
    }

    @ParameterizedTest
    @EnumSource(Purpose.class)
    void nodes_that_have_failed_or_refused_come_after_the_others(Purpose purpose) {
        health(0).onFailure(new ConnectException());
        order.onFailed(purpose, nodes.get(1));

        assertThat(order.of(purpose).subList(2, 4)).containsExactlyInAnyOrder(nodes.get(0), nodes.get(1));
    }

    @Test
    void a_silent_node_comes_last_until_any_connection_has_a_response() {
        health(0).onSent();
        order.onFailed(Purpose.RENEWAL, nodes.get(1));
        assertThat(order.of(Purpose.RENEWAL)).endsWith(nodes.get(1), nodes.get(0));

        health(0).onResponse();

        assertThat(order.of(Purpose.LEADER)).startsWith(nodes.get(0));
    }

    @Test
    void silence_counts_for_all_groups_and_a_refusal_for_one() {
        List<URI> ofGroup =
                nodes.stream().map(node -> URI.create(node + "/groups/a")).toList();
        NodeOrder other = new NodeOrder(endpoints.ofGroup(ofGroup), caller);

        health(0).onSent();
        order.onFailed(Purpose.LEADER, nodes.get(1));

        assertThat(ofGroup)
                .filteredOn(node -> other.works(Purpose.LEADER, node))
                .isEqualTo(ofGroup.subList(1, 4));
    }

    @Test
    void a_node_that_serves_reads_is_still_avoided_after_it_has_refused_a_watch() {
        order.avoid(Purpose.WATCH, nodes.get(0));

        order.onServed(Purpose.STALE_READ, nodes.get(0));

        assertThat(order.of(Purpose.WATCH)).endsWith(nodes.get(0));
        assertThat(order.of(Purpose.LEADER)).startsWith(nodes.get(0));
    }

    @Test
    void stale_reads_stay_at_a_node_that_has_refused_a_write() {
        order.prefer(Purpose.STALE_READ, nodes.get(0));

        order.onFailed(Purpose.LEADER, nodes.get(0));

        assertThat(order.preferred(Purpose.STALE_READ)).contains(nodes.get(0));
        assertThat(order.of(Purpose.STALE_READ)).startsWith(nodes.get(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"STALE_READ", "RENEWAL", "LEADER"})
    void a_node_that_has_failed_any_call_is_avoided_by_all_that_need_a_leader(Purpose failed) {
        order.prefer(Purpose.LEADER, nodes.get(0));
        order.prefer(Purpose.RENEWAL, nodes.get(0));

        order.onFailed(failed, nodes.get(0));

        for (Purpose purpose : List.of(Purpose.LEADER, Purpose.RENEWAL, Purpose.WATCH)) {
            assertThat(order.preferred(purpose)).isEmpty();
            assertThat(order.of(purpose)).endsWith(nodes.get(0));
        }
    }

    @Test
    void only_the_given_endpoints_that_work_forward_requests() {
        endpoints.add(List.of(FakeNode.dead()));
        health(0).onSent();
        health(1).onFailure(new ConnectException());
        assertThat(order.forwarders()).isEqualTo(nodes.subList(2, 4));

        health(2).onSent();
        health(3).onSent();

        assertThat(order.forwarders()).startsWith(nodes.get(1)).hasSameElementsAs(nodes);
    }

    @Test
    void a_refused_connection_is_no_silence() {
        health(0).onSent();

        health(0).onFailure(new ConnectException());

        assertThat(order.isSilent(nodes.get(0))).isFalse();
    }

    @Test
    void renewals_stay_at_their_node_when_another_one_leads() {
        order.prefer(Purpose.RENEWAL, nodes.get(0));
        order.prefer(Purpose.LEADER, nodes.get(1));

        assertThat(order.preferred(Purpose.RENEWAL)).contains(nodes.get(0));
    }

    @Test
    void a_client_without_tls_does_not_prefer_an_address_with_it() {
        order.prefer(Purpose.LEADER, URI.create("https://localhost:1"));

        assertThat(order.leader()).isEmpty();
    }

    @Test
    void clients_spread_their_renewals_and_watches() {
        for (Purpose purpose : List.of(Purpose.RENEWAL, Purpose.WATCH)) {
            assertThat(Stream.generate(() -> new NodeOrder(endpoints, caller))
                            .limit(200)
                            .map(own -> own.of(purpose).get(0)))
                    .containsAll(nodes);
        }
    }
}
