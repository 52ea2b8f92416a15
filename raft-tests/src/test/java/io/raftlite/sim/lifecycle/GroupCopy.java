package io.raftlite.sim.lifecycle;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.RaftNode;

/** What the checker knows about one data directory of a group, also while its node is down, and after it is gone. */
final class GroupCopy {
    enum State {
        KEPT,
        /** The operator has wiped its disk. */
        WIPED,
        /** Its node is lost, as far as the operator knows. */
        LOST,
        /** Its node has deleted it. */
        GIVEN_UP
    }

    final GroupHistory group;
    final LifecycleHost host;
    final long incarnation;

    /** Whether it began with the first configuration, and so may found a log. */
    final boolean isFounder;

    State state = State.KEPT;

    /** The cluster id in its directory, which a recovery changes. */
    String cluster;

    /** The highest index that was durable here, and known to be committed. */
    long committedIndex;

    /** Whether it has survived a loss of the majority. */
    boolean isSurvivor;

    /** The index of its configuration when the majority was lost. */
    long lostConfigurationIndex;

    /** Its cluster id when the majority was lost; empty if it has begun since. */
    String lostCluster = "";

    /** The term of the leader whose log begins with the whole log of this copy; 0 if unknown. */
    long lastTerm;

    /** The latest status of its last process. */
    Status status;

    /** The latest configuration that was durable in its log; empty if none was. */
    Configuration recorded = Configuration.EMPTY;

    /** The highest index that was durable here. */
    long durableIndex;

    /** The committed id of its log; 0 until it has known one. */
    long logId;

    /** Its last index before it learned that id. */
    long lastIndexBeforeId;

    /** Whether a file of its node was damaged since it last ran. */
    boolean isDamaged;

    /** Whether its disk may have lost its last writes since it last started. */
    boolean mayHaveForgotten;

    long harmedNanos;

    /** The index that it had made durable before it started without it; 0 once it has that index again, or is refused. */
    long forgottenIndex;

    /** Whether the others have committed the first step of its repair, and it has had no vote since. */
    boolean isBarred;

    /** Whether a rollback has brought it back, and it has not caught up since. */
    boolean isOld;

    /** Whether it has led or followed an old configuration; see {@link OldCopyChecker}. */
    boolean isInFork;

    /** When it has last started. */
    long runsSinceNanos;

    /** When it has last run without a log, if it does not now; negative if it never has. */
    long emptyUntilNanos = -1;

    /** Whether a readable backup was sent to its log. */
    boolean gotBackup;

    /** Null while it does not run. */
    RaftNode node;

    NumberList machine;

    GroupCopy(GroupHistory group, LifecycleHost host, long incarnation, boolean isFounder) {
        this.group = group;
        this.host = host;
        this.cluster = group.id;
        this.incarnation = incarnation;
        this.isFounder = isFounder;
        this.status = Status.of(host.id());
    }

    NodeId id() {
        return host.id();
    }

    void mayForget(long nowNanos) {
        mayHaveForgotten = true;
        harmedNanos = nowNanos;
    }

    /** Forgets what its directory has had, until it runs again. */
    void rollBack() {
        forgottenIndex = Math.max(forgottenIndex, status.durableIndex());
        status = Status.of(id());
        state = State.KEPT;
        committedIndex = 0;
        isDamaged = false;
        isOld = true;
    }

    boolean isKept() {
        return state == State.KEPT;
    }

    boolean isLost() {
        return state == State.LOST;
    }

    boolean isDestroyed() {
        return state == State.WIPED || state == State.LOST;
    }

    /** Returns whether it has applied a plan since the last loss of the majority. */
    boolean isRecoveredSinceLoss() {
        return !lostCluster.isEmpty() && !lostCluster.equals(cluster);
    }

    boolean isRecovered() {
        return !cluster.equals(group.id);
    }

    /** Returns whether it is in the cluster that continues its group, and neither in an old one nor in one without a first leader. */
    boolean isCurrent() {
        return cluster.equals(group.cluster);
    }

    /** Returns whether its log is a second one that has lost an unrecorded founder. The first log keeps all its checks. */
    boolean isOfExcusedLog() {
        return group.laterLogsWithUnrecordedLoss.contains(logId);
    }

    /** Returns the id of its log. A copy that has just joined knows none yet, and forwards its writes to the latest log. */
    long latestLogId() {
        return logId != 0 || group.logs.isEmpty() ? logId : group.logs.get(group.logs.size() - 1);
    }

    /** Returns whether it had a log when it last ran. The no-ops of first leaders are none. */
    boolean hasLog() {
        return status.configurationIndex() > 0
                || status.logId() != 0
                || status.configuration().recoveries() > 0;
    }

    /** Records that it has run until now, with its current status. */
    void ranUntil(long nanos) {
        emptyUntilNanos = node == null || hasLog() ? emptyUntilNanos : nanos;
    }

    boolean runs() {
        return node != null && !node.isStopping();
    }

    /** Returns whether it has founded a second log alone, and is still its only voter. It may also replay the log of an earlier disk. */
    boolean isSoleFounder() {
        return isFounder
                && logId != group.firstLog()
                && group.founders.size() == 1
                && status.configuration().voters().size() == 1
                && status.configuration().isVoter(id())
                && status.configuration().member(id()).orElseThrow().incarnation() == incarnation;
    }

    @Override
    public String toString() {
        return group + " at " + id();
    }
}
