package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Bootstrap;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.client.doctor.DoctorInternals;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.placement.Plan;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.OverviewResponse;
import io.raftlite.sim.KitInternals;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the liveness of a {@link LifecycleRun}. After the faults, it does what {@code doctor} advises: it removes or replaces nodes that have
 * lost their data, cancels moves to them, and prunes leftovers. It sends nothing to a group that needs no repair, so a lost wake-up
 * shows.
 */
final class LifecycleDoctor {
    /** A member that was down when its group quiesced may legally stay behind for a minute. */
    private static final long TIMEOUT_NANOS = 150 * SECOND;

    /** The cluster must agree for this many seconds in a row, because a request may still be in flight. */
    private static final int STEADY_ROUNDS = 4;

    /** How often an operator repeats the commands that balance a cluster at rest; a request may time out. */
    private static final int BALANCING_ROUNDS = 5;

    /** The commands in an advice that need no choice by the operator. */
    private static final Pattern COMMAND = Pattern.compile(
            "(?:raft-client (?:--group _catalog )?members (?<change>promote|demote|remove) (?<node>[A-F])\\b)"
                    + "|spread the voters: raft-client groups rebalance --yes");

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final LifecycleOperator operator;
    private final Set<NodeId> replaced = new HashSet<>();

    /** The nodes for which it has run a repair, or repeated an interrupted one. */
    private final Set<NodeId> resumed = new HashSet<>();

    LifecycleDoctor(LifecycleRun run) {
        this.run = run;
        this.checker = run.checker();
        this.operator = run.operator();
    }

    /** Repairs the cluster until it is at rest, and returns true; false if only a recovery could help. Blocks. */
    boolean awaitRest() {
        long deadlineNanos = run.eventQueue().now() + TIMEOUT_NANOS;
        for (int steady = 0; steady < STEADY_ROUNDS; ) {
            run.threads().sleep(SECOND);
            if (checker.root() != null && isBeyondRepair(checker.root())) {
                run.excuse(LifecycleExcuse.MAJORITY_LOST, true);
                return false;
            }
            String difference = checker.root() == null ? "no node has started" : difference();
            steady = difference.isEmpty() ? steady + 1 : 0;
            if (!difference.isEmpty() && run.eventQueue().now() > deadlineNanos) {
                KitInternals.require(
                        checker.root() != null && checker.root().hasUnrecordedLoss,
                        "the cluster does not come to rest: " + difference);
                run.excuse(LifecycleExcuse.UNRECORDED_FOUNDER, true);
                return false;
            }
            if (!difference.isEmpty() && checker.root() != null) {
                int givenUp = replaced.size() + resumed.size();
                repair();
                if (replaced.size() + resumed.size() > givenUp) {
                    // Each node is given up once, and ClusterAdmin may wait a minute for it. The cluster's time begins
                    // then.
                    deadlineNanos = run.eventQueue().now() + TIMEOUT_NANOS;
                }
            }
        }
        return true;
    }

    /** Returns whether a group would need a recovery, or may have broken the rules of Raft. */
    boolean isBeyondRepair(GroupHistory group) {
        if (group == checker.root()) {
            // A founder that is unbound in the first log may have founded the second one since.
            boolean isReplaced = group.logs.size() > 1
                    && group.copies.stream().noneMatch(copy -> copy.isKept() && copy.logId == group.firstLog());
            return isReplaced || group.lacksMajority(node -> run.host(node).isInstalled());
        }
        return group.hasUnrecordedLoss
                || group.logs.size() > 1
                || group.lacksMajority(
                        node -> run.host(node).isInstalled() && checker.nodes().contains(node))
                || (group.isRunTime
                        ? !run.settings().fixedNodes().isEmpty()
                                && group.name.equals(run.settings().fixedName())
                        : group.logs.isEmpty());
    }

