package io.raftlite.sim.lifecycle;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Follows the groups of a {@link LifecycleRun} through a recovery. A recovered group gets a new cluster id, and keeps its history as
 * far as a survivor had it. So the checks of its data go on, and notice each write that the recovery has dropped without need.
 */
final class RecoveryChecker {
    private final LifecycleRun run;
    private final LifecycleChecker checker;

    /** The recovered groups, by their new cluster ids. */
    private final Map<String, GroupHistory> recovered = new HashMap<>();

    /** The groups that must take writes after the recovery, and have not shown that yet. */
    private final List<GroupHistory> awaited = new ArrayList<>();

    /** The clusters of a stored plan that lost nodes have overtaken, because they are back before it was applied. */
    private final Set<String> overtaken = new HashSet<>();

    /** The copies that have come back with those nodes. */
    private final List<GroupCopy> returned = new ArrayList<>();

    /** The last index of each copy that a stored plan must cut off from the returned ones. */
    private final Map<GroupCopy, Long> isolated = new HashMap<>();

    /** Since when each copy has had a configuration from after its last recovery. */
    private final Map<GroupCopy, Long> continuedNanos = new HashMap<>();

    /** The groups whose lost members have had a leader again. An empty node may have joined them. */
    private final Set<GroupHistory> resumed = new HashSet<>();

    /** Whether an operator was told that a later plan has replaced the overtaken one. */
    private boolean isReplaced;

    /** The lost node that runs a recovered cluster of its own; null if none does. */
    private LifecycleHost recoveredAlone;

    /** The catalog as far as the survivors know it; null before the loss. */
    private Catalog.State known;

    RecoveryChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    /** Forgets the recovered groups, after all disks were wiped. */
    void forget() {
        recovered.clear();
        forgetPlans();
    }

    /** Forgets the plans of an earlier disaster. */
    void forgetPlans() {
        overtaken.clear();
        returned.clear();
        isolated.clear();
    }

    /** Records that all nodes but the survivors are lost. */
    void lost(List<NodeId> survivors) {
        known = checker.catalogs()
                .stateAt(survivingMembers(checker.root()).stream()
                        .filter(copy -> survivors.contains(copy.id()))
                        .mapToLong(copy -> copy.committedIndex)
                        .max()
                        .orElseThrow());
        for (GroupHistory group : checker.groups()) {
            group.copies.stream()
                    .filter(copy -> copy.isKept() && !survivors.contains(copy.id()))
                    .forEach(copy -> copy.state = GroupCopy.State.LOST);
            for (GroupCopy copy : group.copies) {
                noteKept(copy);
                copy.isSurvivor |= copy.isKept();
                copy.lostConfigurationIndex = copy.status.configurationIndex();
                copy.lostCluster = copy.cluster;
            }
            group.isCutOff = group.lacksMajority(survivors::contains);
            // The group may be recovered before the catalog is.
            group.isDeleteDone &= group.deletedIndex <= known.index();
            if (group.isRunTime && group.createdIndex > known.index()) {
                checker.forgetName(group);
            }
            if (isSound(group) && survivingMembers(group).stream().anyMatch(RecoveryChecker::hasMoreThanId)) {
                awaited.add(group);
            }
            run.count(
                    LifecycleSituation.SURVIVOR_MISSED_ITS_MOVE,
                    group.isCutOff && group.copies.stream().anyMatch(copy -> !group.isDeleted && hasMissedMove(copy)));
            run.count(
                    LifecycleSituation.SURVIVOR_MISSED_A_DELETE,
                    group.isDeleted && group.copies.stream().anyMatch(GroupCopy::isKept));
        }
    }

    /**
     * Records that lost nodes are back before any survivor has applied its plan. They are survivors from now on.
     *
     * @param planned the new cluster id of each group that the plan recovers, by name
     */
    void returned(List<LifecycleHost> hosts, List<NodeId> survivors, Map<String, String> planned) {
        overtaken.addAll(planned.values());
        isReplaced = false;
        for (GroupHistory group : checker.groups()) {
            for (GroupCopy copy : group.copies) {
                if (copy.isKept()
                        && planned.containsKey(group.name)
                        && survivingMembers(group).contains(copy)) {
                    isolated.put(copy, copy.status.lastIndex());
                }
            }
        }
        for (LifecycleHost host : hosts) {
            host.copies().stream().filter(GroupCopy::isLost).forEach(copy -> {
                copy.state = GroupCopy.State.KEPT;
                returned.add(copy);
            });
        }
        awaited.clear();
        lost(survivors);
    }

