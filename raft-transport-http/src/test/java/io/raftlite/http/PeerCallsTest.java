package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PeerCallsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    final ByteBudget results = new ByteBudget(1 << 20);
    private final CompletableFuture<Boolean> isLeaderOver = new CompletableFuture<>();
    TestNode caller;
    TestNode called;
    PeerCalls calls;

    @BeforeEach
    void start() {
        caller = new TestNode("A");
        called = new TestNode("B");
        caller.join(called);
        called.join(caller);
        calls = caller.transport().calls(TIMEOUT, results, new LeaderCalls(leader -> isLeaderOver, Duration.ZERO));
    }

    @AfterEach
    void stop() {
        calls.close();
        caller.close();
        called.close();
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
    }

    private CallException failure(CompletableFuture<ByteBuffer> result) {
        try {
            throw new AssertionError("answered " + result.join());
        } catch (CompletionException failure) {
            return (CallException) failure.getCause();
        }
    }

    @Test
    void a_call_returns_the_result_of_the_callee_and_names_the_caller() {
        called.serve(
                (from, call, memory) -> CompletableFuture.completedFuture(bytes(from + " says " + text(call))),
                results);

        assertThat(text(calls.call(called.id(), bytes("hello")).join())).isEqualTo(caller.id() + " says hello");
    }

    @Test
    void a_result_of_several_writes_arrives_whole() {
        String large = "0123456789".repeat(30_000);
        called.serve((from, call, memory) -> CompletableFuture.completedFuture(bytes(large)), results);

        assertThat(text(calls.call(called.id(), bytes("hello")).join())).isEqualTo(large);
    }

    @Test
    void a_call_is_refused_before_it_is_taken_if_its_bytes_make_no_sense() {
        called.serve(
                (from, call, memory) -> {
                    throw new IllegalArgumentException("it has no frame");
                },
                results);

        CallException failure = failure(calls.call(called.id(), bytes("hello")));

        assertThat(failure).hasMessageContaining("it has no frame");
        assertThat(failure.isSent()).isFalse();
    }

    @Test
    void a_call_to_another_node_than_was_meant_has_certainly_done_nothing() {
        called.serve((from, call, memory) -> new CompletableFuture<>(), results);
        called.cluster = "another";
        called.join(caller);
        called.serve((from, call, memory) -> new CompletableFuture<>(), results);

        CallException failure = failure(calls.call(called.id(), bytes("hello")));

        assertThat(failure).hasMessageContaining("cluster");
        assertThat(failure.isSent()).isFalse();
    }

    @Test
    void a_peer_that_is_not_there_has_not_taken_the_call() {
        called.stopServer();

        CallException failure = failure(calls.call(called.id(), bytes("hello")));

        assertThat(failure.isSent()).isFalse();
    }

    @Test
    void a_call_to_a_former_leader_that_hangs_is_canceled_with_an_unknown_outcome() throws Exception {
        CountDownLatch taken = new CountDownLatch(1);
        called.serve(
                (from, call, memory) -> {
                    taken.countDown();
                    return new CompletableFuture<>();
                },
                results);
        CompletableFuture<ByteBuffer> result = calls.call(called.id(), bytes("hello"));
        assertThat(taken.await(60, TimeUnit.SECONDS)).isTrue();

        isLeaderOver.complete(true);

        assertThat(failure(result).isSent()).isTrue();
    }

    @Test
    void a_call_that_is_canceled_while_it_waits_for_a_slot_has_certainly_done_nothing() {
        // A call on a link needs no slot, and is sent as soon as the link is open.
        caller.wire = Wire.JSON;
        caller.join(called);
        called.serve((from, call, memory) -> new CompletableFuture<>(), results);
        // One group alone cannot take all slots.
        for (int i = 0; i < CallLimiter.MAX_PER_NODE; i++) {
            PeerCalls group = caller.transport().calls(TIMEOUT, results, LeaderCallsTest.neverDeposed());
            var _ = group.call(called.id(), bytes("slow"));
        }
        PeerCalls others =
                caller.transport().calls(TIMEOUT, results, new LeaderCalls(leader -> isLeaderOver, Duration.ZERO));
        CompletableFuture<ByteBuffer> waiting = others.call(called.id(), bytes("hello"));

        others.close();

        assertThat(waiting).isDone();
        assertThat(failure(waiting).isSent()).isFalse();
    }

    @Test
    void a_call_without_a_response_ends_at_its_timeout() {
        called.serve((from, call, memory) -> new CompletableFuture<>(), results);
        try (PeerCalls brief = caller.transport()
                .calls(Duration.ofMillis(400), results, new LeaderCalls(leader -> isLeaderOver, Duration.ZERO))) {
            assertThat(brief.call(called.id(), bytes("hello")))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(CallException.class);
        }
    }

    @Test
    void a_member_that_is_not_known_is_not_called() {
        assertThatThrownBy(() -> calls.call(NodeId.of("C"), bytes("hello")).join())
                .hasCauseInstanceOf(CallException.class)
                .hasMessageContaining("C");
    }

    @Test
    void a_result_beyond_the_memory_budget_is_lost() {
        called.serve(
                (from, call, memory) -> CompletableFuture.completedFuture(ByteBuffer.allocate(3 << 20)),
                new ByteBudget(1 << 30));

        CallException failure = failure(calls.call(called.id(), bytes("hello")));

        assertThat(failure).hasMessageContaining("no memory");
        assertThat(failure.isSent()).isTrue();
    }

    @Test
    void a_call_that_is_too_large_is_refused() {
        called.serve((from, call, memory) -> new CompletableFuture<>(), results);

        CallException failure = failure(calls.call(called.id(), ByteBuffer.allocate(CallHandler.MAX_BODY_BYTES + 1)));

        assertThat(failure).hasMessageContaining("larger than " + CallHandler.MAX_BODY_BYTES);
        assertThat(failure.isSent()).isFalse();
    }
}