    private boolean isDead(GroupHistory group, Member member) {
        NodeId node = member.id();
        Optional<GroupCopy> copy = group.copyAt(node);
        boolean isFixed = !group.isRunTime && group != checker.root();
        run.count(LifecycleSituation.Rare.UNSEEN_COPY_WIPED, group.hasLostUnseenCopy(node, member.incarnation()));
        return !run.host(node).isInstalled()
                || !checker.nodes().contains(node)
                || (member.incarnation() != 0 && group.hasLostDisk(node, group.committed))
                // The checker has not seen a copy that a lost node has created after its return.
                || copy.filter(own -> member.incarnation() != 0 && member.incarnation() != own.incarnation)
                        .isPresent()
                || copy.filter(own -> !group.isOfFirstLog(own)).isPresent()
                || (isFixed && copy.filter(GroupCopy::runs).isEmpty());
    }

    private List<NodeId> deadMembers(GroupHistory group) {
        return group.committed.members().stream()
                .filter(member -> isDead(group, member))
                .map(Member::id)
                .toList();
    }

    private void repair() {
        GroupHistory root = checker.root();
        for (NodeId node : checker.nodes()) {
            boolean isBarred = operator.liveGroups().stream()
                    .anyMatch(group -> group.committed
                            .member(node)
                            .filter(Member::isBarred)
                            .isPresent());
            if ((isBarred || hasUnreadableUnboundCopy(node)) && resumed.add(node)) {
                advise("repair " + node);
                run.count(LifecycleSituation.Rare.UNBOUND_FOUNDER_REPAIRED, !isBarred);
                var _ = run.repairs().repair(node, () -> false);
                return;
            }
        }
        for (LifecycleHost host : run.hosts()) {
            boolean isRefused = deadMembers(root).contains(host.id())
                    || root.copyAt(host.id())
                            .filter(copy -> !root.isOfFirstLog(copy))
                            .isPresent()
                    || host.isCondemned()
                    || (host.refusesDamage() && host.uptimeNanos() > 5 * SECOND);
            if (host.isInstalled() && isRefused) {
                advise("retire " + host.id());
                host.retire();
            } else {
                host.restartIfIncomplete();
            }
        }
        if (root.logs.isEmpty() && run.settings().bootstrap() == Bootstrap.ALL) {
            startMissingFounders();
        }
        Catalog.State catalog = checker.catalogs().latest();
        catalog.groups().values().forEach(this::repairEntry);
        for (NodeId node : deadMembers(root)) {
            if (replaced.add(node)) {
                giveUp(node);
            }
        }
        for (GroupHistory group : operator.liveGroups()) {
            for (NodeId node : group != root && isBeyondRepair(group) ? List.<NodeId>of() : deadMembers(group)) {
                advise("remove " + node + " from " + group);
                operator.client().members(group, "remove", node, "");
            }
        }
        for (NodeId node : checker.nodes()) {
            // A node that has always been a member deletes its leftovers by itself, unless a recovery may lack their
            // writes.
            boolean keepsLeftovers =
                    checker.wasEverRemoved(node) || run.recovery().hasEnded();
            for (String name : keepsLeftovers ? unlisted(node) : List.<String>of()) {
                advise("prune " + name + " at " + node);
                operator.client().prune(name, node);
            }
        }
    }

    /** Such a member does not count as dead, because on an empty disk it would just join. Its log advises a repair. */
    private boolean hasUnreadableUnboundCopy(NodeId node) {
        LifecycleHost host = run.host(node);
        return host.isDamaged()
                && operator.liveGroups().stream()
                        .filter(group -> group.isRunTime && group.copyAt(node).isEmpty())
                        .filter(group -> host.volume().isDirectory(LifecycleChecker.directory(group.name)))
                        .flatMap(group -> group.committed.member(node).stream())
                        .anyMatch(member -> member.incarnation() == 0);
    }