    /** Records that an operator sends a request that may replace the stored plan. */
    void replans() {
        isolated.clear();
    }

    /** Records that all survivors have stored a plan with these clusters, and for every group. */
    void replaced(Collection<String> clusters) {
        overtaken.removeAll(clusters);
        isReplaced = true;
    }

    /** Checks a survivor that applies a plan which lost nodes have overtaken. If it could not ask them, the cluster may be split. */
    private void appliesOvertaken(GroupCopy copy, String cluster) {
        checker.require(!isReplaced, copy.group, "a survivor applies a plan that was replaced", copy);
        List<GroupCopy> rivals = returned.stream()
                .filter(other -> other.group == copy.group && other.isKept())
                .toList();
        for (GroupCopy rival : rivals) {
            long nanos = copy.host.uptimeNanos();
            boolean couldAsk = isAppliedByThisProcess(copy, cluster)
                    && !rival.host.hasDiskFault()
                    && !copy.host.hasDiskFault()
                    && rival.logId != 0
                    && hasMoreThanId(rival)
                    && knowsAddress(copy, rival.id())
                    && rival.runs()
                    && run.eventQueue().now() - rival.runsSinceNanos > nanos
                    && run.reachability().servingNanos(copy.host, rival.host) > nanos
                    && !run.recovery().wasRepeated();
            checker.require(!couldAsk, copy.group, "a survivor applies its plan beside a lost node that is back", copy);
        }
        if (!rivals.isEmpty()) {
            run.endAfterSplit();
        }
    }

    /**
     * Returns whether the running process has applied the plan. An empty node only joins the cluster of the plan. And an earlier process
     * that could not ask may have applied the plan, and failed before it opened the copy.
     */
    private static boolean isAppliedByThisProcess(GroupCopy copy, String cluster) {
        return copy.durableIndex > 0 && !copy.host.hadAtStart(cluster);
    }

    /** A copy knows its members, and the founders in its flags, also those that were removed. */
    private boolean knowsAddress(GroupCopy copy, NodeId node) {
        return copy.status.configuration().contains(node)
                || (copy.host.contact() == null && run.settings().founderIds().contains(node.value()));
    }

    /** Records that a lost node runs a recovered cluster of its own; null if it is stopped again. */
    void recoveredAlone(LifecycleHost lost) {
        recoveredAlone = lost;
    }

    private void requireNoRecoveredRival(GroupCopy copy, String cluster) {
        LifecycleHost rival = recoveredAlone;
        boolean couldAsk = rival != null
                && copy.group == checker.root()
                && isAppliedByThisProcess(copy, cluster)
                && !rival.hasDiskFault()
                && !copy.host.hasDiskFault()
                && knowsAddress(copy, rival.id())
                && run.reachability().servingNanos(copy.host, rival) > copy.host.uptimeNanos();
        checker.require(
                !couldAsk, copy.group, "a survivor applies its plan beside a lost node that was recovered", copy);
    }

    /** Checks a lost copy that leads again. It must not, if it could have asked a recovered member ever since its start, or for long enough. */
    void leadsAfterLoss(GroupCopy lost, Status status) {
        GroupHistory group = lost.group;
        resumed.add(group);
        if (status.configuration().recoveries() < group.committed.recoveries()) {
            boolean couldAsk =
                    group.copies.stream().anyMatch(survivor -> couldAsk(lost.host, status.configuration(), survivor));
            checker.require(!couldAsk, group, "a lost majority has a leader beside the recovered cluster", lost);
            run.excuse(LifecycleExcuse.SURVIVORS_OUT_OF_REACH, true);
        }
    }

