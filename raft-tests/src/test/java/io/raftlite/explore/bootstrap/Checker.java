package io.raftlite.explore.bootstrap;

import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.Reason;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Judges each step by the facts of the model: what the disks have, who reaches whom, and which messages a node has received.
 *
 * <p>A log can only get its first write after a first election, a victory of first entries, or the application of a plan. So of two
 * logs with writes, the later one has passed one of these checks, which need an {@link Excuse} for each disk with another log.
 */
final class Checker {

    /** A guarantee does not hold. */
    static final class Violation extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        Violation(String message) {
            super(message);
        }
    }

    final Set<Reason> reasons = EnumSet.noneOf(Reason.class);
    final Map<Excuse, Long> excuses = new EnumMap<>(Excuse.class);

    /** Takes a message that an empty founder, or one that has begun alone, has received. */
    void onEvidence(World world, Node node, Evidence evidence) {
        boolean isLedBesideSoleFounder = world.scope.founders() == 1 && evidence.hasLeader();
        node.isWarned |= evidence.knowsOtherDisk() && (!isReplacement(node, evidence) || isLedBesideSoleFounder);
    }

    /** Returns whether the operator has shown that the log of a node is to replace the sender's. */
    private static boolean isReplacement(Node node, Evidence sender) {
        return (node.log != null && node.log.isRestored()) || (node.flags != Flags.USUAL && !sender.isOfSameCluster());
    }

    void onDecided(Node node, Decision decision) {
        reasons.add(decision.reason());
        boolean halts = decision.action() == Reason.Action.HALT;
        if (halts && !node.isWarned) {
            throw new Violation("a node halts without cause: " + node.id());
        }
        if (!halts && node.isWarned && node.isLeader && node.log().voters() == node.bit() && !node.isRecovered()) {
            throw new Violation("a sole founder serves beside its members: " + node.id());
        }
    }

    /** Checks an election among empty logs. */
    void onBootstrap(World world, List<Node> voters) {
        if (voters.stream().anyMatch(voter -> voter.isWarned)) {
            throw new Violation("a founder bootstraps a log although a member knows it with another disk");
        }
        List<Node> holders = holders(world);
        if (holders.isEmpty() && world.hasAcknowledged) {
            count(world, Excuse.NO_COPY_LEFT);
        }
        for (Node holder : holders) {
            count(world, voters.size() == 1 ? ofSoleFounder(voters.get(0), holder) : ofFounders(world, voters, holder));
        }
    }

    private static List<Node> holders(World world) {
        return Arrays.stream(world.nodes).filter(Node::hasCommittedLog).toList();
    }

    private static Excuse ofSoleFounder(Node founder, Node holder) {
        Evidence call = founder.callOf(holder);
        if (call == null) {
            return Excuse.SOLE_FOUNDER_NOT_CALLED;
        }
        if (!isReplacement(founder, call) || call.hasLeader()) {
            throw new Violation("a sole founder bootstraps a log although a member calls it: " + holder.id());
        }
        return Excuse.REPLACED_WITHOUT_LEADER;
    }

    private static Excuse ofFounders(World world, List<Node> voters, Node holder) {
        if (voters.stream().anyMatch(voter -> hasLog(voter.callOf(holder)) || hasLog(voter.responseOf(holder)))) {
            throw new Violation("founders bootstrap a log beside data that they know of: at " + holder.id());
        }
        if (!holder.isIn(world.founders())) {
            return Excuse.JOINED_NODE_SILENT;
        }
        if (voters.stream().anyMatch(voter -> voter.responseOf(holder) == null)) {
            throw new Violation("founders bootstrap a log before they have asked a founder with data: " + holder.id());
        }
        if (voters.stream().anyMatch(voter -> Evidence.UNREACHABLE.equals(voter.responseOf(holder)))) {
            return Excuse.FOUNDER_UNREACHABLE;
        }
        if (voters.stream().anyMatch(voter -> Evidence.STARTING.equals(voter.responseOf(holder)))) {
            return Excuse.FOUNDER_NOT_OPEN;
        }
        throw new Violation("founders bootstrap a log on outdated responses: of " + holder.id());
    }

    private static boolean hasLog(@Nullable Evidence evidence) {
        return evidence != null && evidence.hasLog();
    }

    /** Checks the election of a candidate that has only first entries. Only a missing founder and the mark of a disk prevent it. */
    void onFirstEntriesWin(World world, int voters) {
        if (!world.hasAcknowledged) {
            return;
        }
        List<Node> nodes =
                Arrays.stream(world.nodes).filter(node -> node.isIn(voters)).toList();
        if (nodes.stream().anyMatch(voter -> voter.isWarned && voter.log == null)) {
            throw new Violation("first entries win with the vote of a disk that a member has warned");
        }
        if (nodes.stream().allMatch(voter -> voter.incarnation == 1)) {
            throw new Violation("two logs acknowledge writes although no voter has lost a disk");
        }
        count(world, holders(world).isEmpty() ? Excuse.NO_COPY_LEFT : Excuse.FIRST_ENTRIES);
    }

    /** Checks what a survivor does with its plan, after it has asked the {@code lost} nodes. */
    void onPlanDecided(World world, Node survivor, int lost, Decision decision) {
        reasons.add(decision.reason());
        List<Node> withData = Arrays.stream(world.nodes)
                .filter(node ->
                        node.log != null && node.cluster != survivor.plan && !node.isIn(survivor.plan % Node.RECOVERY))
                .toList();
        if (decision.action() != Reason.Action.WAIT) {
            withData.forEach(holder -> count(world, ofPlan(world, survivor, lost, holder)));
        } else if (decision.reason() != Reason.LOST_NODE_STARTING && withData.isEmpty()) {
            // Nobody asks again, and the advice is about data that does not exist.
            throw new Violation("a recovery is held back although no lost node has data: at " + survivor.id());
        }
    }

    private static Excuse ofPlan(World world, Node survivor, int lost, Node holder) {
        if (!holder.isIn(lost)) {
            return Excuse.LOST_NODE_UNKNOWN;
        }
        if (holder.process != Node.State.DOWN && world.isConnected(survivor, holder)) {
            throw new Violation("a survivor applies its plan beside a lost node with data: " + holder.id());
        }
        return Excuse.LOST_NODE_UNREACHABLE;
    }

    private void count(World world, Excuse excuse) {
        if (!excuse.holdsWith(world.scope.policy())) {
            throw new Violation("founders that wait for all bootstrap a log beside a founder with data: " + excuse);
        }
        excuses.merge(excuse, 1L, Long::sum);
    }
}
