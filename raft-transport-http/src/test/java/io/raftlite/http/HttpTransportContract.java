package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.Messages.offer;
import static io.raftlite.http.Messages.preVoteRequest;
import static io.raftlite.http.Messages.readIndex;
import static io.raftlite.http.Messages.timeoutNow;
import static io.raftlite.http.Messages.voteRequest;
import static io.raftlite.http.codec.Samples.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tests for all ways of sending requests. */
abstract class HttpTransportContract {
    final Wire wire;
    TestNode a;
    TestNode b;

    HttpTransportContract(Wire wire) {
        this.wire = wire;
    }

    @BeforeEach
    void start() {
        a = node("A");
        b = node("B");
        a.join(b);
        b.join(a);
    }

    /** Returns a node that sends in the way that is tested. */
    TestNode node(String name) {
        TestNode node = new TestNode(name);
        node.wire = wire;
        return node;
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    @Test
    void each_request_and_its_response_are_delivered_unchanged() throws InterruptedException {
        b.core = Messages::yes;
        Entry noOp = Entry.of(new EntryId(7, 3), 11, Entry.Type.NO_OP, ByteBuffer.allocate(0));
        List<Message> requests = List.of(
                heartbeat(a, b, 1),
                voteRequest(a, b, 2),
                preVoteRequest(a, b, 3),
                offer(a, b, 6),
                readIndex(a, b, 7),
                append(a, b, 4),
                append(a, b, 5, noOp, command(8, "SET x=100"), command(9, new byte[] {-1, 0, 1})));

        for (Message request : requests) {
            a.send(request);

            assertThat(Await.next(b.received)).isEqualTo(request);
            assertThat(Optional.of(Await.next(a.received))).isEqualTo(Messages.yes(request));
        }
    }

    @Test
    void timeout_now_is_delivered_and_has_no_response() throws InterruptedException {
        a.send(timeoutNow(a, b, 1));

        assertThat(Await.next(b.received)).isEqualTo(timeoutNow(a, b, 1));
        Await.until("B is known to have taken it", () -> a.peer().reachable());
        assertThat(a.received).isEmpty();
    }

    @Test
    void heartbeats_and_votes_overtake_read_indexes_that_wait_for_a_quorum() throws InterruptedException {
        b.core = message -> message instanceof Message.ReadIndexRequest ? Optional.empty() : Messages.yes(message);
        for (int i = 1; i <= 50; i++) {
            a.send(readIndex(a, b, i));
        }

        a.send(heartbeat(a, b, 100));
        assertThat(Await.next(a.received)).isInstanceOf(Message.HeartbeatResponse.class);
        a.send(voteRequest(a, b, 101));
        assertThat(Await.next(a.received)).isInstanceOf(Message.VoteResponse.class);
        a.send(timeoutNow(a, b, 102));
        a.send(offer(a, b, 103));
        assertThat(Await.next(a.received)).isInstanceOf(Message.InstallSnapshotResponse.class);
    }

    @Test
    void ids_names_and_clusters_may_hold_any_character() throws InterruptedException {
        TestNode c = node("Zürich 100%");
        c.cluster = "größte, 東京";
        a.cluster = c.cluster;
        try (c) {
            c.join(Map.of(NodeId.of("naïve id %41"), a.url()));
            a.join(c);
            a.send(heartbeat(a, c, 1));

            assertThat(Await.next(c.received).envelope().cluster()).isEqualTo(c.cluster);
        }
    }

    @Test
    @Tag("long")
    void thousands_of_concurrent_appends_arrive_in_the_order_in_which_they_were_sent() throws InterruptedException {
        int count = 2_000;
        Semaphore window = new Semaphore(64);
        b.core = Messages::yes;
        a.core = response -> {
            window.release();
            return Optional.empty();
        };

        for (int i = 1; i <= count; i++) {
            assertThat(window.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
            // All appends begin at the same index, so that the JSON sender merges none.
            a.send(append(a, b, i, command(1, "command " + i)));
        }
        Await.until("all appends have arrived", () -> b.received.size() == count);

        List<Long> nonces =
                b.drain().stream().map(message -> message.envelope().nonce()).toList();
        assertThat(nonces).isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
    }

    @Test
    void heartbeats_and_votes_overtake_appends_that_wait_for_a_slow_disk() throws InterruptedException {
        // No append gets a response, as if the disk of B hung.
        b.core = message -> message instanceof Message.AppendRequest ? Optional.empty() : Messages.yes(message);
        byte[] large = new byte[64 << 10];
        for (int i = 1; i <= 64; i++) {
            a.send(append(a, b, i, command(1, large)));
        }

        a.send(heartbeat(a, b, 100));
        assertThat(Await.next(a.received)).isInstanceOf(Message.HeartbeatResponse.class);
        a.send(voteRequest(a, b, 101));
        assertThat(Await.next(a.received)).isInstanceOf(Message.VoteResponse.class);

        Await.until("all appends have arrived", () -> b.received.size() >= (wire == Wire.JSON ? 3 : 66));
    }

    @Test
    void a_crash_of_the_receiver_is_reported_at_once_and_only_once() throws InterruptedException {
        b.core = Messages::yes;
        a.send(heartbeat(a, b, 1));
        Await.next(a.received);
        // Appends have their own connection. If its handshake were read after the crash, the peer would seem to be
        // back.
        a.send(append(a, b, 1, command(1, "x")));
        Await.next(a.received);
        assertThat(a.peer().reachable()).isTrue();

        b.stopServer();
        a.send(heartbeat(a, b, 2));

        assertThat(Await.next(a.disconnected)).isEqualTo(b.id());
        assertThat(a.peer().reachable()).isFalse();
        for (int i = 3; i < 10; i++) {
            a.send(heartbeat(a, b, i));
        }
        assertThat(a.disconnected).isEmpty();
    }

    @Test
    void a_crash_of_the_sender_is_reported_at_once() throws InterruptedException {
        b.core = Messages::yes;
        a.send(heartbeat(a, b, 1));
        Await.next(a.received);

        a.transport().close();

        assertThat(Await.next(b.disconnected)).isEqualTo(a.id());
    }

    @Test
    void the_end_of_a_connection_with_only_appends_is_no_disconnect() throws InterruptedException {
        b.core = Messages::yes;
        a.send(append(a, b, 1));
        Await.next(a.received);
        b.drain();
        a.transport().close();
        TestNode c = node("C");
        try (c) {
            c.join(b);
            b.join(c);
            c.send(heartbeat(c, b, 1));
            Await.next(b.received);

            assertThat(b.disconnected).isEmpty();
        }
    }

    @Test
    void a_heartbeat_that_waits_for_the_backoff_is_sent_without_another_message() throws InterruptedException {
        b.core = Messages::yes;
        // Only the loss of a peer that was heard is reported.
        b.send(preVoteRequest(b, a, 1));
        Await.next(a.received);
        b.stopServer();
        a.send(heartbeat(a, b, 2));
        // An attempt that failed after the next heartbeat was sent would drop that one too.
        Await.next(a.disconnected);
        b.restartServer();

        a.send(heartbeat(a, b, 3));

        assertThat(Await.next(a.received).envelope().nonce()).isEqualTo(3);
    }

    @Test
    void a_restart_of_the_peer_loses_only_the_request_in_flight() throws Exception {
        b.core = Messages::yes;
        for (int i = 1; i <= 40; i++) {
            a.send(append(a, b, i));
        }
        Await.until("all are answered", () -> a.received.size() == 40);
        a.drain();
        b.stopServer();
        b.restartServer();

        a.send(append(a, b, 100));
        // That append may have gone to a connection of the old process.
        Await.until("it has a response, or is lost", () -> !a.received.isEmpty() || !a.disconnected.isEmpty());
        a.send(append(a, b, 101));

        assertThat(Await.next(a.received, response -> response.envelope().nonce() != 100))
                .isEqualTo(Messages.yes(append(a, b, 101)).orElseThrow());
    }

    @Test
    void a_host_name_is_reached_by_whichever_address_family_listens() throws InterruptedException {
        b.core = Messages::yes;
        a.join(Map.of(b.id(), URI.create(b.url().toString().replace("127.0.0.1", "localhost"))));

        a.send(heartbeat(a, b, 1));

        assertThat(Await.next(b.received)).isEqualTo(heartbeat(a, b, 1));
    }

    @Test
    void peers_send_their_names_in_requests_and_in_responses() throws InterruptedException {
        b.core = Messages::yes;
        assertThat(a.peer()).isEqualTo(new PeerStatus(b.id(), b.url(), "", false, "", false, ""));

        a.send(heartbeat(a, b, 1));
        Await.next(a.received);

        assertThat(a.peer()).isEqualTo(new PeerStatus(b.id(), b.url(), "B", true, "", false, ""));
        assertThat(b.peer()).isEqualTo(new PeerStatus(a.id(), a.url(), "A", true, "", false, ""));
    }

    @Test
    void a_second_node_of_one_name_is_refused_though_it_only_responds() throws InterruptedException {
        TestNode other = node("B");
        try (other) {
            other.join(a);
            a.join(b, other);
            b.core = Messages::yes;
            other.core = Messages::yes;
            a.send(heartbeat(a, b, 1));
            Await.next(a.received);

            a.send(heartbeat(a, other, 2));

            Await.until("it is refused", () -> !status(a, other).lastRefusal().isEmpty());
            assertThat(status(a, other).lastRefusal())
                    .isEqualTo("two nodes are named \"B\": \"" + b.id() + "\" and \"" + other.id()
                            + "\": start one of them with another --id, and with the --data that it had");
            assertThat(status(a, b).lastRefusal()).isEmpty();
            assertThat(a.received).isEmpty();
        }
    }

    @Test
    void a_node_that_responds_with_the_name_of_this_one_is_refused() {
        TestNode namesake = node("A");
        try (namesake) {
            namesake.join(b);
            namesake.core = Messages::yes;
            a.join(namesake);

            a.send(heartbeat(a, namesake, 1));

            Await.until("it is refused", () -> !a.peer().lastRefusal().isEmpty());
            assertThat(a.peer().lastRefusal())
                    .startsWith("two nodes are named \"A\"")
                    .endsWith("the --data that it had");
            assertThat(a.received).isEmpty();
        }
    }

    private static PeerStatus status(TestNode node, TestNode peer) {
        return node.transport().peers().stream()
                .filter(status -> status.id().equals(peer.id()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void a_refusal_is_shown_until_the_peer_accepts() throws InterruptedException {
        b.core = Messages::yes;
        a.cluster = "c2";
        a.join(b);
        a.send(heartbeat(a, b, 1));
        Await.until("a refusal has come", () -> !a.peer().lastRefusal().isEmpty());

        assertThat(a.peer().lastRefusal())
                .isEqualTo(
                        "the message is of cluster \"c2\", this node is of cluster \"c1\": start all nodes of one"
                                + " cluster with the same --cluster name, the same --first-index and --restore, if any, and the same"
                                + " members in --peers, all as URLs or all as ID=URL; to add a node to a running cluster, start it with --join instead of --peers");
        assertThat(a.peer().reachable()).isTrue();
        assertThat(b.received).isEmpty();
    }

    @Test
    @Tag("jvm")
    void close_ends_every_thread_and_every_exchange() throws InterruptedException {
        for (int i = 1; i <= 20; i++) {
            a.send(append(a, b, i));
            a.send(heartbeat(a, b, 100 + i));
        }
        Await.until("B holds open exchanges", () -> b.received.size() >= 2);

        a.end();
        b.end();

        Await.until(
                "no thread of the transports is left",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("raft-http")
                                || thread.getName().startsWith("OkHttp http:")));
        a.send(heartbeat(a, b, 200));
        assertThat(a.received).isEmpty();
    }

    @Test
    void messages_for_non_members_are_dropped() {
        TestNode nonMember = node("S");
        try (nonMember) {
            a.send(heartbeat(a, nonMember, 1));
            a.send(append(a, nonMember, 2));
            a.send(Messages.yes(heartbeat(nonMember, a, 3)).orElseThrow());

            assertThat(a.transport().peers()).hasSize(1);
        }
    }
}
