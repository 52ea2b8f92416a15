package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.NodeId;
import io.raftlite.placement.Plan;
import io.raftlite.placement.Planner;
import io.raftlite.protocol.OverviewResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The operator of a {@link LifecycleRun} who leaves the choice of nodes to the shipped {@link Planner}, while the other operators and
 * the faults go on. Its commands overlap, and it plans with the overview of any node, which may be out of date.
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

    /** The moves of one command, as {@code GroupMover} makes them: a few groups at a time, and the moves of one group in turn. */
    private final class Mover {
        private final List<Plan.Move> waiting;
        private final Set<String> moving = new HashSet<>();
        private final boolean isOfFaults = run.hasFaults();
        private boolean hasFailed;

        private Mover(Plan plan) {
            this.waiting = new ArrayList<>(plan.moves());
        }

        /** Returns whether all moves are done. After a failure or an interruption, the cluster ends those that have begun. */
        private boolean makeAll() {
            long parallel = random.between(1, 4);
            while (!hasFailed && !(waiting.isEmpty() && moving.isEmpty())) {
                Optional<Plan.Move> next = waiting.stream()
                        .filter(move -> moving.size() < parallel
                                && !moving.contains(move.group().name()))
                        .findFirst();
                if (next.isEmpty()) {
                    int count = moving.size();
                    run.threads().await(() -> moving.size() < count, 60 * SECOND);
                    hasFailed |= moving.size() == count;
                } else if (isOfFaults && (!mayOperate() || random.happens(settings.interruptions()))) {
                    run.count(LifecycleSituation.PLAN_INTERRUPTED, true);
                    return false;
                } else {
                    begin(next.get());
                }
            }
            return !hasFailed;
        }

        private void begin(Plan.Move move) {
            waiting.remove(move);
            moving.add(move.group().name());
            run.count(LifecycleSituation.PLAN_CONTINUES_A_MOVE, move.isInProgress());
            run.eventQueue().in(0, () -> {
                boolean isDone = client.move(move);
                run.count(LifecycleSituation.PLANNED_MOVE_DONE, isDone);
                hasFailed |= !isDone;
                moving.remove(move.group().name());
            });
        }
    }

    private final LifecycleRun run;
    private final LifecycleChecker checker;
    private final PlacementSettings settings;
    private final LifecycleClient client;
    private final Lots random;
    private final Map<NodeId, String> zones = new TreeMap<>();

    LifecyclePlacement(LifecycleRun run, Lots random) {
        this.run = run;
        this.checker = run.checker();
        this.settings = run.settings().placement();
        this.client = run.operator().client();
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
        boolean isDone =
                switch (operation) {
                    case CREATE_REPLICAS -> create();
                    case REBALANCE -> repeat(this::rebalance);
                    case GROW -> run.operator().addNode().isPresent() && evenOut();
                    case SHRINK ->
                        checker.nodes().size() > 3 && shrink(run.operator().victim());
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
        return repeat(() -> client.create(name, replicas));
    }

    /** Does what {@code groups rebalance --yes} does. */
    boolean rebalance() {
        return client.overview().map(Planner::rebalance).filter(this::make).isPresent();
    }

    /** Returns whether all moves are done, and no group was skipped. */
    private boolean make(Plan plan) {
        run.note(() -> "the planner moves "
                + plan.moves().stream()
                        .map(move -> move.group().name() + " from " + move.from() + " to " + move.to())
                        .toList()
                + ", and skips "
                + plan.skipped().stream()
                        .map(skipped -> skipped.group().name() + ": " + skipped.reason())
                        .toList());
        run.count(LifecycleSituation.PLAN_SKIPS_A_GROUP, !plan.skipped().isEmpty());
        return new Mover(plan).makeAll() && plan.skipped().isEmpty();
    }

    private boolean shrink(NodeId node) {
        boolean isRemoved = repeat(() -> remove(node));
        if (isRemoved && mayOperate() && !checker.nodes().contains(node) && random.happens(0.7)) {
            run.operator().retire(node);
        }
        return isRemoved;
    }

    /** Does what {@code members remove} does: the node's groups move, it leaves those that cannot, and then the catalog. */
    boolean remove(NodeId node) {
        boolean isOfFaults = run.hasFaults();
        Optional<OverviewResponse> cluster = client.overview();
        if (cluster.isEmpty() || !make(Planner.remove(cluster.get(), node.value()))) {
            return false;
        }
        for (GroupHistory group : run.operator().liveGroups()) {
            if (group.committed.contains(node)
                    && ((isOfFaults && !mayOperate()) || !client.members(group, "remove", node, ""))) {
                return false;
            }
        }
        return true;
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
