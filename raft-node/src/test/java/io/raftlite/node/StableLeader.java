package io.raftlite.node;

import static org.awaitility.Awaitility.await;

import io.raftlite.node.group.RunningGroup;
import io.raftlite.replica.Replica;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Gives a test's cluster a leader that lasts. A leader steps down if its JVM stalls for an election timeout, and the nodes then
 * refuse requests until the next election.
 */
public final class StableLeader {
    /** Every node of the cluster needs this setting. */
    public static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

    /** The same, as the value of a flag. */
    public static final String ELECTION_TIMEOUT_FLAG = ELECTION_TIMEOUT.toSeconds() + "s";

    private StableLeader() {}

    /** Elects a node without waiting for its timeout. It cannot campaign before its cluster is founded. */
    public static void elect(RaftNode node) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    call(node, Replica::campaign);
                    return node.status().isLeader();
                });
    }

    /** Closes a cluster. Its leader is the last, and steps down first, or it would wait two election timeouts for a successor. */
    public static void close(Collection<RaftNode> nodes) {
        List<RaftNode> leaders = nodes.stream()
                .filter(node -> node.status().isLeader() && !node.stopped().isDone())
                .toList();
        nodes.stream().filter(node -> !leaders.contains(node)).forEach(RaftNode::close);
        for (RaftNode leader : leaders) {
            call(leader, replica -> replica.holdBack(/* elections= */ true, /* reads= */ true));
            leader.await(status -> !status.isLeader(), Duration.ofMinutes(1)).join();
            leader.close();
        }
    }

    private static void call(RaftNode node, Consumer<Replica> step) {
        ((RunningGroup) node.served()).engine().loop().call(step);
    }
}
