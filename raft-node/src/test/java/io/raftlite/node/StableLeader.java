package io.raftlite.node;

import io.raftlite.Status;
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

    /**
     * Elects a node without waiting for its timeout. An election may fail, as before the cluster is founded. Each one gets twice as long as
     * the last, because a new election discards the responses to the last.
     */
    public static void elect(RaftNode node) {
        for (Duration wait = Duration.ofMillis(10); wait.compareTo(ELECTION_TIMEOUT) < 0; wait = wait.multipliedBy(2)) {
            call(node, StableLeader::campaignAnew);
            if (node.await(Status::isLeader, wait).join().isLeader()) {
                return;
            }
        }
        throw new AssertionError("not elected: " + node.served().obstacle() + "; " + node.status());
    }

    private static void campaignAnew(Replica replica) {
        if (replica.status().role() == Status.RoleName.CANDIDATE) {
            stepDown(replica);
        }
        replica.campaign();
    }

    private static void stepDown(Replica replica) {
        replica.holdBack(/* elections= */ true, /* reads= */ true);
        replica.holdBack(/* elections= */ false, /* reads= */ false);
    }

    /** Closes a cluster. Its leader is the last, and steps down first, or it would wait two election timeouts for a successor. */
    public static void close(Collection<RaftNode> nodes) {
        List<RaftNode> leaders = nodes.stream()
                .filter(node -> node.status().isLeader() && !node.stopped().isDone())
                // The only voter has no successor to wait for, and never steps down.
                .filter(node -> node.status().configuration().voters().size() > 1)
                .toList();
        nodes.stream().filter(node -> !leaders.contains(node)).forEach(RaftNode::close);
        for (RaftNode leader : leaders) {
            call(leader, StableLeader::stepDown);
            Status last =
                    leader.await(status -> !status.isLeader(), ELECTION_TIMEOUT).join();
            leader.close();
            if (last.isLeader()) {
                throw new AssertionError("did not step down: " + last);
            }
        }
    }

    private static void call(RaftNode node, Consumer<Replica> step) {
        ((RunningGroup) node.served()).engine().loop().call(step);
    }
}