    private boolean couldAsk(LifecycleHost asker, Configuration members, GroupCopy survivor) {
        long nanos = Math.min(asker.uptimeNanos(), SplitChecker.QUIESCENT_NANOS);
        long startNanos = run.eventQueue().now() - nanos;
        return survivor.isKept()
                && survivor.isCurrent()
                && survivor.runs()
                && members.member(survivor.id())
                        .filter(member -> member.incarnation() == survivor.incarnation)
                        .isPresent()
                && survivor.runsSinceNanos < startNanos
                && continuedNanos.getOrDefault(survivor, Long.MAX_VALUE) < startNanos
                && run.reachability().servingNanos(asker, survivor.host) > nanos;
    }

    /** Returns whether the lost members of a group have had a leader again. */
    boolean hasResumed(GroupHistory group) {
        return resumed.contains(group);
    }

    private static boolean isSound(GroupHistory group) {
        return !group.isDeleted && group.logs.size() == 1 && !group.hasUnrecordedLoss;
    }

    /** A new member may have got nothing but a snapshot in which an earlier disk has its id. */
    private static boolean knowsItself(GroupCopy copy) {
        return copy.recorded
                .member(copy.id())
                .filter(member -> member.incarnation() == 0 || member.incarnation() == copy.incarnation)
                .isPresent();
    }

    /** After a restart, a copy with only the id of its log does not know that as committed, and counts as empty. */
    private static boolean hasMoreThanId(GroupCopy copy) {
        long durableIndex = copy.status.durableIndex();
        return durableIndex > copy.lastIndexBeforeId || durableIndex > copy.status.configurationIndex();
    }

    private static boolean hasMissedMove(GroupCopy copy) {
        return copy.isKept()
                && copy.group.isRunTime
                && copy.status.configuration().contains(copy.id())
                && !copy.group.committed.contains(copy.id());
    }

    /** Returns the copies that are members of the first log, and know that. */
    static List<GroupCopy> survivingMembers(GroupHistory group) {
        return group.copies.stream()
                .filter(copy -> copy.isKept() && copy.logId != 0 && copy.logId == group.firstLog())
                .filter(copy -> group.committed.contains(copy.id()) && knowsItself(copy))
                .filter(copy -> !group.hasLostDisk(copy.id(), group.committed))
                .toList();
    }

    /** Records that a node has deleted a copy. If that is of a member which was removed and added again, it was no survivor. */
    void givenUp(GroupCopy copy) {
        GroupHistory group = copy.group;
        if (group.committed
                        .member(copy.id())
                        .filter(member -> member.incarnation() == 0)
                        .isPresent()
                && survivingMembers(group).isEmpty()) {
            awaited.remove(group);
        }
    }

    /** Returns the groups that must take writes after the recovery. The caller removes those that have. */
    List<GroupHistory> awaited() {
        awaited.removeIf(group -> group.isDeleted);
        return awaited;
    }

    /** Records that a node makes a plan. A catalog that was restarted may have applied less than before. */
    void plans(Catalog.State best) {
        known = best.index() < known.index() ? best : known;
    }

    /** Records that a plan promises a group to continue with the copy at a node. */
    void promised(String name, NodeId source) {
        GroupCopy copy = run.host(source).copy(name);
        if (copy != null && isSound(copy.group) && !awaited.contains(copy.group)) {
            awaited.add(copy.group);
        }
    }

    /** Returns the recovered group that a node opens with this cluster id; empty for any other. */
    Optional<GroupHistory> opened(GroupCopy before, String cluster, long incarnation) {
        if (before != null && before.incarnation == incarnation && !before.cluster.equals(cluster)) {
            run.note(() -> before + " is recovered as " + cluster);
            if (overtaken.contains(cluster)) {
                appliesOvertaken(before, cluster);
            }
            requireNoRecoveredRival(before, cluster);
            isolated.remove(before);
            noteKept(before);
            recovered.put(cluster, before.group);
            before.cluster = cluster;
        }
        // An empty node keeps the id of a planned cluster, also if that plan is withdrawn.
        return before != null && before.incarnation == incarnation
                ? Optional.of(before.group)
                : Optional.ofNullable(recovered.get(cluster));
    }

