package io.raftlite.explore.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.bootstrap.Reason;
import io.raftlite.explore.bootstrap.Step.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Raft, as far as the beginning of a log needs it. An election and its first commit are one step, unless the leader is interrupted. The
 * shipped {@link Handshake} admits the requests.
 */
final class Replication {

    private Replication() {}

    static List<Step> steps(BootstrapScope scope) {
        List<Step> steps = new ArrayList<>();
        for (int node = 0; node < scope.nodes(); node++) {
            for (int voters = 1; voters < 1 << scope.nodes(); voters++) {
                if ((voters & (1 << node)) != 0) {
                    steps.addAll(elections(node, voters));
                }
            }
            for (int other = 0; other < scope.nodes(); other++) {
                steps.add(addition(node, other));
            }
        }
        return steps;
    }

    private static List<Step> elections(int candidate, int voters) {
        String elect = World.names(voters) + " elect " + Node.IDS.get(candidate);
        List<Step> steps = new ArrayList<>();
        steps.add(new Step(
                Kind.ELECT,
                elect + ", which acknowledges writes",
                world -> canWin(world, world.nodes[candidate], voters),
                world -> elect(world, world.nodes[candidate], voters)));
        for (int reached : Integer.bitCount(voters) > 1 ? List.of(1 << candidate, voters) : List.<Integer>of()) {
            steps.add(new Step(
                    Kind.INTERRUPT,
                    elect + ", which steps down when " + World.names(reached) + " have its first entries",
                    world -> world.nodes[candidate].log == null && canWin(world, world.nodes[candidate], voters),
                    world -> store(world, reached, bootstrap(world, world.nodes[candidate], voters))));
        }
        return steps;
    }

    private static Step addition(int leader, int joiner) {
        return new Step(
                Kind.ADD,
                Node.IDS.get(leader) + " adds " + Node.IDS.get(joiner),
                world -> canAdd(world, world.nodes[leader], world.nodes[joiner]),
                world -> add(world, world.nodes[leader], world.nodes[joiner]));
    }

    /** Only the smallest quorums are tried. The other voters get the log by an append. */
    private static boolean canWin(World world, Node candidate, int voters) {
        int members = candidate.log == null ? world.founders() : candidate.log.voters();
        if (candidate.isLeader
                || (voters & ~members) != 0
                || Integer.bitCount(voters) != Integer.bitCount(members) / 2 + 1) {
            return false;
        }
        for (Node voter : world.nodes) {
            if (voter.isIn(voters) && !votesFor(world, voter, candidate)) {
                return false;
            }
        }
        return true;
    }

    private static boolean votesFor(World world, Node voter, Node candidate) {
        if (!world.isLinked(voter, candidate) || hasLeader(world, voter) || !admits(voter, candidate)) {
            return false;
        }
        // The core keeps a marked or joined disk from voting for the earlier member with its id.
        boolean isSuccessor = voter.isWiped || voter.flags == Flags.JOIN;
        if (candidate.log == null) {
            return voter.log == null
                    && !isSuccessor
                    && voter.decision != null
                    && voter.decision.action() == Reason.Action.BOOTSTRAP;
        }
        if (voter.log == null) {
            boolean isAllowed = voter.decision == null || voter.decision.allowsVoteForEntries();
            return (!isSuccessor && isAllowed) || candidate.log.incarnationOf(voter) == voter.incarnation;
        }
        return voter.log.configurationIndex() <= candidate.log.configurationIndex();
    }

    private static boolean admits(Node receiver, Node sender) {
        return receiver.cluster == sender.cluster
                && receiver.handshakeFor(sender).judge(sender.handshakeTo(receiver), 1) == Handshake.Verdict.ADMITTED;
    }

    private static void elect(World world, Node candidate, int voters) {
        if (candidate.log != null && !candidate.log.isCommitted()) {
            world.checker.onFirstEntriesWin(world, voters);
        }
        Log log = (candidate.log == null ? bootstrap(world, candidate, voters) : candidate.log).committed();
        for (Node voter : world.nodes) {
            log = voter.isIn(voters) ? log.with(voter) : log;
        }
        candidate.isLeader = true;
        world.hasAcknowledged = true;
        store(world, voters, log);
    }

    private static Log bootstrap(World world, Node candidate, int voters) {
        world.checker.onBootstrap(
                world,
                Arrays.stream(world.nodes).filter(node -> node.isIn(voters)).toList());
        world.lastLogId += 2;
        return Log.first(world.lastLogId, world.founders(), candidate);
    }

    private static boolean canAdd(World world, Node leader, Node joiner) {
        return leader.isLeader
                && joiner.flags == Flags.JOIN
                && joiner.log == null
                && joiner.cluster == leader.cluster
                && world.isLinked(leader, joiner);
    }

    /** Gives a member the log if its caller leads and is admitted. */
    static void append(World world, Node caller, Node member) {
        if (caller.isLeader && member.isServing() && admits(member, caller)) {
            add(world, caller, member);
        }
    }

    private static void add(World world, Node leader, Node member) {
        Log log = leader.log().with(member);
        if (!log.equals(leader.log)) {
            commit(world, leader, log);
        }
        store(world, member.bit(), log);
    }

    /** Changes the log of a leader, and of the followers that it reaches. */
    static void commit(World world, Node leader, Log log) {
        store(world, followers(world, leader), log);
    }

    private static void store(World world, int nodes, Log log) {
        for (Node node : world.nodes) {
            if (node.isIn(nodes) && !log.equals(node.log)) {
                node.log = log;
                Gathering.decide(world, node);
            }
        }
    }

    /** Makes each leader without a quorum step down. */
    static void checkQuorums(World world) {
        for (Node node : world.nodes) {
            node.isLeader = node.isLeader && node.log().isQuorum(followers(world, node));
        }
    }

    /** Returns the leader itself too. */
    private static int followers(World world, Node leader) {
        int followers = 0;
        for (Node node : world.nodes) {
            followers |= sharesLog(world, leader, node) ? node.bit() : 0;
        }
        return followers;
    }

    static boolean hasLeader(World world, Node node) {
        for (Node leader : world.nodes) {
            if (leader.isLeader && sharesLog(world, leader, node)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a node with a committed log reaches a member that has a copy of it. */
    static boolean sharesLog(World world, Node node, Node member) {
        return member.hasCommittedLog()
                && world.isLinked(node, member)
                && member.isIn(node.log().voters())
                && admits(member, node);
    }
}
