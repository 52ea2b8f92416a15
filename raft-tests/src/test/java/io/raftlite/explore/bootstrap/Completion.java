package io.raftlite.explore.bootstrap;

import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Reason;
import io.raftlite.explore.bootstrap.Step.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks liveness: it ends the faults, lets the operator and the nodes act in fair rounds, and requires the {@link Goal}. */
final class Completion {
    private static final int MAX_ROUNDS = 8;
    private static final Set<Kind> FAIR =
            EnumSet.of(Kind.OPEN, Kind.TIMEOUT, Kind.ASK, Kind.CALL, Kind.EXPIRE, Kind.ELECT, Kind.ADD);

    private final List<Step> round;

    /** Only the states of the search count for the report, so these steps have a checker of their own. */
    private final Checker checker = new Checker();

    /** The fingerprints of the states from which the goal was reached. */
    private final Set<Long> completed = new HashSet<>();

    Completion(List<Step> steps) {
        this.round = steps.stream()
                .filter(step -> FAIR.contains(step.kind()))
                .sorted(Comparator.comparing(Step::kind))
                .toList();
    }

    /** Returns the first state of a scope. */
    World begin(BootstrapScope scope) {
        World world = new World(scope, checker);
        scope.running().ifPresent(flags -> {
            startAll(world, flags, 0);
            runRound(world);
            Node leader = Arrays.stream(world.nodes)
                    .filter(node -> node.isLeader)
                    .findFirst()
                    .orElseThrow();
            Arrays.stream(world.nodes).skip(scope.founders()).forEach(node -> Lifecycle.join(world, node, leader));
            runRound(world);
        });
        return world;
    }

    void check(World reached) {
        Goal goal = reached.scope.goal();
        int recovery = goal == Goal.RECOVERY ? latestRecovery(reached) : 0;
        if (goal == Goal.NONE || (goal == Goal.RECOVERY && recovery < Node.RECOVERY)) {
            return;
        }
        World world = new World(reached, checker);
        world.endFaults();
        List<Long> passed = new ArrayList<>();
        int givenUp = 0;
        while (!completed.contains(Fingerprint.of(world)) && !isReached(world, recovery)) {
            if (passed.size() == MAX_ROUNDS) {
                throw new Checker.Violation(
                        "the goal is not reached after the faults have stopped: it stays at\n" + world);
            }
            passed.add(Fingerprint.of(world));
            givenUp |= operate(world, recovery);
            startAll(world, goal == Goal.RESTORE ? Flags.RESTORE : Flags.USUAL, givenUp);
            Gathering.decideAll(world);
            runRound(world);
        }
        completed.addAll(passed);
    }

    private static int latestRecovery(World world) {
        return Arrays.stream(world.nodes)
                .mapToInt(node -> Math.max(node.plan, node.cluster))
                .max()
                .orElseThrow();
    }

    private static boolean isReached(World world, int recovery) {
        List<Node> founders = Arrays.asList(world.nodes).subList(0, world.scope.founders());
        Goal goal = world.scope.goal();
        int cluster = goal == Goal.RECOVERY ? recovery : (goal == Goal.RESTORE ? Flags.RESTORE : Flags.USUAL).cluster();
        Node leader = Arrays.stream(world.nodes)
                .filter(node -> node.isLeader && node.cluster == cluster)
                .findFirst()
                .orElse(null);
        if (leader == null) {
            return false;
        }
        if (goal != Goal.RECOVERY) {
            return founders.stream().allMatch(node -> Replication.sharesLog(world, leader, node));
        }
        // An empty founder asks only founders.
        boolean isFindable = founders.stream().anyMatch(node -> node.isServing() && node.isRecovered());
        return !isFindable
                || founders.stream()
                        .noneMatch(node -> node.flags == null || (node.log == null && node.flags != Flags.JOIN));
    }

    /** Stops the nodes that need another start, and returns those whose data the operator gives up. */
    private static int operate(World world, int recovery) {
        int givenUp = 0;
        for (Node node : world.nodes) {
            Decision decision = node.decision;
            if (world.scope.goal() == Goal.RESTORE && node.flags != Flags.RESTORE && node.flags != null) {
                Lifecycle.wipe(world, node);
            } else if (decision != null && decision.reason() == Reason.RECOVERED_CLUSTER) {
                Lifecycle.stop(world, node);
            } else if (node.plan != 0 && node.plan == recovery) {
                if (decision != null && decision.reason() == Reason.LOST_NODE_HAS_LOG) {
                    givenUp |= decision.nodes().stream()
                            .mapToInt(id -> 1 << Node.IDS.indexOf(id))
                            .sum();
                }
                Lifecycle.stop(world, node);
            }
        }
        return givenUp;
    }

    private static void startAll(World world, Flags flags, int givenUp) {
        for (Node node : world.nodes) {
            if (node.isIn(givenUp)) {
                Lifecycle.stop(world, node);
            }
        }
        for (Node node : world.nodes) {
            if (node.flags == null && node.isIn(world.founders())) {
                Lifecycle.format(node, flags, flags.cluster());
            }
            if (Lifecycle.canRestart(node) && !node.isIn(givenUp)) {
                Lifecycle.start(world, node);
            }
        }
        Replication.checkQuorums(world);
    }

    private void runRound(World world) {
        for (Step step : round) {
            if (step.isPossible(world)) {
                step.apply(world);
            }
        }
    }
}
