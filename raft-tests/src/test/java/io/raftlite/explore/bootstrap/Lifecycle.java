package io.raftlite.explore.bootstrap;

import io.raftlite.NodeId;
import io.raftlite.bootstrap.BootstrapRule;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.Reason;
import io.raftlite.explore.bootstrap.Node.State;
import io.raftlite.explore.bootstrap.Step.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;

/** What operators and faults do to nodes. The start of a node follows {@code PlanApplier} and {@code LostNodeProbe}. */
final class Lifecycle {

    private Lifecycle() {}

    static List<Step> steps(BootstrapScope scope) {
        List<Step> steps = new ArrayList<>();
        for (int node = 0; node < scope.nodes(); node++) {
            steps.addAll(starts(scope, node));
            steps.addAll(operations(scope, node));
            steps.add(cut(node, (1 << scope.nodes()) - 1 - (1 << node)));
            for (int other = 0; other < node; other++) {
                steps.add(cut(node, 1 << other));
            }
        }
        steps.add(new Step(Kind.HEAL, "the network heals", World::isCut, World::heal));
        steps.add(new Step(Kind.PERMIT, "the catalog gives its permit", world -> true, Gathering::decideAll));
        return steps;
    }

    private static List<Step> starts(BootstrapScope scope, int index) {
        List<Step> steps = new ArrayList<>();
        for (Kind kind : List.of(Kind.START, Kind.SLOW_START)) {
            String starts = kind == Kind.START ? "starts" : "starts slowly";
            BiConsumer<World, Node> start =
                    kind == Kind.START ? Lifecycle::start : (world, node) -> node.process = State.STARTING;
            steps.add(step(kind, index, starts + " again", (world, node) -> canRestart(node), start));
            for (Flags flags : index < scope.founders() ? scope.flags() : List.<Flags>of()) {
                steps.add(step(
                        kind,
                        index,
                        starts + " with " + flags.text,
                        (world, node) -> node.flags == null,
                        (world, node) -> {
                            format(node, flags, flags.cluster());
                            start.accept(world, node);
                        }));
            }
        }
        for (int other = 0; other < scope.nodes(); other++) {
            int leader = other;
            steps.add(step(
                    Kind.JOIN,
                    index,
                    "starts with --join " + Node.IDS.get(leader),
                    (world, node) -> node.flags == null
                            && world.nodes[leader].isLeader
                            && world.isConnected(node, world.nodes[leader]),
                    (world, node) -> join(world, node, world.nodes[leader])));
        }
        steps.add(step(
                Kind.OPEN,
                index,
                "opens its group",
                (world, node) -> node.process == State.STARTING,
                Lifecycle::start));
        steps.add(step(
                Kind.TIMEOUT,
                index,
                "stops waiting for the lost nodes, and holds its plan back",
                (world, node) -> node.process == State.STARTING && node.decision != null,
                (world, node) -> node.process = State.OPEN));
        return steps;
    }

    private static List<Step> operations(BootstrapScope scope, int index) {
        return List.of(
                step(Kind.STOP, index, "stops", (world, node) -> node.process != State.DOWN, Lifecycle::stop),
                step(
                        Kind.WIPE,
                        index,
                        "loses its disk",
                        (world, node) -> node.flags != null && !scope.goal().needsDiskOf(node),
                        Lifecycle::wipe),
                step(
                        Kind.RECOVER,
                        index,
                        "is recovered with the members that it reaches",
                        Lifecycle::lacksQuorum,
                        Lifecycle::storePlan),
                step(
                        Kind.RESTORE,
                        index,
                        "gets a backup restored into its log",
                        (world, node) -> node.isLeader && node.flags == Flags.USUAL,
                        (world, node) ->
                                Replication.commit(world, node, node.log().restored())));
    }

    private static Step step(
            Kind kind, int node, String text, BiPredicate<World, Node> condition, BiConsumer<World, Node> effect) {
        return new Step(
                kind,
                Node.IDS.get(node) + " " + text,
                world -> condition.test(world, world.nodes[node]),
                world -> effect.accept(world, world.nodes[node]));
    }

    private static Step cut(int index, int others) {
        return step(
                Kind.CUT,
                index,
                "is cut off from " + World.names(others),
                (world, node) -> true,
                (world, node) -> world.cut(node, others));
    }