    /** Follows the advice of the condition {@code founder-missing}. Without a log, there is no leader that could replace a founder. */
    private void startMissingFounders() {
        for (String id : run.settings().founderIds()) {
            LifecycleHost founder = run.host(NodeId.of(id));
            if (!founder.isInstalled()) {
                advise("start the founder " + id);
                founder.install(null, 0);
            }
        }
    }

    /** Lets the other nodes take the groups of a lost one if {@code doctor} says so, and else replaces it. */
    private void giveUp(NodeId node) {
        List<String> lost =
                deadMembers(checker.root()).stream().map(NodeId::value).toList();
        // The advice needs three other nodes. Without them, no request is sent that could wake a group.
        boolean hasSpare = !run.settings().isPlain() && checker.nodes().size() > 3;
        String advice = (hasSpare ? operator.client().overview() : Optional.<OverviewResponse>empty())
                .map(cluster -> DoctorInternals.removal(cluster, lost, node.value()))
                .orElse("");
        if (advice.isEmpty()) {
            advise("replace " + node);
            operator.replace(node);
        } else {
            run.count(LifecycleSituation.LOST_NODE_REMOVED_BY_PLAN, follow(advice));
        }
    }

    /** Executes the commands in an advice, and returns whether all have succeeded. */
    private boolean follow(String advice) {
        advise(advice);
        for (Matcher command = COMMAND.matcher(advice); command.find(); ) {
            if (!execute(command.group("change"), command.group("node"))) {
                return false;
            }
        }
        return true;
    }

    /** @param change null for a rebalance */
    private boolean execute(String change, String node) {
        if (change == null) {
            return run.placement().rebalance();
        }
        return change.equals("remove")
                ? run.placement().remove(NodeId.of(node))
                : operator.client().members(checker.root(), change, NodeId.of(node), "");
    }

    /**
     * Follows the advice about zones in a cluster at rest, and rebalances it. Then neither may have anything left to do, and each member
     * must have all acknowledged writes again. Blocks.
     */
    void balance() {
        String left = "no node responds";
        for (int round = 0; round < BALANCING_ROUNDS; round++) {
            Optional<OverviewResponse> cluster = operator.client().overview();
            if (cluster.isEmpty()) {
                continue;
            }
            List<String> advice = DoctorInternals.zones(cluster.get()).stream()
                    .filter(COMMAND.asPredicate())
                    .toList();
            Plan plan = Planner.rebalance(cluster.get());
            if (advice.isEmpty() && plan.moves().isEmpty() && plan.skipped().isEmpty()) {
                run.count(LifecycleSituation.BALANCED_AT_REST, true);
                return;
            }
            left = advice + ", " + plan;
            advice.forEach(one -> run.count(LifecycleSituation.ZONE_ADVICE_FOLLOWED, follow(one)));
            run.placement().rebalance();
            if (!awaitRest()) {
                return;
            }
        }
        checker.require(false, checker.root(), "a cluster at rest does not become balanced", left);
    }

    private void repairEntry(GroupEntry entry) {
        GroupHistory group = operator.history(entry);
        boolean lacksBackup = entry.firstIndex() == GroupEntry.FROM_BACKUP
                && group.copies.stream().noneMatch(copy -> copy.isKept() && copy.status.lastIndex() > 0);
        if (isBeyondRepair(group) || lacksBackup) {
            advise("delete " + group);
            operator.client().delete(entry.name());
            return;
        }
        Optional<GroupEntry.Move> held =
                entry.move().filter(move -> entry.members().voters().containsAll(List.of(move.from(), move.to())));
        if (held.isPresent() && deadMembers(group).isEmpty()) {
            advise("end the move of " + group);
            operator.client().members(group, "remove", NodeId.of(held.get().from()), "");
            return;
        }
        entry.move()
                .filter(move -> !checker.nodes().contains(NodeId.of(move.to()))
                        || deadMembers(checker.root()).contains(NodeId.of(move.to())))
                .ifPresent(move -> {
                    NodeId to = NodeId.of(move.to());
                    if (!checker.nodes().contains(NodeId.of(move.from()))
                            && !checker.nodes().contains(to)) {
                        // The opposite move would not end either.
                        advise("start a new node " + to);
                        run.host(to).retire();
                        operator.addNode(run.host(to));
                        return;
                    }
                    advise("cancel the move of " + group);
                    operator.client().move(entry.name(), move.to(), move.from());
                });
    }

