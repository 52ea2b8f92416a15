package io.raftlite.sim.lifecycle;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.catalog.Catalog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks that a copy neither serves nor elects once it must have seen proof that it is outdated. It goes by who could reach whom, and
 * for how long, not by what a node has noticed.
 *
 * <p>Until then, the voters of an old configuration may elect a leader, and so begin a <em>fork</em> of the log. The other checkers do
 * not see the copies in a fork, and keep all their checks for the rest of the group.
 */
final class OldCopyChecker {
    enum Proof {
        /** It has asked a member for its vote that has committed its removal. */
        REMOVAL,
        /** The leader of a later configuration has called it. */
        LEADER,
        /** Its node has had, or could ask for, a catalog that excludes it. */
        CATALOG
    }

    private record Contact(GroupCopy copy, GroupCopy witness, Proof proof) {}

    private record Leadership(GroupHistory group, NodeId leader, long term) {}

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final Map<GroupCopy, Proof> proofs = new LinkedHashMap<>();
    private final Set<Leadership> forks = new HashSet<>();

    /** The highest commit index outside of forks, for each group that has had an old copy. */
    private final Map<GroupHistory, Long> commitIndexes = new HashMap<>();

    /** Since when each contact has lasted. */
    private Map<Contact, Long> contactsNanos = new LinkedHashMap<>();

    OldCopyChecker(LifecycleRun run, LifecycleChecker checker) {
        this.run = run;
        this.checker = checker;
    }

    /** Returns how long a contact may last before the copy has stored its proof. */
    long proofNanos() {
        return Math.max(checker.founders().callNanos(), LifecycleChecker.LEARNING_NANOS);
    }

    boolean hasProof(GroupCopy copy) {
        return proofs.containsKey(copy);
    }

    /** Records that a rollback brings an earlier state of a copy back. */
    void rolledBack(GroupCopy copy) {
        GroupHistory group = copy.group;
        group.copies.stream()
                .filter(other -> !other.isInFork && !other.isLost() && group.isOfFirstLog(other))
                .forEach(other -> commitIndexes.merge(group, other.status.commitIndex(), Math::max));
        proofs.remove(copy);
        copy.rollBack();
    }

    /** Records a new copy. A catalog in a fork may not know that a group was founded or deleted, so this log is part of that fork. */
    void begins(GroupCopy copy) {
        GroupCopy catalog = copy.host.copy(Catalog.NAME);
        boolean foundsAgain =
                copy.isFounder && copy.group.isRunTime && (!copy.group.logs.isEmpty() || copy.group.isDeleted);
        if (foundsAgain && catalog != null && catalog.isInFork) {
            copy.isOld = true;
            copy.isInFork = true;
        }
    }

    /** Called once a second. */
    void tick() {
        if (run.hasFaults() || run.recovery().hasBegun()) {
            return;
        }
        long now = run.eventQueue().now();
        Map<Contact, Long> contacts = new LinkedHashMap<>();
        run.hosts().stream()
                .flatMap(host -> host.copies().stream())
                .filter(copy -> copy.isKept() && copy.group.isOfFirstLog(copy))
                .flatMap(copy -> contactsOf(copy).stream())
                .forEach(contact -> contacts.put(contact, contactsNanos.getOrDefault(contact, now)));
        contactsNanos = contacts;
        contacts.forEach((contact, sinceNanos) -> {
            long connectedNanos = run.reachability().connectedNanos(contact.copy.host, contact.witness.host);
            if (Math.min(now - sinceNanos, connectedNanos) > proofNanos()
                    && proofs.putIfAbsent(contact.copy, contact.proof) == null) {
                run.note(() -> contact.copy + " must have seen proof: " + contact.proof);
                run.count("proof " + contact.proof);
            }
        });
        proofs.keySet().removeIf(copy -> !copy.isKept());
    }

    private List<Contact> contactsOf(GroupCopy copy) {
        GroupHistory group = copy.group;
        if (copy.isOld && isExcludedByCatalog(copy) && seesCatalog(copy.host)) {
            return List.of(new Contact(copy, copy, Proof.CATALOG));
        }
        if (!copy.runs()
                || group.isDeleted
                || (!copy.isInFork && copy.status.configurationIndex() >= group.committedIndex)) {
            return List.of();
        }
        Proof proof = group.committed.contains(copy.id()) ? Proof.LEADER : Proof.REMOVAL;
        return group.copies.stream()
                .filter(witness -> witness != copy && isUpToDate(witness))
                .filter(witness -> proof == Proof.LEADER ? calls(witness, copy) : asksForVote(copy, witness))
                .map(witness -> new Contact(copy, witness, proof))
                .toList();
    }

    private static boolean isExcludedByCatalog(GroupCopy copy) {
        GroupHistory group = copy.group;
        return group.isRunTime && (group.isDeleted || !group.committed.contains(copy.id()));
    }

