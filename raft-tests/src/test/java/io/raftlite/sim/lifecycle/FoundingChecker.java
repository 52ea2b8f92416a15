package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Bootstrap;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.sim.KitInternals;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks that wiped founders found no second log within reach of a <em>witness</em>: a member of the first log that has recorded
 * another disk for them, or that has recovered the cluster. With {@link Bootstrap#ALL}, they found none unless each founder could
 * respond that it is empty. It goes by who could reach whom, not by what a node has noticed.
 */
final class FoundingChecker {
    private record Contact(GroupCopy founder, GroupCopy witness) {}

    private final LifecycleRun run;
    private final LifecycleChecker checker;

    /** Since when a founder and a witness have had a reason to call each other. */
    private Map<Contact, Long> contactsNanos = new LinkedHashMap<>();

    /** The founders that must know by now that they were wiped, also after a restart. */
    private final Set<GroupCopy> told = new LinkedHashSet<>();

    FoundingChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    /** Returns how long a node may need to call another: two rounds of an election, and a backoff. */
    long callNanos() {
        return 4 * run.settings().electionTimeout().toNanos() + 2 * SECOND;
    }

    /** Called once a second. */
    void tick() {
        long now = run.eventQueue().now();
        Map<Contact, Long> contacts = new LinkedHashMap<>();
        for (GroupHistory group : checker.groups()) {
            for (GroupCopy founder : group.isRunTime ? Set.<GroupCopy>of() : group.copies) {
                group.copies.stream()
                        .filter(witness -> mustBeTold(founder) && tells(witness, founder))
                        .map(witness -> new Contact(founder, witness))
                        .forEach(contact -> contacts.put(contact, contactsNanos.getOrDefault(contact, now)));
            }
        }
        contactsNanos = contacts;
        contacts.forEach((contact, sinceNanos) -> {
            long connectedNanos = run.reachability().connectedNanos(contact.founder.host, contact.witness.host);
            if (Math.min(now - sinceNanos, connectedNanos) > callNanos()) {
                told.add(contact.founder);
            }
        });
        for (GroupCopy founder : told) {
            checker.require(
                    !(founder.isKept() && founder.runs() && founder.isSoleFounder() && founder.status.isLeader()),
                    founder.group,
                    "a wiped founder leads alone within reach of a member",
                    founder);
        }
    }

    /** A disk that fails may not keep the news. */
    private boolean mustBeTold(GroupCopy founder) {
        return founder.isKept()
                && founder.runs()
                && !founder.host.hasDiskFault()
                && (founder.isSoleFounder() || isEmpty(founder, founder.status));
    }

    private static boolean isEmpty(GroupCopy copy, Status status) {
        return copy.isFounder && !copy.isRecovered() && status.configurationIndex() == 0;
    }

    private boolean tells(GroupCopy witness, GroupCopy founder) {
        if (!isMember(witness)) {
            return false;
        }
        if (!knowsOtherDisk(witness, founder.id(), founder.incarnation)) {
            // A recovery has removed the lost founders, so the survivor has no incarnation of them, and never calls.
            return witness.isRecovered() && isAskedBy(witness, founder);
        }
        boolean needsLeader = founder.isSoleFounder() && replaces(founder, witness);
        return (calls(witness.status, founder.id()) && (witness.status.isLeader() || !needsLeader))
                || isAskedBy(witness, founder);
    }

    /** A log from a backup is meant to replace the old one, unless the old one began with the same flags. */
    private boolean replaces(GroupCopy founder, GroupCopy witness) {
        return founder.gotBackup || (run.initialBackup().isPresent() && witness.isRecovered());
    }

    /** Returns whether a copy leads, and calls a member whose disk is not the one that it has recorded. */
    boolean callsAsLeader(GroupCopy witness, NodeId wiped) {
        return isMember(witness)
                && witness.status.isLeader()
                && calls(witness.status, wiped)
                && knowsOtherDisk(witness, wiped, 0);
    }

    private static boolean knowsOtherDisk(GroupCopy copy, NodeId node, long incarnation) {
        long recorded = copy.status
                .configuration()
                .member(node)
                .map(Member::incarnation)
                .orElse(0L);
        return recorded != 0 && recorded != incarnation;
    }

    /** A survivor that has stored a plan no longer talks to the old cluster. */
    private boolean isMember(GroupCopy copy) {
        return copy.isKept()
                && copy.runs()
                && copy.logId != 0
                && copy.group.isOfFirstLog(copy)
                && copy.status.configurationIndex() > 0
                && !run.recovery().isRecovering()
                && (copy.isRecovered() || !copy.host.hasRunSince(run.recovery().endedNanos()));
    }

    private static boolean calls(Status status, NodeId member) {
        return status.isLeader()
                ? !status.asleep()
                : status.role() == Status.RoleName.PRE_CANDIDATE
                        && status.configuration().isVoter(member);
    }

    /**
     * An empty founder asks the other founders for their votes. That of a fixed group may lack the permit. One with a backup only
     * waits for a cluster with another id.
     */
    private boolean isAskedBy(GroupCopy witness, GroupCopy founder) {
        return founder.group == checker.root()
                && founder.status.configuration().isVoter(witness.id())
                && !(run.initialBackup().isPresent() && witness.isRecovered());
    }

    /** Checks a copy that has become leader, with its status before that. */
    void elected(GroupCopy leader, Status before) {
        GroupHistory group = leader.group;
        if (group.isRunTime || !isEmpty(leader, before)) {
            return;
        }
        // A founder with first entries continues an election that was checked.
        boolean isFirstLeader = before.lastIndex() < before.firstIndex();
        if (isFirstLeader && waitsForAll(group)) {
            group.founders.stream()
                    .filter(other -> !other.equals(leader.id()))
                    .forEach(other -> requireEmpty(leader, other));
        }
        if (group.logs.isEmpty()) {
            return;
        }
        boolean reachesWitness = group.copies.stream()
                .filter(witness -> isMember(witness) && group.founders.contains(witness.id()))
                .filter(witness -> isFirstLeader || knowsOtherDisk(witness, leader.id(), leader.incarnation))
                .anyMatch(witness -> couldAsk(leader, witness));
        checker.require(
                !told.contains(leader) && !reachesWitness,
                group,
                "a wiped founder founds a log within reach of a member",
                leader);
    }

    /** Returns whether a witness has served a founder for the time of a call, or ever since the founder's process began. */
    private boolean couldAsk(GroupCopy founder, GroupCopy witness) {
        long nanos = Math.min(callNanos(), founder.host.uptimeNanos());
        // A connection that is reset at the wrong moment makes a member look unreachable.
        return run.connections().resets() == 0
                && witness.runsSinceNanos + nanos < run.eventQueue().now()
                && run.reachability().servingNanos(founder.host, witness.host) > nanos;
    }

    /** A fixed group needs the permit of the catalog, so it is always added to a cluster that has a log, and keeps the majority. */
    private boolean waitsForAll(GroupHistory group) {
        return run.settings().bootstrap() == Bootstrap.ALL && group == checker.root();
    }

    /** Checks that a founder can have told the process of a first leader that it is empty. Nothing excuses that. */
    private void requireEmpty(GroupCopy leader, NodeId founder) {
        long now = run.eventQueue().now();
        long startedNanos = now - leader.host.uptimeNanos();
        List<GroupCopy> copies = leader.group.copies.stream()
                .filter(copy -> copy.id().equals(founder))
                .toList();
        copies.forEach(copy -> copy.ranUntil(now));
        Object facts = leader + " without " + founder;
        KitInternals.require(
                copies.stream()
                        .noneMatch(
                                copy -> copy.isKept() && copy.logId != 0 && copy.emptyUntilNanos < now - callNanos()),
                "founders that wait for all found a log beside the data of one: " + facts);
        KitInternals.require(
                copies.stream().anyMatch(copy -> copy.emptyUntilNanos >= startedNanos)
                        && !run.nemesis().areCutSince(leader.id(), founder, startedNanos),
                "founders that wait for all found a log without the response of one: " + facts);
    }

    /** Returns why a group may have a second log, whose election has passed these checks. */
    LifecycleExcuse excuseOfSecondLog(GroupHistory group) {
        if (group.founders.size() == 1) {
            return LifecycleExcuse.SOLE_FOUNDER_NOT_CALLED;
        }
        if (waitsForAll(group)) {
            return LifecycleExcuse.ALL_FOUNDERS_EMPTY;
        }
        return group == checker.root()
                ? LifecycleExcuse.FOUNDERS_OUT_OF_REACH
                : LifecycleExcuse.LATER_GROUP_OUT_OF_REACH;
    }
}
