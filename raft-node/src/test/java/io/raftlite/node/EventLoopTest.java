package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.node.engine.EventLoop;
import io.raftlite.node.engine.GroupScheduler;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.replica.MemoryStorage;
import io.raftlite.replica.Replica;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EventLoopTest {
    private static final NodeId SELF = NodeId.of("A");

    private final LinkedBlockingQueue<Throwable> ended = new LinkedBlockingQueue<>();
    private final GroupScheduler rounds = new GroupScheduler(() -> 0, Runnable::run, () -> {});
    private final EventLoop loop = new EventLoop(rounds, message -> true, status -> {}, late -> {}, this::report);
    private final List<String> events = new ArrayList<>();

    private boolean isOutOfMemory;

    private void report(Throwable cause) {
        ended.add(cause);
        if (isOutOfMemory) {
            throw new OutOfMemoryError("as the test wants it");
        }
    }

    private void start() {
        RaftConfig config = RaftConfig.builder(SELF, "c1")
                .incarnation(1)
                .seed(1)
                .heartbeat(Duration.ofMillis(10))
                .electionTimeout(Duration.ofMillis(50))
                .build();
        loop.start(new Replica(
                config,
                RecoveredState.fresh(Configuration.ofVoters(List.of(SELF, NodeId.of("B")))),
                message -> {},
                () -> 0,
                new MemoryStorage(),
                fetch -> {},
                new KeyValueMachine(),
                new Replica.Workers(loop, task -> {}, Runnable::run)));
    }

    private void request(String name) {
        loop.request(
                replica -> events.add(name),
                refused -> events.add(name + " " + refused.getClass().getSimpleName()));
    }

    @Test
    void input_waits_for_the_start() {
        request("early");
        rounds.round();
        assertThat(events).isEmpty();

        start();
        rounds.round();

        assertThat(events).containsExactly("early");
    }

    @Test
    void a_step_that_breaks_refuses_the_requests_that_it_has_not_made_and_all_later_ones() {
        IllegalStateException failure = new IllegalStateException("as the test wants it");
        start();
        request("first");
        loop.request(
                replica -> {
                    request("during");
                    throw failure;
                },
                refused -> events.add("refused although it was made"));
        request("last");

        rounds.round();
        loop.execute(() -> events.add("fact"));
        request("later");
        rounds.round();

        assertThat(ended).containsExactly(failure);
        assertThat(events).containsExactly("first", "last NodeStopped", "during NodeStopped", "later NodeStopped");
    }

    @Test
    void requests_are_refused_even_if_the_end_cannot_be_reported() {
        start();
        isOutOfMemory = true;
        loop.execute(() -> {
            throw new IllegalStateException("as the test wants it");
        });
        request("open");

        assertThatThrownBy(rounds::round).isInstanceOf(OutOfMemoryError.class);

        assertThat(events).containsExactly("open NodeStopped");
    }

    @Test
    void many_requests_take_several_rounds_and_keep_their_order_and_too_many_are_refused() {
        List<String> names =
                IntStream.range(0, 16_384).mapToObj(String::valueOf).toList();
        start();
        names.forEach(this::request);
        request("excess");
        assertThat(events).containsExactly("excess Overloaded");
        events.clear();

        rounds.round();
        assertThat(events).hasSize(1_024);
        for (int round = 1; round < 16; round++) {
            rounds.round();
        }

        assertThat(events).isEqualTo(names);
    }
}
