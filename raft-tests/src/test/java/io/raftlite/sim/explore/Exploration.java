package io.raftlite.sim.explore;

import io.raftlite.Status;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Visits every state that a small cluster can reach, breadth first, so that the first violation has one of the shortest
 * explanations.
 *
 * <p>The servers run the production core: each action is executed by a copy of it. Equal states are visited once. A
 * message that never arrives is lost, so losses need no action. Actions that only remove a message are skipped, and so
 * are those that differ only in the names of equal servers.
 *
 * <p>Time stands still at each server until an action advances it. So the servers' clocks differ as much as possible,
 * and leases, which depend on clocks, are not explored; neither are snapshots.
 */
public final class Exploration {
    /**
     * The statistics of an exploration.
     *
     * @param scope the name of the scope
     * @param states the number of different states
     * @param steps the number of actions
     * @param depth the minimum number of actions to the last state
     * @param complete whether all states of the scope were visited; otherwise it ended at this depth
     * @param terms the maximum number of terms with a leader in one state
     * @param committed the maximum number of committed entries in one state
     * @param truncations the number of actions that truncated a log
     * @param ahead the number of actions after which a leader had committed an entry that was not yet durable on its
     *     own disk
     */
    public record Report(
            String scope,
            long states,
            long steps,
            int depth,
            boolean complete,
            int terms,
            long committed,
            long truncations,
            long ahead) {}

    private record Reached(GlobalState state, int number) {}

    private final Scope scope;
    private final MessageTable messageTable = new MessageTable();
    private final ActionExecutor executor;
    private final EnabledActions enabledActions;
    private final VisitedStates visited = new VisitedStates();
    private ArrayDeque<Reached> layer = new ArrayDeque<>();
    private ArrayDeque<Reached> next = new ArrayDeque<>();
    private long steps;
    private int terms;
    private long committed;
    private long truncations;
    private long ahead;

    Exploration(Scope scope) {
        this.scope = scope;
        this.executor = new ActionExecutor(scope, messageTable);
        this.enabledActions = new EnabledActions(scope, messageTable);
    }

    /**
     * Explores a scope.
     *
     * @throws ExplorationException if a state violates a guarantee; its message lists the steps
     */
    public static Report of(Scope scope) {
        return new Exploration(scope).run();
    }

    /** See {@link ActionExecutor#excused}. */
    long excused() {
        return executor.excused();
    }

    Report run() {
        GlobalState first = first();
        visited.add(first.fingerprint(), 0, 0);
        next.add(new Reached(first, 0));
        int depth = 0;
        while (!next.isEmpty() && depth < scope.maxActions()) {
            ArrayDeque<Reached> emptied = layer;
            layer = next;
            next = emptied;
            while (!layer.isEmpty()) {
                expand(layer.remove());
            }
            depth += next.isEmpty() ? 0 : 1;
        }
        return new Report(
                scope.name(), visited.size(), steps, depth, next.isEmpty(), terms, committed, truncations, ahead);
    }

    private void expand(Reached from) {
        for (Action action : enabledActions.of(from.state)) {
            Optional<GlobalState> to = take(from, action);
            if (to.isPresent()) {
                steps++;
                updateStatistics(to.get(), action);
                if (visited.add(to.get().fingerprint(), from.number, action.code())) {
                    next.add(new Reached(to.get(), visited.size() - 1));
                }
            }
        }
    }

    private Optional<GlobalState> take(Reached from, Action action) {
        try {
            return executor.execute(from.state, action);
        } catch (Exception broken) {
            throw new ExplorationException(
                    failureMessage(from.number, action, String.valueOf(broken.getMessage())), broken);
        }
    }

    private void updateStatistics(GlobalState state, Action action) {
        Status status = state.nodes().get(action.server()).status();
        ahead += status.isLeader() && status.commitIndex() > status.durableIndex() ? 1 : 0;
        terms = Math.max(terms, state.history().termsLed());
        committed = Math.max(committed, state.history().lastIndex());
        truncations += executor.hasTruncated() ? 1 : 0;
    }

    private GlobalState first() {
        try {
            return begin();
        } catch (Exception broken) {
            throw new ExplorationException(
                    broken.getMessage() + System.lineSeparator() + location() + "while A was elected", broken);
        }
    }

    private String location() {
        return "in the scope \"" + scope.name() + "\", after " + visited.size() + " states, ";
    }

    private GlobalState begin() {
        return new Prelude(scope, executor, enabledActions).run();
    }

    private String failureMessage(int number, Action last, String guarantee) {
        Counterexample failureMessage = new Counterexample(scope, messageTable);
        GlobalState state = begin();
        failureMessage.begin(state);
        for (int code : visited.path(number)) {
            Action action = Action.of(code);
            state = executor.execute(state, action).orElseThrow();
            failureMessage.add(action, state);
        }
        failureMessage.add(last);
        return guarantee + System.lineSeparator() + location() + "it came to that so:" + System.lineSeparator()
                + failureMessage;
    }
}
