package io.raftlite.http;

import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.Messages.preVoteRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Handshake;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A and B have lost their disks, and C has the old log. */
class OtherLogTest {
    private static final long OLD_DISK = 7;

    private TestNode a;
    private TestNode b;
    private TestNode c;

    private void start(String wire) {
        a = node("A", wire);
        b = node("B", wire);
        c = node("C", wire);
        a.join(b, c);
        b.join(a, c);
        c.join(a, b);
        b.core = Messages::yes;
        c.core = Messages::yes;
        c.transport().members(Map.of(a.id(), new Peering(a.url(), OLD_DISK), b.id(), Peering.at(b.url())));
        has(c, 11, 2);
    }

    private static TestNode node(String name, String wire) {
        TestNode node = wire.equals("link") ? TestNode.inGroup(name, NodeId.NONE) : new TestNode(name);
        node.wire = wire.equals("json") ? Wire.JSON : Wire.STREAM;
        return node;
    }

    private static void has(TestNode node, long logId, long index) {
        has(node, logId, index, 1);
    }

    private static void has(TestNode node, long logId, long index, long firstIndex) {
        node.transport().configuration(index, true);
        node.transport()
                .log(Values.of(
                        Status.class,
                        node.id(),
                        Status.RoleName.FOLLOWER,
                        1,
                        NodeId.NONE,
                        NodeId.NONE,
                        index,
                        index,
                        index,
                        index,
                        Configuration.EMPTY,
                        index,
                        EntryId.ZERO,
                        firstIndex,
                        NodeId.NONE,
                        false,
                        0,
                        List.of(),
                        false,
                        logId,
                        index));
    }