    private void advise(String step) {
        run.note(() -> "the doctor advises: " + step);
        run.count(LifecycleSituation.REPAIR, true);
    }

    /** Returns the names of the run-time groups that a node has, although the catalog does not list them there. */
    List<String> unlisted(NodeId node) {
        return run.host(node).copies().stream()
                .filter(copy -> copy.group.isRunTime)
                .filter(copy -> checker.catalogs()
                        .latest()
                        .group(copy.group.name)
                        .filter(entry -> entry.id().equals(copy.group.id)
                                && entry.members().has(node.value()))
                        .isEmpty())
                .map(copy -> copy.group.name)
                .filter(name -> !run.excuse(
                        LifecycleExcuse.GROUP_FILE_MISSING, run.host(node).lacksGroupFile(name)))
                .toList();
    }

    /** Returns what still differs from a cluster at rest that has all acknowledged writes; empty if nothing. */
    private String difference() {
        Catalog.State catalog = checker.catalogs().latest();
        String ofRoot = difference(checker.root());
        if (!ofRoot.isEmpty() || run.settings().isPlain()) {
            return ofRoot;
        }
        if (!catalog.leftovers().isEmpty()) {
            return "leftovers remain: " + catalog.leftovers();
        }
        for (NodeId node : checker.nodes()) {
            if (!checker.catalogs().isLatest(run.host(node)) || !catalog.nodes().containsKey(node.value())) {
                return "a node is not up to date in the catalog: " + node;
            }
            if (!unlisted(node).isEmpty()) {
                return "a node keeps data that is not its own: " + node + " has " + unlisted(node);
            }
        }
        for (GroupEntry entry : catalog.groups().values()) {
            Set<String> members = new TreeSet<>();
            operator.history(entry)
                    .committed
                    .members()
                    .forEach(member -> members.add(member.id().value()));
            if (!entry.isFounded()
                    || entry.move().isPresent()
                    || isBeyondRepair(operator.history(entry))
                    || !members.equals(entry.members().addresses().keySet())) {
                return "an operation does not end: " + entry + "; its copies: "
                        + operator.history(entry).copies.stream()
                                .filter(GroupCopy::isKept)
                                .map(copy -> copy.status)
                                .toList();
            }
            if (run.standby().filter(node -> !members.contains(node.value())).isPresent()) {
                return "the standby lacks a group: " + entry;
            }
        }
        return operator.liveGroups().stream()
                .filter(group -> !isBeyondRepair(group))
                .map(this::difference)
                .filter(difference -> !difference.isEmpty())
                .findFirst()
                .orElse("");
    }

    String difference(GroupHistory group) {
        if (group.logs.isEmpty()) {
            return "a group is not founded: " + group;
        }
        for (Member member : group.committed.members()) {
            GroupCopy copy = group.copyAt(member.id()).filter(GroupCopy::runs).orElse(null);
            if (copy == null || copy.isInFork || isDead(group, member)) {
                return "a member does not run: " + group + " at " + member.id() + " "
                        + run.host(member.id()).refusal();
            }
            Status status = copy.status;
            if (status.leader().isNone() || !status.configuration().equals(group.committed)) {
                return "a member follows no leader of its group: " + copy + " has " + status;
            }
            if (member.kind() == Member.Kind.JOINING || status.configuration().isJoint()) {
                return "a change of members does not end: " + group + " has " + status.configuration();
            }
            if (!group.name.equals(Catalog.NAME) && !checker.data().isComplete(copy)) {
                return "a member lacks acknowledged writes: " + copy;
            }
        }
        return "";
    }
}