    private static void noteKept(GroupCopy copy) {
        if (copy.isCurrent()) {
            long acknowledged = copy.group.log(copy.group.firstLog()).lastAcknowledgedIn(copy);
            copy.committedIndex = Math.max(copy.committedIndex, acknowledged);
        }
    }

    /** Records a new status of a copy. A recovered cluster counts from its first leader on; until then, another plan may replace it. */
    void stepped(GroupCopy copy, Status before, Status status) {
        GroupHistory group = copy.group;
        checker.require(
                status.commitIndex() <= isolated.getOrDefault(copy, Long.MAX_VALUE),
                group,
                "a survivor with a stored plan follows the old cluster",
                copy);
        if (status.configuration().recoveries() > 0 && status.configurationIndex() > 0) {
            continuedNanos.putIfAbsent(copy, run.eventQueue().now());
        } else {
            continuedNanos.remove(copy);
        }
        if (copy.isRecovered() && !copy.isCurrent() && status.isLeader()) {
            checker.require(
                    status.configuration().recoveries() > group.committed.recoveries(),
                    group,
                    "two recoveries of one group have a leader",
                    copy);
            requireNotOutdated(group, status.configuration());
            rewind(group);
            rewindLaterLog(copy);
            group.cluster = copy.cluster;
            checker.committed(group, status);
        }
        if (!copy.isCurrent()) {
            return;
        }
        copy.committedIndex = Math.max(copy.committedIndex, Math.min(status.commitIndex(), status.durableIndex()));
        if (status.lastIndex() != before.lastIndex()) {
            boolean isOfLeader = status.lastIndex() > before.lastIndex()
                    && !status.leader().isNone()
                    && !before.leader().isNone()
                    && status.term() == before.term();
            copy.lastTerm = isOfLeader ? status.term() : 0;
        }
    }

    /** Only the catalog of the survivors can tell that a copy has missed a move or a delete. */
    private void requireNotOutdated(GroupHistory group, Configuration forced) {
        checker.require(
                !group.isDeleted || group.deletedIndex > known.index(), group, "a deleted group is revived", group);
        known.group(group.name)
                .filter(entry -> entry.id().equals(group.id) && isSound(group))
                .ifPresent(entry -> checker.require(
                        forced.voters().stream()
                                .anyMatch(node -> entry.members().has(node.value())
                                        || group.committed.contains(node)
                                        || isAhead(group, node, entry)),
                        group,
                        "a copy that has missed its move is revived",
                        group + " at " + forced.voters()));
    }

    private static boolean isAhead(GroupHistory group, NodeId node, GroupEntry entry) {
        return group.copyAt(node)
                .filter(copy -> copy.lostConfigurationIndex >= entry.members().index())
                .isPresent();
    }

    /** The survivors may have the second log of a group, and lack the end of that one too. */
    private static void rewindLaterLog(GroupCopy leader) {
        GroupHistory group = leader.group;
        if (leader.logId != 0 && leader.logId != group.firstLog()) {
            group.possibleStates.addAll(group.log(leader.logId).rewind(leader.committedIndex));
        }
    }

    private void rewind(GroupHistory group) {
        LogHistory log = group.log(group.firstLog());
        long keptIndex = survivingMembers(group).stream()
                .mapToLong(copy -> copy.committedIndex)
                .max()
                .orElse(0);
        run.note(() -> group + " must keep its log up to " + keptIndex);
        run.count(LifecycleSituation.GROUP_RECOVERED, true);
        run.count(LifecycleSituation.RECOVERY_LOST_WRITES, keptIndex < log.acknowledgedIndex);
        run.count(
                LifecycleSituation.SURVIVOR_LACKED_WRITES,
                survivingMembers(group).stream()
                        .anyMatch(copy -> copy.committedIndex < Math.min(keptIndex, log.acknowledgedIndex)));
        group.mayRewind = true;
        group.isCutOff = false;
        checker.data().rewind(group, keptIndex);
        if (group.name.equals(Catalog.NAME)) {
            checker.catalogs().rewind(keptIndex);
        }
    }
}
