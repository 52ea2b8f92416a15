package io.raftlite.bootstrap;

import io.raftlite.Bootstrap;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.Evidence.Kind;
import io.raftlite.bootstrap.LocalState.Origin;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides whether a node may start a log. An empty directory proves nothing: a majority that has lost its disks looks like a new
 * cluster to itself, and only a node with data knows better.
 *
 * <pre>
 *   A, C   empty      were lost, and have started with their usual flags
 *   B      1 1 1      was recovered without them, so it has another cluster id, and never calls them
 * </pre>
 *
 * <p>The first row that holds decides. {@code lifecycle.md} has the rows as a table, which a test compares with this class.
 *
 * <p><b>Why {@link Bootstrap#ALL} is safe in a partition.</b> A majority of the founders has stored the first acknowledged command,
 * and refuses any other log. So a second log needs the vote of a founder that has lost its disk since. That voter waits for the
 * response of every founder, also if the candidate has first entries:
 *
 * <pre>
 *   A   y         has won the first election, and stopped before it sent its entry
 *   B   x 1 1     was elected by C, and is down
 *   C   empty     has lost its disk; its vote would let y grow beside x
 * </pre>
 *
 * <p>A founder that has the log then keeps the voter from bootstrapping, or marks its disk as wiped. Only responses show that a node is
 * empty, or has only first entries. Its requests never do, because a late request may be older than the disk that receives it.
 *
 * <p><b>A sole founder has nobody to ask.</b> It may have begun before the first call of a member, and then halts. But a log that is
 * meant to replace another one must survive an old node that boots once, so it halts only for a cluster that has a leader.
 *
 * @hidden
 */
public final class BootstrapRule {

    private final LocalState self;
    private final SortedMap<NodeId, Evidence> known;

    private BootstrapRule(LocalState self, Map<NodeId, Evidence> evidence) {
        this.self = self;
        this.known = new TreeMap<>(evidence);
        self.awaited().forEach(node -> known.putIfAbsent(node, Evidence.NO_RESPONSE));
    }

    /**
     * Returns what a node does now. Ask again whenever the state or the evidence has changed.
     *
     * @param evidence about the awaited nodes, and about any other that has called. An awaited node without evidence has not responded yet
     */
    public static Decision decide(LocalState self, Map<NodeId, Evidence> evidence) {
        BootstrapRule rule = new BootstrapRule(self, evidence);
        return switch (self.stage()) {
            case ALONE -> rule.ofLogBegunAlone();
            case MEMBER -> Decision.of(Reason.MEMBER);
            case PLANNED -> rule.ofStoredPlan();
            case EMPTY -> rule.ofEmptyFounder();
        };
    }

    private Decision ofLogBegunAlone() {
        List<NodeId> witnesses = nodes(this::showsLostDisk);
        return witnesses.isEmpty() ? Decision.of(Reason.MEMBER) : Decision.of(Reason.SECOND_LOG, witnesses);
    }

    private Decision ofStoredPlan() {
        List<NodeId> withLog = nodes(node -> node.hasLog() && !node.isOfSameCluster());
        if (!withLog.isEmpty()) {
            return Decision.of(Reason.LOST_NODE_HAS_LOG, withLog);
        }
        List<NodeId> starting = nodes(node -> node.isUnknown() && node.kind() != Kind.UNREACHABLE);
        if (!starting.isEmpty()) {
            return Decision.of(Reason.LOST_NODE_STARTING, starting);
        }
        return Decision.of(Reason.LOST_NODES_GONE);
    }

    private Decision ofEmptyFounder() {
        List<NodeId> witnesses = nodes(this::showsLostDisk);
        if (!witnesses.isEmpty() && self.origin() == Origin.BACKUP) {
            // Its stale reads would show the old state.
            return Decision.of(Reason.OUTDATED_BACKUP, witnesses);
        }
        List<NodeId> recovered = nodes(node -> node.kind() == Kind.RECOVERED_LOG && !node.isOfSameCluster());
        if (!recovered.isEmpty()) {
            return Decision.of(Reason.RECOVERED_CLUSTER, recovered);
        }
        if (!witnesses.isEmpty() || self.isWiped()) {
            return Decision.of(Reason.WIPED, witnesses);
        }
        List<NodeId> missing = awaited(Evidence::isUnknown);
        if (self.policy() == Bootstrap.ALL && !missing.isEmpty()) {
            return Decision.of(Reason.FOUNDER_MISSING, missing);
        }
        List<NodeId> running = nodes(node -> node.hasLog() && node.isOfSameCluster() && node.hasLeader());
        if (!running.isEmpty()) {
            return Decision.of(Reason.RUNNING_CLUSTER, running);
        }
        // Waiting would gain a sole founder nothing: a moment later, it would not halt for this node.
        List<NodeId> withLog = nodes(node -> node.hasLog() && !(self.isSoleFounder() && replaces(node)));
        if (!withLog.isEmpty()) {
            return Decision.of(Reason.LOG_ELSEWHERE, withLog);
        }
        return withoutLogInReach();
    }

    private Decision withoutLogInReach() {
        boolean needsAll = self.policy() == Bootstrap.ALL;
        List<NodeId> withBackup = nodes(node -> node.kind() == Kind.BACKUP);
        if (!withBackup.isEmpty() && (needsAll || self.origin() != Origin.BACKUP)) {
            return Decision.of(Reason.BACKUP_ELSEWHERE, withBackup);
        }
        List<NodeId> silent = awaited(node -> node.kind() == Kind.NO_RESPONSE);
        if (!silent.isEmpty()) {
            return Decision.of(Reason.NO_RESPONSE_YET, silent);
        }
        return Decision.of(self.isPermitted() ? Reason.NO_DATA : Reason.NO_PERMIT);
    }

    /**
     * Returns whether a node shows that this one has lost the disk with which it was a member. Founders that replace a cluster do that
     * node by node, so the old leader only makes them wait.
     */
    private boolean showsLostDisk(Evidence node) {
        return node.knowsOtherDisk() && (!replaces(node) || (self.isSoleFounder() && node.hasLeader()));
    }

    /**
     * Returns whether this log is meant to replace that of a node. Settings that give the same cluster id are those with which that log
     * began, so they were only left in place.
     */
    private boolean replaces(Evidence node) {
        return self.origin() == Origin.RESTORE || (self.origin() != Origin.NOTHING && !node.isOfSameCluster());
    }

    private List<NodeId> awaited(Predicate<Evidence> condition) {
        return nodes(condition).stream().filter(self.awaited()::contains).toList();
    }

    private List<NodeId> nodes(Predicate<Evidence> condition) {
        return known.entrySet().stream()
                .filter(node -> condition.test(node.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
