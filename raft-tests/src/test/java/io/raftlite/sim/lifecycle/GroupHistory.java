package io.raftlite.sim.lifecycle;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What the checker knows about one group: all copies and logs with one cluster id. */
final class GroupHistory {
    final String name;
    final String id;

    /** Whether the catalog has made it. The flags of the nodes make the catalog itself, a fixed group, and a plain cluster. */
    final boolean isRunTime;

    final Set<NodeId> founders = new TreeSet<>();
    final List<GroupCopy> copies = new ArrayList<>();

    /** The ids that its configurations have had, committed or not. */
    final Set<Long> proposedLogs = new HashSet<>();

    /** The committed ids of its logs, the first log first. */
    final List<Long> logs = new ArrayList<>();

    /** The logs after the first that have lost the disk of a founder before the others had recorded it. */
    final List<Long> laterLogsWithUnrecordedLoss = new ArrayList<>();

    /** The first number of each state that has acknowledged a write. */
    final Set<Long> firstNumbers = new HashSet<>();

    /** The states that it may have at an unknown index: those of backups, and those that a recovery may have dropped. */
    final List<NumberList.Summary> possibleStates = new ArrayList<>();

    private final Map<Long, LogHistory> histories = new HashMap<>();

    /** The state of the backup from which it was founded, or the empty one. */
    NumberList.Summary initial = NumberList.Summary.EMPTY;

    /** Whether it was founded from a backup, also from an empty one. */
    boolean beginsWithBackup;

    /** Whether a restore or a recovery may have undone writes. */
    boolean mayRewind;

    /** Whether a backup was sent to it, also one that it cannot read. */
    boolean gotBackup;

    /** Whether it has no majority among the survivors of a disaster, and has had no leader since. */
    boolean isCutOff;

    /** Its cluster id, which a recovery changes. */
    String cluster;

    /** The latest committed configuration of the first log. */
    Configuration committed = Configuration.EMPTY;

    long committedIndex = -1;

    /** Whether the catalog has recorded that it was founded. */
    boolean isFounded;

    /** Whether a node had registered its name for a fixed group when the catalog created it. */
    boolean hadFixedRival;

    /** Whether its create has found the name free only because of a late registration. */
    boolean followsLateRegistration;

    /** Whether it has left the catalog. */
    boolean isDeleted;

    long deletedNanos;

    /** The indexes of the catalog by which it was created and deleted. */
    long createdIndex;

    long deletedIndex;

    /** Its voters when it left the catalog. */
    List<NodeId> votersAtDelete = List.of();

    /** Whether an operator was told that its delete is done. */
    boolean isDeleteDone;

    /** Whether a founder has lost its disk, and nothing that it can read says that the group was founded. */
    boolean mayHaveSecondLog;

    /** Whether a founder has lost its disk before enough others had recorded its incarnation; it may then vote twice. */
    boolean hasUnrecordedLoss;

    /** Whether a leader was elected while a voter lacked entries that it had stored, and no leader had noticed that. */
    boolean hasUnnoticedOldCopy;

    /** Whether that loss has broken a guarantee. The members then differ for good, also if a second log is founded later. */
    boolean hasUsedExcuse;

    GroupHistory(String name, String id, boolean isRunTime) {
        this.name = name;
        this.id = id;
        this.cluster = id;
        this.isRunTime = isRunTime;
    }

    boolean isRecovered() {
        return !cluster.equals(id);
    }

    long firstLog() {
        return logs.isEmpty() ? 0 : logs.get(0);
    }

    /** Returns the history of the log with an id; that of the first log also for 0. */
    LogHistory log(long logId) {
        return histories.computeIfAbsent(logId == firstLog() ? 0 : logId, none -> new LogHistory(initial));
    }

    /** Returns the copy that a node has now. */
    Optional<GroupCopy> copyAt(NodeId node) {
        return copies.stream()
                .filter(copy -> copy.isKept() && copy.id().equals(node))
                .findAny();
    }

    boolean isOfFirstLog(GroupCopy copy) {
        return (copy.logId == 0 || copy.logId == firstLog()) && copy.isCurrent();
    }