    static boolean canRestart(Node node) {
        return node.process == State.DOWN && node.flags != null && !node.isCondemned;
    }

    static void format(Node node, Flags flags, int cluster) {
        node.flags = flags;
        node.cluster = cluster;
    }

    static void join(World world, Node node, Node leader) {
        format(node, Flags.JOIN, leader.cluster);
        start(world, node);
    }

    /** Opens the group of a node, unless its plan waits for a lost node that is starting. */
    static void start(World world, Node node) {
        node.process = State.OPEN;
        if (node.plan != 0) {
            applyPlan(world, node);
            return;
        }
        int recovered = node.isEmptyFounder() ? recoveredCluster(world, node) : 0;
        if (recovered != 0) {
            format(node, Flags.JOIN, recovered);
        }
        Gathering.decide(world, node);
    }

    /** Returns the latest recovered cluster that another founder reports, or has a plan for; 0 for none. */
    private static int recoveredCluster(World world, Node node) {
        int latest = 0;
        for (Node other : world.nodes) {
            if (other.isIn(world.founders())
                    && other.process == State.OPEN
                    && world.isConnected(node, other)
                    && other.log != null) {
                latest = Math.max(latest, other.isRecovered() ? Math.max(other.cluster, other.plan) : other.plan);
            }
        }
        return latest;
    }

    static void stop(World world, Node node) {
        node.process = State.DOWN;
        node.isLeader = false;
        node.decision = null;
        node.forgetEvidence();
        if (world.late instanceof World.LateResponse response && response.to() == node.index) {
            world.late = null;
        }
    }

    static void wipe(World world, Node node) {
        stop(world, node);
        Node blank = new Node(node.index);
        blank.incarnation = node.incarnation + 1;
        world.nodes[node.index] = blank;
    }

    private static boolean lacksQuorum(World world, Node node) {
        return node.isServing()
                && node.hasCommittedLog()
                && !Replication.hasLeader(world, node)
                && !node.log().isQuorum(survivors(world, node));
    }

    private static int survivors(World world, Node asked) {
        int survivors = 0;
        for (Node node : world.nodes) {
            survivors |= Replication.sharesLog(world, asked, node) ? node.bit() : 0;
        }
        return survivors;
    }

    private static void storePlan(World world, Node asked) {
        int survivors = survivors(world, asked);
        for (Node node : world.nodes) {
            if (node.isIn(survivors)) {
                node.plan = node.cluster * Node.RECOVERY + survivors;
                node.isLeader = false;
                node.decision = null;
            }
        }
    }

    private static void applyPlan(World world, Node node) {
        int survivors = node.plan % Node.RECOVERY;
        int lost = (node.log().voters() | (node.flags == Flags.JOIN ? 0 : world.founders())) & ~survivors;
        Map<NodeId, Evidence> evidence = new TreeMap<>();
        for (Node other : world.nodes) {
            if (other.isIn(lost)) {
                evidence.put(other.id(), probe(world, node, other));
            }
        }
        Decision decision = BootstrapRule.decide(LocalState.planned(List.copyOf(evidence.keySet())), evidence);
        world.checker.onPlanDecided(world, node, lost, decision);
        node.decision = decision;
        if (decision.reason() == Reason.LOST_NODE_STARTING) {
            node.process = State.STARTING;
        } else if (decision.action() != Reason.Action.WAIT) {
            node.cluster = node.plan;
            node.plan = 0;
            node.log = node.log().forcedTo(survivors);
            Gathering.decide(world, node);
        }
    }

    private static Evidence probe(World world, Node survivor, Node lost) {
        if (lost.process == State.DOWN || !world.isConnected(survivor, lost)) {
            return Evidence.UNREACHABLE;
        }
        if (lost.process == State.STARTING) {
            return Evidence.STARTING;
        }
        // The real probe calls each copy a LOG. The rule must not care, and a mutant needs the difference.
        Evidence.Kind kind = lost.isRecovered() ? Evidence.Kind.RECOVERED_LOG : Evidence.Kind.LOG;
        return lost.log == null ? Evidence.EMPTY : new Evidence(kind, lost.cluster == survivor.plan, false, false, "");
    }
}
