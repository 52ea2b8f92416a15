package io.raftlite.http;

import static io.raftlite.http.Messages.append;
import static io.raftlite.http.Messages.heartbeat;
import static io.raftlite.http.codec.Samples.command;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.http.codec.MalformedException;
import io.raftlite.http.link.Failure;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The links between two nodes with groups, in simulated time. */
class LinkTest {
    private static final Duration ELECTION = Duration.ofSeconds(1);

    private final FakeNetwork network = new FakeNetwork();
    private final TestLinks here = new TestLinks(new Links("here", ELECTION, Security.NONE, real -> network));
    private final TestLinks there = new TestLinks(new Links("there", ELECTION, Security.NONE, real -> network));
    private final TestNode a = new TestNode("A", here, "g");
    private final TestNode b = new TestNode("B", there, "g");
    private FakeNetwork.Pipe control;
    private FakeNetwork.Pipe bulk;

    @BeforeEach
    void connect() throws Exception {
        network.other = there.links;
        a.join(b);
        b.join(a);
        b.core = Messages::yes;
        a.send(heartbeat(a, b, 1));
        a.send(append(a, b, 2));
        network.advance(Duration.ZERO);
        assertThat(a.drain()).hasSize(2);
        b.drain();
        control = network.pipes.get(0);
        bulk = network.pipes.get(1);
    }

    @AfterEach
    void stop() {
        here.close();
        there.close();
    }

    @Test
    void a_sender_writes_itself_as_long_as_the_other_node_reads() throws Exception {
        for (int i = 1; i <= 1_000; i++) {
            int before = bulk.writes;
            a.send(append(a, b, i, command(i, new byte[128])));
            assertThat(bulk.writes).isEqualTo(before + 1);
            network.advance(Duration.ZERO);
        }

        assertThat(network.handOffs).isZero();
        assertThat(a.received).hasSize(1_000);
    }

    @Test
    void a_sender_leaves_a_write_to_another_thread_when_a_window_is_unread() {
        int before = bulk.writes;

        for (int i = 1; i <= 100; i++) {
            a.send(append(a, b, i, command(i, new byte[1 << 10])));
        }

        assertThat((bulk.writes - before) << 10).isLessThan(FakeNetwork.WINDOW_BYTES);
        assertThat(network.handOffs).isOne();
    }

    @Test
    void a_round_has_one_write() throws Exception {
        int before = bulk.writes;

        here.links.batch(() -> LongStream.range(0, 100).forEach(i -> a.send(append(a, b, i))));
        network.advance(Duration.ZERO);

        assertThat(bulk.writes).isEqualTo(before + 1);
        assertThat(b.received).hasSize(100);
    }

    @Test
    void a_message_from_a_peer_ends_the_backoff_however_long_the_peer_was_down() throws Exception {
        network.isDown = true;
        bulk.close(Failure.CLOSED);
        for (int i = 0; i < 10; i++) {
            network.advance(Duration.ofSeconds(1));
            a.send(append(a, b, 3));
        }
        network.advance(Duration.ofMillis(100));
        network.isDown = false;
        a.send(append(a, b, 4));

        a.send(heartbeat(a, b, 5));
        network.advance(Duration.ZERO);
        a.send(append(a, b, 6));
        network.advance(Duration.ZERO);

        assertThat(b.received).containsExactly(heartbeat(a, b, 5), append(a, b, 6));
    }

    @Test
    void an_idle_link_stays_open() throws Exception {
        network.advance(Duration.ofMinutes(5));

        assertThat(network.pipes).noneMatch(pipe -> pipe.isClosed);
        assertThat(List.of(a.silent, b.silent, a.disconnected, b.disconnected)).allMatch(Collection::isEmpty);
    }

    @Test
    void each_silence_of_an_election_timeout_is_reported_once_and_ends_nothing() throws Exception {
        for (int i = 1; i <= 2; i++) {
            control.isCut = true;
            network.advance(ELECTION.multipliedBy(2));
            control.isCut = false;
            network.advance(ELECTION);

            assertThat(a.silent).hasSize(i).containsOnly(b.id());
            assertThat(b.silent).hasSize(i).containsOnly(a.id());
        }

        assertThat(control.isClosed).isFalse();
        assertThat(List.of(a.disconnected, b.disconnected)).allMatch(Collection::isEmpty);
    }

    @Test
    void a_long_silence_ends_the_link_on_both_sides_but_is_no_disconnect() throws Exception {
        control.isCut = true;

        network.advance(Duration.ofMinutes(1));

        assertThat(control.isClosed).isTrue();
        assertThat(a.peer().reachable()).isFalse();
        assertThat(List.of(a.disconnected, b.disconnected)).allMatch(Collection::isEmpty);
        b.send(Messages.yes(heartbeat(a, b, 1)).orElseThrow());
        a.send(heartbeat(a, b, 3));
        network.advance(ELECTION);
        assertThat(a.received).extracting(message -> message.envelope().nonce()).containsExactly(3L);
    }

    @Test
    void bytes_that_this_node_has_not_read_yet_are_no_silence() throws Exception {
        control.isCallerLate = true;
        control.isReceiverLate = true;

        network.advance(Duration.ofMinutes(1));

        assertThat(control.isClosed).isFalse();
        assertThat(List.of(a.silent, b.silent)).allMatch(Collection::isEmpty);
    }

