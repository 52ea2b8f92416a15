package io.raftlite.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Bootstrap;
import io.raftlite.Message;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Which of three empty founders start a cluster. The test runs their tasks itself, on a clock of its own. */
class DriverFoundersTest {
    private record Task(long dueNanos, long number, Runnable work) {}

    private final Queue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::dueNanos).thenComparingLong(Task::number));
    private final Map<String, ReplicaDriver> running = new TreeMap<>();
    private long nowNanos;
    private long scheduled;

    private void schedule(Runnable work, long delay, TimeUnit unit) {
        tasks.add(new Task(nowNanos + unit.toNanos(delay), scheduled++, work));
    }

    private void deliver(Message message) {
        ReplicaDriver peer = running.get(message.envelope().to().value());
        if (peer != null) {
            peer.receive(message);
        }
    }

    private ReplicaDriver.Builder founder(String id) {
        return ReplicaDriver.builder(id, List.of("A", "B", "C"), new ScheduledLoopTest.Sum())
                .inMemory(new Random(id.hashCode())::nextLong)
                .clock(() -> nowNanos)
                .transport(this::deliver, (peer, snapshot) -> InputStream.nullInputStream());
    }

    private boolean hasLeaderAfterAMinute() {
        long endNanos = nowNanos + TimeUnit.MINUTES.toNanos(1);
        while (nowNanos < endNanos) {
            Task next = tasks.remove();
            nowNanos = next.dueNanos;
            next.work.run();
        }
        return running.values().stream().anyMatch(member -> member.status().isLeader());
    }

    @Test
    void by_default_two_founders_wait_for_the_third() throws IOException {
        for (String id : List.of("A", "B")) {
            running.put(id, founder(id).start(this::schedule));
        }
        assertThat(hasLeaderAfterAMinute()).isFalse();

        running.put("C", founder("C").start(this::schedule));

        assertThat(hasLeaderAfterAMinute()).isTrue();
    }

    @Test
    void two_founders_elect_a_leader_if_a_majority_suffices() throws IOException {
        for (String id : List.of("A", "B")) {
            running.put(id, founder(id).bootstrap(Bootstrap.MAJORITY).start(this::schedule));
        }

        assertThat(hasLeaderAfterAMinute()).isTrue();
    }
}
