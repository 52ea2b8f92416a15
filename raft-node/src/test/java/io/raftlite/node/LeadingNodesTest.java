package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.node.EmbeddedCluster.Numbers;
import io.raftlite.replica.Consistency;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tasks of applications at the leader, on real nodes. */
@SuppressWarnings("FutureReturnValueIgnored")
class LeadingNodesTest {
    private static final int LEADERSHIPS = 4;

    private record Begun(String node, Leadership leadership) {}

    @Test
    @Tag("long")
    void no_fenced_command_of_a_node_that_was_cut_off_is_applied_behind_the_first_one_of_the_next_leader()
            throws Exception {
        BlockingQueue<Begun> begun = new LinkedBlockingQueue<>();
        BlockingQueue<Leadership> interrupted = new LinkedBlockingQueue<>();
        List<Leadership> all = new CopyOnWriteArrayList<>();
        AtomicBoolean isOver = new AtomicBoolean();
        try (EmbeddedCluster cluster = new EmbeddedCluster()) {
            for (Map.Entry<String, RaftNode> node : cluster.nodes().entrySet()) {
                node.getValue().whileLeading(leadership -> {
                    all.add(leadership);
                    begun.add(new Begun(node.getKey(), leadership));
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException ended) {
                        interrupted.add(leadership);
                    }
                });
            }
            // Every former leader continues its commands, as if it had not noticed the end of its leadership.
            Thread stubborn = new Thread(() -> {
                while (!isOver.get()) {
                    all.forEach(leadership -> leadership.submit(Numbers.bytes(leadership.token())));
                    sleepOneMillisecond();
                }
            });
            stubborn.start();

            Begun leader = working(begun);
            for (int i = 1; i < LEADERSHIPS; i++) {
                cluster.cutOff(leader.node);
                Begun next = working(begun);
                assertThat(next.leadership.token()).isGreaterThan(leader.leadership.token());
                Leadership ended = interrupted.poll(60, TimeUnit.SECONDS);
                while (ended != leader.leadership) {
                    assertThat(ended).isNotNull();
                    ended = interrupted.poll(60, TimeUnit.SECONDS);
                }
                cluster.heal();
                leader = next;
            }
            isOver.set(true);
            stubborn.join();

            cluster.nodes()
                    .get(leader.node)
                    .read(Numbers.bytes(0), Consistency.LINEARIZABLE, 0)
                    .get(60, TimeUnit.SECONDS);
            List<Long> applied = cluster.applied(leader.node);
            assertThat(applied).isSorted();
            assertThat(applied.stream().distinct()).hasSizeGreaterThanOrEqualTo(LEADERSHIPS);
        }
    }

    /** Returns the first leadership in which a command is applied; on a busy machine one may end before. */
    private static Begun working(BlockingQueue<Begun> begun) throws InterruptedException {
        while (true) {
            Begun next = begun.poll(60, TimeUnit.SECONDS);
            assertThat(next).isNotNull();
            try {
                next.leadership.submit(Numbers.bytes(next.leadership.token())).get();
                return next;
            } catch (ExecutionException over) {
                assertThat(over).hasCauseInstanceOf(RaftException.class);
            }
        }
    }

    private static void sleepOneMillisecond() {
        try {
            Thread.sleep(1);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    @Tag("long")
    void no_connection_between_nodes_ends_because_a_caller_is_interrupted() throws Exception {
        BlockingQueue<Begun> begun = new LinkedBlockingQueue<>();
        try (EmbeddedCluster cluster = EmbeddedCluster.withStableLeader()) {
            cluster.nodes().forEach((id, node) -> node.whileLeading(now -> begun.add(new Begun(id, now))));
            Begun leader = working(begun);
            Leadership leadership = leader.leadership;
            long index = leadership
                    .submit(Numbers.bytes(0))
                    .get(60, TimeUnit.SECONDS)
                    .index();
            for (RaftNode node : cluster.nodes().values()) {
                node.read(Numbers.bytes(0), Consistency.STALE, index).get(60, TimeUnit.SECONDS);
            }
            long before = cluster.connectionsOf(leader.node);
            assertThat(before).isPositive();

            List<Thread> callers = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                Thread caller = new Thread(() -> {
                    for (int j = 0; j < 500; j++) {
                        Thread.currentThread().interrupt();
                        leadership.submit(Numbers.bytes(j)).exceptionally(refused -> null);
                    }
                });
                callers.add(caller);
                caller.start();
            }
            for (Thread caller : callers) {
                caller.join();
            }

            leadership.submit(Numbers.bytes(0)).get(60, TimeUnit.SECONDS);
            assertThat(cluster.connectionsOf(leader.node)).isEqualTo(before);
        }
    }

    @Test
    @Tag("jvm")
    void a_closed_node_leaves_no_thread() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        List<Thread> before = List.copyOf(Thread.getAllStackTraces().keySet());
        try (EmbeddedCluster cluster = new EmbeddedCluster()) {
            for (RaftNode node : cluster.nodes().values()) {
                node.onChange(status -> {
                    if (status.leader().equals(NodeId.NONE)) {
                        events.add("no leader");
                    }
                });
                node.whileLeading(leadership -> {
                    events.add("leads");
                    new CountDownLatch(1).await();
                });
            }
            while (!"leads".equals(events.poll(60, TimeUnit.SECONDS))) {
                Thread.onSpinWait();
            }
        }

        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().matches("(raft-|XNIO).*")) {
                // An executor has terminated a little before its last thread.
                thread.join(60_000);
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }
}
