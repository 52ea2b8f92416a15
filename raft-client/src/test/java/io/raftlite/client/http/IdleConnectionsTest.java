package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.calls.GroupCalls;
import io.raftlite.client.calls.NodeOrder.Purpose;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IdleConnectionsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Response DONE = new Response(200, "{}");
    private static final int IDLE = 3;

    private final FakeNode first = node();
    private final FakeNode second = node();
    private final Handles handles = new Handles(WAIT, first.url(), second.url());
    private final GroupCalls group = handles.group();

    private static FakeNode node() {
        return new FakeNode().on("/keep", DONE).serving("/close", request -> DONE);
    }

    @AfterEach
    void close() {
        handles.close();
        first.close();
        second.close();
    }

    /** Opens several connections with requests that are in flight together. */
    private void fillPool(FakeNode node) {
        CountDownLatch gate = new CountDownLatch(1);
        node.heldBy(gate);
        List<CompletableFuture<NodeResponse>> open = Stream.generate(
                        () -> group.caller().get(node.url(), "/keep", WAIT))
                .limit(IDLE)
                .toList();
        await().atMost(WAIT).until(() -> node.connections().size() == IDLE);
        gate.countDown();
        open.forEach(CompletableFuture::join);
    }

    private boolean reusesConnection(FakeNode node) {
        List<Integer> known = node.connections();
        assertThat(group.caller().get(node.url(), "/keep", WAIT).join().isSuccess())
                .isTrue();
        return known.contains(node.connections().get(known.size()));
    }

    /** With more members than endpoints, an endpoint may be a load balancer. */
    private void learnFurtherMember() {
        group.order().endpoints().add(List.of(FakeNode.dead()));
        var _ = group.order().of(Purpose.LEADER);
    }

    @Test
    void a_node_that_closes_a_connection_costs_only_its_own_idle_ones() {
        fillPool(first);
        fillPool(second);

        group.caller().get(first.url(), "/close", WAIT).join();

        assertThat(reusesConnection(first)).isFalse();
        assertThat(reusesConnection(second)).isTrue();
        assertThat(reusesConnection(first)).isTrue();
    }

    /** The nodes of a cluster usually differ only in their hosts. */
    @Test
    void another_host_with_the_same_port_keeps_its_idle_connections() {
        fillPool(first);

        group.caller()
                .connections()
                .dropIdleConnections(URI.create("http://other:" + first.url().getPort()));

        assertThat(reusesConnection(first)).isTrue();
    }

    @Test
    void a_hedge_takes_no_idle_connection_of_a_load_balancer() {
        learnFurtherMember();
        fillPool(first);
        group.order().prefer(Purpose.RENEWAL, first.url());

        group.order().onRenewalOverdue();

        assertThat(reusesConnection(first)).isFalse();
    }

    @Test
    void a_timeout_drops_the_idle_connections_of_a_load_balancer_but_not_those_of_a_node() {
        fillPool(first);
        NodeHealth port = group.caller().connections().routes().health(first.url());

        port.onFailure(new SocketTimeoutException());
        assertThat(reusesConnection(first)).isTrue();

        learnFurtherMember();
        port.onFailure(new SocketTimeoutException());
        assertThat(reusesConnection(first)).isFalse();
    }
}
