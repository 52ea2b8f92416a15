package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.client.MovePlan;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.AdminCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The operator of a {@link LifecycleRun} who leaves the choice of nodes to the shipped {@code ClusterAdmin}, while the other operators
 * and the faults go on. Its commands overlap, and are interrupted.
 */
final class LifecyclePlacement {
    enum Operation {
        CREATE_REPLICAS,
        REBALANCE,
        /** Adds a node, and rebalances. */
        GROW,
        /** Moves the groups of a node away, and removes it. */
        SHRINK,
        /** Restarts a node in another zone, and rebalances. */
        CHANGE_ZONE
    }

    /** The other operators leave these groups alone, so that there is something to balance. */
    private static final List<String> OWN_NAMES = List.of("p", "q", "r");

    private static final Duration WAIT = Duration.ofSeconds(20);

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final PlacementSettings settings;
    private final Lots random;
    private final Map<NodeId, String> zones = new TreeMap<>();

    LifecyclePlacement(LifecycleRun run, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.settings = run.settings().placement();
        this.random = random;
        LifecycleSettings.IDS.forEach(id -> zones.put(NodeId.of(id), random.oneOf(settings.zones())));
    }

    /** Returns the zone with which a node starts; empty for none. */
    String zone(NodeId node) {
        return zones.get(node);
    }

    /** Starts the operator, who works until the faults end. */
    void start() {
        if (!settings.isUsed() || !run.hasFaults()) {
            return;
        }
        run.eventQueue().in(random.between(0, settings.operationPauseNanos()), () -> {
            // A second command may begin while this one runs, and plans without knowing its later moves.
            boolean overlaps = random.happens(0.3);
            if (overlaps) {
                start();
            }
            if (mayOperate()) {
                boolean hasGroups = checker.catalogs().latest().groups().size() >= 2;
                execute(hasGroups ? random.oneOf(settings.operations()) : Operation.CREATE_REPLICAS);
            }
            if (!overlaps) {
                start();
            }
        });
    }

    private boolean mayOperate() {
        return run.hasFaults() && checker.root() != null && !run.recovery().isRecovering();
    }

    private void execute(Operation operation) {
        boolean isDone = switch (operation) {
            case CREATE_REPLICAS -> create();
            case REBALANCE -> repeat(this::rebalance);
            case GROW -> run.operator().addNode().isPresent() && evenOut();
            case SHRINK -> checker.nodes().size() > 3 && shrink(run.operator().victim());
            case CHANGE_ZONE -> changeZone() && evenOut();
        };
        if (isDone) {
            run.count("operation " + operation);
        }
    }

    /** Mostly repeats a command that has failed or was interrupted, and sometimes one that is done. */
    private boolean repeat(BooleanSupplier command) {
        boolean isDone = false;
        for (int left = 4; left > 0 && mayOperate(); left--) {
            isDone = command.getAsBoolean();
            if (!random.happens(isDone ? 0.2 : 0.8)) {
                break;
            }
            run.threads().sleep(random.between(0, 2 * SECOND));
        }
        return isDone;
    }

    /** Rebalances after a change of the nodes. That change counts, however far this gets. */
    private boolean evenOut() {
        execute(Operation.REBALANCE);
        return true;
    }

    private boolean create() {
        String name = random.oneOf(Stream.concat(OWN_NAMES.stream(), run.settings().names().stream())
                .toList());
        int replicas = random.oneOf(List.of(1, 2, 3, 3, 3, 3, 3, 5));
        return repeat(() -> execute(
                "create " + name, admin -> admin.createGroup(name, LifecycleProgram.KIND, replicas, Duration.ZERO)));
    }

    /** Does what {@code groups rebalance --yes} does, and returns whether no group was skipped. */
    boolean rebalance() {
        List<MovePlan.Skipped> skipped = new ArrayList<>();
        boolean isDone = execute("rebalance", admin -> {
            MovePlan plan = admin.planRebalance();
            skipped.addAll(plan.skipped());
            run.count(LifecycleSituation.PLAN_SKIPS_A_GROUP, !skipped.isEmpty());
            run.count(
                    LifecycleSituation.PLAN_CONTINUES_A_MOVE,
                    plan.moves().stream().anyMatch(MovePlan.Move::isInProgress));
            admin.moveGroups(
                    plan,
                    (int) random.between(1, 4),
                    WAIT,
                    move -> run.count(LifecycleSituation.PLANNED_MOVE_DONE, true));
        });
        return isDone && skipped.isEmpty();
    }

    /** After an interruption, the cluster ends the changes that have begun. */
    private boolean execute(String name, AdminCommand command) {
        boolean isOfFaults = run.hasFaults();
        BooleanSupplier isInterrupted = () -> {
            boolean stops = isOfFaults && (!mayOperate() || random.happens(settings.interruptions()));
            run.count(LifecycleSituation.PLAN_INTERRUPTED, stops);
            return stops;
        };
        return run.operatorMachine().execute(name, isInterrupted, command);
    }

    private boolean shrink(NodeId node) {
        boolean isRemoved = repeat(() -> remove(node));
        if (isRemoved && mayOperate() && !checker.nodes().contains(node) && random.happens(0.7)) {
            run.operator().retire(node);
        }
        return isRemoved;
    }

    /** Does what {@code members remove} does. */
    boolean remove(NodeId node) {
        return execute("remove " + node, admin -> admin.removeNode(node.value(), WAIT, step -> run.note(() -> step)));
    }

    private boolean changeZone() {
        NodeId node = random.oneOf(checker.nodes());
        zones.put(node, random.oneOf(settings.zones()));
        run.note(() -> node + " gets the zone '" + zones.get(node) + "'");
        run.host(node).stop(0);
        run.threads().sleep(random.between(0, 5 * SECOND));
        return true;
    }
}