    @Test
    void a_pause_of_this_node_is_no_silence_of_the_other() throws Exception {
        control.isCut = true;
        network.pause(Duration.ofMinutes(1));

        network.advance(ELECTION.dividedBy(2));

        assertThat(List.of(a.silent, b.silent)).allMatch(Collection::isEmpty);
    }

    @Test
    void the_next_frame_after_a_change_of_the_members_is_judged_again() throws Exception {
        b.transport().members(Map.of(a.id(), new Peering(a.url(), a.incarnation + 1)));
        a.send(append(a, b, 3));
        network.advance(Duration.ZERO);
        assertThat(b.received).isEmpty();

        a.transport().members(Map.of(b.id(), Peering.at(b.url())));
        a.send(append(a, b, 4));
        network.advance(Duration.ZERO);
        assertThat(a.peer().lastRefusal()).contains("wiped");
    }

    @Test
    void a_call_gets_its_result_although_the_called_member_was_removed_meanwhile() throws Exception {
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        b.serve((from, call, memory) -> result, new ByteBudget(1 << 20));
        CompletableFuture<ByteBuffer> call = calls().call(b.id(), ByteBuffer.allocate(1));
        network.advance(Duration.ZERO);

        a.transport().members(Map.of());
        network.advance(ELECTION.multipliedBy(3));
        result.complete(ByteBuffer.allocate(200_000));
        network.advance(ELECTION.multipliedBy(2));

        assertThat(call).isCompletedWithValue(ByteBuffer.allocate(200_000));
        assertThat(bulk.isClosed).isTrue();
    }

    @Test
    void a_call_that_has_failed_as_unsent_is_never_sent() throws Exception {
        List<NodeId> callers = new ArrayList<>();
        b.serve(
                (from, call, memory) -> {
                    callers.add(from);
                    return new CompletableFuture<>();
                },
                new ByteBudget(1 << 20));
        bulk.close(Failure.CLOSED);
        network.advance(ELECTION);
        PeerCalls calls = calls();
        CompletableFuture<ByteBuffer> call = calls.call(b.id(), ByteBuffer.allocate(1));

        calls.close();
        network.advance(ELECTION);

        assertThat(call.handle((result, failure) -> ((CallException) failure).isSent()))
                .isCompletedWithValue(false);
        assertThat(callers).isEmpty();
    }

    @Test
    void the_memory_of_a_result_is_released_when_its_link_has_ended() throws Exception {
        ByteBudget results = new ByteBudget(1);
        CompletableFuture<ByteBuffer> result = new CompletableFuture<>();
        b.serve(
                (from, call, memory) -> {
                    memory.charge(1);
                    return result;
                },
                results);
        CompletableFuture<ByteBuffer> call = calls().call(b.id(), ByteBuffer.allocate(1));
        network.advance(Duration.ZERO);
        assertThat(results.isUsedUp()).isTrue();

        bulk.close(Failure.CLOSED);
        network.advance(Duration.ZERO);
        result.complete(ByteBuffer.allocate(1));

        assertThat(results.isUsedUp()).isFalse();
        assertThat(call.handle((bytes, failure) -> ((CallException) failure).isSent()))
                .isCompletedWithValue(true);
    }

    @Test
    void a_call_is_refused_once_its_sender_is_known_with_another_disk() throws Exception {
        b.serve((from, call, memory) -> CompletableFuture.completedFuture(call), new ByteBudget(1 << 20));
        assertThat(refusal()).isEmpty();

        b.transport().members(Map.of(a.id(), new Peering(a.url(), a.incarnation + 1)));

        assertThat(refusal()).contains("wiped");
    }

    @Test
    void a_call_is_refused_while_the_budget_for_calls_is_used_up() throws Exception {
        b.serve((from, call, memory) -> CompletableFuture.completedFuture(call), new ByteBudget(1 << 20));

        try (ByteBudget.Share others = there.links.budgets().calls().open()) {
            others.charge(Long.MAX_VALUE / 2);
            assertThat(refusal()).contains("try again later");
        }

        assertThat(refusal()).isEmpty();
    }

    /** Makes a call, and returns why it has certainly done nothing; empty if it has a result. */
    private String refusal() throws MalformedException {
        CompletableFuture<ByteBuffer> call = calls().call(b.id(), ByteBuffer.allocate(1));
        network.advance(Duration.ZERO);
        assertThat(call).isDone();
        if (call.handle((result, failure) -> failure).join() instanceof CallException failure) {
            assertThat(failure.isSent()).isFalse();
            return failure.getMessage();
        }
        return "";
    }

    private PeerCalls calls() {
        return a.transport().calls(Duration.ofSeconds(10), new ByteBudget(1 << 20), LeaderCallsTest.neverDeposed());
    }

    @Test
    void a_frame_that_takes_longer_than_the_idle_timeout_on_a_slow_link_arrives() throws Exception {
        bulk.isReceiverLate = true;
        a.send(append(a, b, 3, command(3, new byte[30_000])));

        for (int i = 0; i < 40; i++) {
            network.advance(Duration.ofMillis(300));
            bulk.forward();
        }

        assertThat(bulk.isClosed).isFalse();
        assertThat(b.received).hasSize(1);
    }
}
