package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.Member;
import io.raftlite.Status;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that wiped founders found no second log within reach of a <em>witness</em>: a member of the first log that has recorded
 * another disk for them. It goes by who could reach whom, not by what a node has noticed.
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
    private long callNanos() {
        return 4 * run.settings().electionTimeout().toNanos() + 2 * SECOND;
    }

    /** Called once a second. */
    void tick() {
        long now = run.eventQueue().now();
        Map<Contact, Long> contacts = new LinkedHashMap<>();
        for (GroupHistory group : checker.groups()) {
            for (GroupCopy founder : group.isRunTime ? Set.<GroupCopy>of() : group.copies) {
                group.copies.stream()
                        .filter(witness -> mustBeTold(founder) && isWitness(witness, founder))
                        .filter(witness -> calls(witness.status, founder) || isAskedBy(witness, founder))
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

    /** A survivor that has stored a plan no longer talks to the old cluster. */
    private boolean isWitness(GroupCopy copy, GroupCopy founder) {
        long recorded = copy.status
                .configuration()
                .member(founder.id())
                .map(Member::incarnation)
                .orElse(0L);
        return copy.isKept()
                && copy.runs()
                && copy.logId != 0
                && copy.group.isOfFirstLog(copy)
                && recorded != 0
                && recorded != founder.incarnation
                && copy.status.configurationIndex() > 0
                && !run.recovery().isRecovering()
                && (copy.isRecovered() || !copy.host.hasRunSince(run.recovery().endedNanos()));
    }

    private static boolean calls(Status status, GroupCopy member) {
        return status.isLeader()
                ? !status.asleep()
                : status.role() == Status.RoleName.PRE_CANDIDATE
                        && status.configuration().isVoter(member.id());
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
        if (leader.group.isRunTime || leader.group.logs.isEmpty() || !isEmpty(leader, before)) {
            return;
        }
        // A connection that is reset at the wrong moment makes a member look unreachable.
        boolean reachesWitness = run.connections().resets() == 0
                && leader.group.copies.stream()
                        .anyMatch(witness -> isWitness(witness, leader)
                                && leader.group.founders.contains(witness.id())
                                && witness.runsSinceNanos + callNanos()
                                        < run.eventQueue().now()
                                && run.reachability().servingNanos(leader.host, witness.host) > callNanos());
        checker.require(
                !told.contains(leader) && !reachesWitness,
                leader.group,
                "a wiped founder founds a log within reach of a member",
                leader);
    }
}