    private boolean seesCatalog(LifecycleHost host) {
        GroupCopy own = host.copy(Catalog.NAME);
        return checker.reachesMember(host)
                || (own != null && !own.isInFork && checker.catalogs().isLatest(host));
    }

    private static boolean isUpToDate(GroupCopy copy) {
        GroupHistory group = copy.group;
        return copy.isKept()
                && copy.runs()
                && !copy.isInFork
                && group.isOfFirstLog(copy)
                && group.committed.contains(copy.id())
                && copy.status.commitIndex() >= group.committedIndex;
    }

    /**
     * A quiescent leader calls nobody, so a contact begins only while the leader is awake and connected. A copy without a log id has applied
     * no command, and cannot tell which log a bar is of.
     */
    private boolean calls(GroupCopy witness, GroupCopy copy) {
        return witness.status.isLeader()
                && copy.logId != 0
                && (copy.isInFork || (copy.isOld && copy.isBarred))
                && run.reachability().connectedNanos(copy.host, witness.host)
                        > run.settings().electionTimeout().toNanos()
                && (!witness.status.asleep() || contactsNanos.containsKey(new Contact(copy, witness, Proof.LEADER)));
    }

    private static boolean asksForVote(GroupCopy copy, GroupCopy witness) {
        Configuration own = copy.status.configuration();
        return copy.status.leader().isNone() && copy.logId != 0 && isVoterIn(own, copy) && isVoterIn(own, witness);
    }

    private static boolean isVoterIn(Configuration configuration, GroupCopy copy) {
        return configuration.isVoter(copy.id())
                && configuration.member(copy.id()).orElseThrow().incarnation() == copy.incarnation;
    }

    /** Checks a new status of a copy, and notes whether the copy is in a fork. */
    void stepped(GroupCopy copy, Status status) {
        GroupHistory group = copy.group;
        boolean isBehind = group.isDeleted || status.configurationIndex() < group.committedIndex;
        boolean followsFork = forks.contains(new Leadership(group, status.leader(), status.term()));
        if (!status.isLeader()
                && !followsFork
                && !isBehind
                && status.configuration().equals(group.committed)) {
            copy.isInFork = false;
            proofs.remove(copy);
        }
        Long commitIndex = commitIndexes.get(group);
        if (commitIndex == null || !copy.isCurrent()) {
            return;
        }
        boolean isElected = status.isLeader() && !(copy.status.isLeader() && copy.status.term() == status.term());
        // The last entry of a new leader is its own.
        if (isElected && (copy.isInFork || isBehind || status.lastIndex() <= commitIndex)) {
            electedWithoutCommittedEntries(copy, status);
        }
        copy.isInFork |= followsFork && isBehind;
        if (!copy.isInFork) {
            commitIndexes.put(group, Math.max(commitIndex, status.commitIndex()));
            copy.isOld &= isBehind || status.durableIndex() < Math.max(commitIndex, copy.forgottenIndex);
        }
    }

    private void electedWithoutCommittedEntries(GroupCopy leader, Status status) {
        GroupHistory group = leader.group;
        List<NodeId> voters = status.configuration().voters();
        Predicate<GroupCopy> mayVote = copy ->
                !hasProof(copy) && (copy.isOld || copy.isInFork || copy.status.commitIndex() < status.lastIndex());
        checker.require(
                !hasProof(leader) && isMajority(group, voters, mayVote),
                group,
                "a copy that has seen proof helps an old configuration to elect",
                leader + " leads " + voters);
        run.note(() -> leader + " leads " + voters + " in term " + status.term() + " without committed entries");
        if (!group.isDeleted && isMajority(group, group.committed.voters(), mayVote)) {
            group.hasUnnoticedOldCopy |= group.copies.stream().anyMatch(copy -> copy.isKept() && copy.isOld);
            return;
        }
        run.excuse(
                voters.size() == 1 ? LifecycleExcuse.OLD_SOLE_VOTER : LifecycleExcuse.OLD_MAJORITY_WITHOUT_PROOF, true);
        forks.add(new Leadership(group, leader.id(), status.term()));
        leader.isInFork = true;
    }

    private static boolean isMajority(GroupHistory group, List<NodeId> voters, Predicate<GroupCopy> counts) {
        return 2
                        * voters.stream()
                                .filter(voter ->
                                        group.copyAt(voter).filter(counts).isPresent())
                                .count()
                > voters.size();
    }

    /** Records that a call begins, and returns what checks a result from the copy's own state, or from a fork. */
    Runnable serves(GroupCopy copy) {
        Proof proof = proofs.get(copy);
        return () -> checker.require(
                proof == null || !hasProof(copy),
                copy.group,
                "a copy serves after it has seen proof that it is outdated",
                copy + ", " + proof);
    }
}