    /**
     * Returns whether the loss of a copy lets it form a majority with voters that would take its empty disk for its first one. Raft
     * cannot tolerate that; see {@code MembershipChanger.bound}.
     */
    boolean isUnrecorded(GroupCopy lost) {
        // The flags of a wiped founder name the cluster before the recovery, so it cannot vote in the recovered one.
        if (!lost.isFounder || lost.status.term() == 0 || (isRecovered() && lost.logId == firstLog())) {
            return false;
        }
        long unaware = founders.stream()
                .filter(other -> !other.equals(lost.id()))
                .filter(other -> copyAt(other)
                        .filter(copy -> hasRecorded(copy, lost.id()))
                        .isEmpty())
                .count();
        return unaware > 0 && 2 * (1 + unaware) > founders.size();
    }

    private static boolean hasRecorded(GroupCopy copy, NodeId founder) {
        return !copy.recorded.members().isEmpty()
                && copy.recorded
                        .member(founder)
                        .filter(member -> member.incarnation() == 0)
                        .isEmpty();
    }

    /** Returns whether the guarantees within one log may be broken. Two logs must never be spliced, even then. */
    boolean isExcused() {
        return hasUnrecordedLoss && (proposedLogs.size() <= 1 || hasUsedExcuse);
    }

    /** Returns whether the first log cannot elect a leader any more, if only these nodes are left. */
    boolean lacksMajority(Predicate<NodeId> isLeft) {
        if (committedIndex <= 0 && !hasMajority(List.copyOf(founders), Configuration.EMPTY, isLeft)) {
            return true;
        }
        List<Configuration> configurations = new ArrayList<>(List.of(committed));
        for (GroupCopy copy : copies) {
            // A member obeys its latest configuration, also one that is not committed.
            Status status = copy.status;
            boolean isLatest = status.configurationIndex() > committedIndex
                    || (status.configuration().isJoint() && committed.isVoter(copy.id()));
            if (copy.isKept()
                    && isOfFirstLog(copy)
                    && !copy.isInFork
                    && isLatest
                    && status.configuration().recoveries() == committed.recoveries()) {
                configurations.add(status.configuration());
            }
        }
        return configurations.stream()
                .anyMatch(one -> !hasMajority(one.voters(), one, isLeft) || !hasMajority(one.outgoing(), one, isLeft));
    }

    private boolean hasMajority(List<NodeId> voters, Configuration configuration, Predicate<NodeId> isLeft) {
        long left = voters.stream()
                .filter(isLeft)
                .filter(voter -> !hasLostDisk(voter, configuration))
                .count();
        return voters.isEmpty() || 2 * left > voters.size();
    }

    /** Returns whether a member lacks the data that a configuration expects, and no node has deleted it. */
    boolean hasLostDisk(NodeId node, Configuration configuration) {
        long bound = configuration.member(node).map(Member::incarnation).orElse(0L);
        if (bound != 0) {
            return hasLostUnseenCopy(node, bound)
                    || copies.stream().anyMatch(copy -> copy.incarnation == bound && copy.isDestroyed());
        }
        // An unbound founder that starts late only joins, so it cannot stand in for a lost voter.
        boolean isUsable = copyAt(node)
                .filter(copy -> (copy.isFounder || copy.isRecovered()) && isOfFirstLog(copy))
                .isPresent();
        return !isUsable && copies.stream().anyMatch(GroupCopy::isDestroyed);
    }

    /** Returns whether a lost node has returned, created a copy that the checker has not seen, and was then wiped. */
    boolean hasLostUnseenCopy(NodeId node, long incarnation) {
        return incarnation != 0
                && copies.stream().noneMatch(copy -> copy.incarnation == incarnation)
                && copyAt(node).filter(copy -> copy.host.wasWipedAfterReturn()).isPresent();
    }

    @Override
    public String toString() {
        return (name.isEmpty() ? "the cluster" : name) + (isRunTime ? "#" + id.substring(0, 4) : "");
    }
}
