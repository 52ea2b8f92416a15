package io.raftlite.sim.lifecycle;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import java.util.HashSet;
import java.util.Set;

/** Checks that moves keep the number of a group's voters, however they are interrupted, repeated, cancelled or combined. */
final class VoterChecker {
    /** A request names a group by its name, and may be executed at any later time. */
    private record Named(String group, NodeId node) {}

    private final LifecycleChecker checker;

    /** The members that an operator has asked to remove or demote. */
    private final Set<Named> dismissed = new HashSet<>();

    private long requests;

    /** The members that an operator has asked to add or promote. A move to one of them only takes the vote of its source. */
    private final Set<Named> appointed = new HashSet<>();

    /** The nodes that a recovery was told to give up. The groups that keep their quorum remove them afterwards. */
    private final Set<NodeId> lost = new HashSet<>();

    private final Set<NodeId> repaired = new HashSet<>();

    VoterChecker(LifecycleChecker checker) {
        this.checker = checker;
    }

    /** Records a request that changes a member without a move. */
    void requested(String group, String change, NodeId node) {
        requests++;
        (change.equals("add") || change.equals("promote") ? appointed : dismissed).add(new Named(group, node));
    }

    /** Records that a move begins. A target that waits for a vote gets it from its leader, like one that an operator has added. */
    void moves(GroupHistory group, NodeId target) {
        if (group.committed
                .member(target)
                .filter(member -> member.kind() == Member.Kind.JOINING)
                .isPresent()) {
            appointed.add(new Named(group.name, target));
        }
    }

    /** Records that a move is canceled. That removes its target, even if an operator has added it meanwhile. */
    void canceled(GroupHistory group, NodeId target) {
        Named member = new Named(group.name, target);
        if (appointed.contains(member)) {
            dismissed.add(member);
        }
    }

    /** Records that an operator has asked for the repair of a node, which takes its vote for a while. */
    void repairs(NodeId node) {
        repaired.add(node);
    }

    void calledLost(NodeId node) {
        lost.add(node);
    }

    /** Checks the configuration that follows the committed one of a group. */
    void commits(GroupHistory group, Configuration next) {
        Configuration before = group.committed;
        if (!group.isRunTime
                || next.recoveries() != before.recoveries()
                || next.voters().size() >= before.voters().size()) {
            return;
        }
        boolean isRequested = before.voters().stream()
                .anyMatch(voter -> next.voters().contains(voter)
                        ? appointed.contains(new Named(group.name, voter))
                        : dismissed.contains(new Named(group.name, voter))
                                || lost.contains(voter)
                                || (repaired.contains(voter) && next.contains(voter)));
        checker.require(
                isRequested,
                group,
                "a move leaves a group with fewer voters",
                group + " had " + before.voters() + ", and has " + next.voters());
    }

    /** Returns how many changes of members operators have requested. */
    long requests() {
        return requests;
    }
}