    private static String refusal(TestNode at, TestNode of) {
        return at.transport().status(of.id()).orElseThrow().lastRefusal();
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        c.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link", "json"})
    void the_leader_of_another_log_is_refused_and_both_nodes_say_what_to_do(String wire) {
        start(wire);
        has(a, 13, 20);

        a.send(heartbeat(a, c, 1));

        Await.until("A is refused", () -> !refusal(a, c).isEmpty());
        assertThat(refusal(a, c))
                .contains("have different logs", "raft-client recover")
                .endsWith("start them again")
                .isEqualTo(refusal(c, a));
        assertThat(c.received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link", "json"})
    void a_node_with_only_the_id_of_a_log_that_begins_late_hears_a_replaced_founder(String wire)
            throws InterruptedException {
        start(wire);
        has(c, 0, 10, 10);
        has(a, 11, 20, 10);

        a.send(heartbeat(a, c, 1));

        assertThat(Await.next(c.received)).isInstanceOf(Message.Heartbeat.class);
    }

    private static Message.Heartbeat heartbeatOfLog(TestNode from, TestNode to, long logId, long bindsReceiver) {
        Handshake own = new Handshake(from.identity().incarnation(), bindsReceiver, logId, 20);
        return new Message.Heartbeat(Messages.envelope(from, to, logId).with(own), 1, 0, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link", "json"})
    void each_request_arrives_with_the_log_id_that_it_was_made_with(String wire) throws InterruptedException {
        start(wire);

        for (long logId : List.of(13L, 15L, 0L)) {
            a.send(heartbeatOfLog(a, b, logId, 0));

            assertThat(Await.next(b.received).envelope().handshake())
                    .map(Handshake::logId)
                    .contains(logId);
        }
        assertThat(b.disconnected).isEmpty();
    }

    @Test
    void a_founder_that_has_dropped_its_log_can_call_the_leader() throws InterruptedException {
        start("link");
        Handshake founder = new Handshake(a.identity().incarnation(), 0, 13, 1);
        a.send(new Message.AppendRequest(Messages.envelope(a, b, 1).with(founder), 1, EntryId.ZERO, List.of(), 0, 0));
        Await.next(b.received);
        has(a, 15, 2);
        has(b, 15, 2);
        ByteBudget results = new ByteBudget(1 << 20);
        b.serve((from, call, memory) -> CompletableFuture.completedFuture(call), results);

        try (PeerCalls calls = a.transport().calls(Await.LIMIT, results, LeaderCallsTest.neverDeposed())) {
            assertThat(calls.call(b.id(), ByteBuffer.allocate(3)).join().remaining())
                    .isEqualTo(3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link", "json"})
    void a_member_of_another_log_that_knows_another_disk_is_reported(String wire) throws InterruptedException {
        start(wire);
        has(a, 13, 1);
        BlockingQueue<NodeId> callers = new LinkedBlockingQueue<>();
        a.transport().onCalledWiped((member, address) -> callers.add(member));
        c.transport().addresses(c.url(), Map.of());

        c.send(heartbeatOfLog(c, a, 11, OLD_DISK));

        assertThat(Await.next(callers)).isEqualTo(c.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link"})
    void a_sender_that_shows_no_log_is_heard_once_it_shows_the_same(String wire) throws InterruptedException {
        start(wire);
        b.send(preVoteRequest(b, c, 1));
        assertThat(Await.next(c.received)).isInstanceOf(Message.PreVoteRequest.class);
        b.send(heartbeat(b, c, 2));
        Await.next(b.disconnected);
        assertThat(c.received).isEmpty();

        has(b, 11, 20);
        b.send(heartbeat(b, c, 4));

        assertThat(Await.next(c.received)).isInstanceOf(Message.Heartbeat.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link"})
    void an_empty_node_asks_the_other_members_before_it_grants_a_pre_vote(String wire) throws InterruptedException {
        start(wire);
        has(a, 0, 0);

        b.send(new Message.PreVoteRequest(Messages.envelope(b, a, 1), 1, EntryId.ZERO));
        b.send(heartbeat(b, a, 2));

        assertThat(Await.next(a.received)).isInstanceOf(Message.Heartbeat.class);
        Await.until("A is refused", () -> !refusal(a, c).isEmpty());
        assertThat(a.received).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stream", "link", "json"})
    void an_empty_node_gets_pre_votes_only_once_the_member_with_data_is_gone(String wire) throws InterruptedException {
        start(wire);
        has(a, 0, 0);

        // The response of B comes before anything is known of C.
        a.send(preVoteRequest(a, b, 1));
        Await.next(b.received);
        Await.until(
                "B has responded",
                () -> a.transport().status(b.id()).orElseThrow().reachable());
        a.send(preVoteRequest(a, c, 2));
        Await.until("A is refused", () -> !refusal(a, c).isEmpty());
        a.send(heartbeat(a, b, 3));
        assertThat(Await.next(a.received)).isInstanceOf(Message.HeartbeatResponse.class);

        c.stopServer();
        Await.until("C is unreachable", () -> {
            a.send(preVoteRequest(a, c, 4));
            return !a.transport().status(c.id()).orElseThrow().reachable();
        });
        a.send(preVoteRequest(a, b, 5));

        assertThat(Await.next(a.received).envelope().nonce()).isEqualTo(5);
    }

    /** Only the protocol can tell whether B has been elected without the bar. */
    @ParameterizedTest
    @ValueSource(strings = {"json", "stream", "link"})
    void a_barred_member_of_the_same_log_is_refused_only_when_the_bar_is_committed(String wire) throws Exception {
        start(wire);
        has(b, 11, 2);
        c.transport().members(Map.of(b.id(), new Peering(b.url(), Member.NO_DISK)));
        c.transport().configuration(9, false);

        b.send(heartbeat(b, c, 1));
        assertThat(Await.next(b.received)).isInstanceOf(Message.HeartbeatResponse.class);

        has(c, 11, 9);
        Await.until("B is refused", () -> {
            b.send(heartbeat(b, c, 2));
            return refusal(b, c).contains("forgot entries");
        });
        assertThat(c.received).extracting(message -> message.envelope().nonce()).containsExactly(1L);
    }
}
