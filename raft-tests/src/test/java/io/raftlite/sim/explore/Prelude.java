package io.raftlite.sim.explore;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/** Leads to the first state of a scope, in one fixed order of actions. */
final class Prelude {
    /** A new member needs some rounds of heartbeats until it votes, and all know that as committed. */
    private static final int HEARTBEATS = 3;

    private final Scope scope;
    private final ActionExecutor executor;
    private final EnabledActions enabledActions;
    private final Set<Integer> down = new HashSet<>();
    private GlobalState state;
    private int leader;

    Prelude(Scope scope, ActionExecutor executor, EnabledActions enabledActions) {
        this.scope = scope;
        this.executor = executor;
        this.enabledActions = enabledActions;
        this.state = executor.initialState();
    }

    /** Returns the first state: all servers have just started, or A was elected and all messages and writes are complete. */
    GlobalState run() {
        if (!scope.isAfterElection()) {
            return state;
        }
        int symmetric = state.symmetricWithout(0);
        complete(Action.of(ActionKind.TIMEOUT, 0));
        complete(Action.of(ActionKind.HEARTBEAT, 0));
        scope.oldDisk().ifPresent(this::runPast);
        return state.with(scope.budget(), symmetric);
    }

    private void runPast(OldDisk old) {
        for (int i = 0; i < old.past().size(); i++) {
            OldDisk.Event event = old.past().get(i);
            if (event instanceof OldDisk.Down gone) {
                down.add(scope.position(gone.server()));
            } else if (event instanceof OldDisk.Transfer transfer) {
                complete(new Action(ActionKind.TRANSFER, leader, scope.position(transfer.target())));
                leader = scope.position(transfer.target());
            } else {
                complete(new Action(ActionKind.CHANGE, leader, i + 1));
            }
            for (int round = 0; round < HEARTBEATS; round++) {
                complete(Action.of(ActionKind.HEARTBEAT, leader));
            }
            state.history().forgetRequests();
        }
    }

    /** Executes an action, and all messages and writes that follow from it. */
    private void complete(Action first) {
        state = state.with(ActionBudget.NONE.with(first.kind(), 1), 0);
        for (Optional<Action> open = Optional.of(first); open.isPresent(); open = enabledActions.unbounded(state)) {
            Action action = open.get();
            Optional<GlobalState> next =
                    down.contains(action.server()) ? Optional.empty() : executor.execute(state, action);
            state = next.orElseGet(() -> state.without(action.argument()));
            scope.oldDisk().ifPresent(this::takeImage);
        }
    }

    private void takeImage(OldDisk old) {
        DiskState image = state.nodes().get(scope.position(old.server())).disk().crash(0);
        state.history().copies(state.history().copies().withImage(image));
    }
}
