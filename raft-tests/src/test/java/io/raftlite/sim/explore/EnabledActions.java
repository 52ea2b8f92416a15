package io.raftlite.sim.explore;

import io.raftlite.Configuration;
import io.raftlite.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the actions that are possible in a state of the explored cluster. */
final class EnabledActions {
    private final Scope scope;
    private final MessageTable messageTable;
    private final List<Action> choices = new ArrayList<>();

    EnabledActions(Scope scope, MessageTable messageTable) {
        this.scope = scope;
        this.messageTable = messageTable;
    }

    /** Returns every possible action in a state. The list is reused, and valid until the next call. */
    List<Action> of(GlobalState state) {
        choices.clear();
        for (int position = 0; position < scope.servers(); position++) {
            if (state.mayAct(position)) {
                addFor(position, state);
            }
        }
        scope.oldDisk().filter(OldDisk::rollsBack).ifPresent(old -> {
            for (int image = 0; image < state.history().copies().images().size(); image++) {
                choices.add(Action.rollback(scope.position(old.server()), image));
            }
        });
        int[] messages = state.messages();
        for (int i = 0; i < messages.length; i++) {
            int to = scope.position(messageTable.message(messages[i]).envelope().to());
            boolean isNew = i == 0 || messages[i] != messages[i - 1];
            if (isNew && state.mayAct(to)) {
                choices.add(new Action(ActionKind.DELIVER, to, messages[i]));
                add(state, new Action(ActionKind.DUPLICATE, to, messages[i]));
            }
        }
        return choices;
    }

    /** Returns a possible action that the scope does not limit: a message arrives, or a write becomes durable. */
    Optional<Action> unbounded(GlobalState state) {
        return of(state).stream().filter(action -> !action.kind().isBounded()).findFirst();
    }

    private void add(GlobalState state, Action action) {
        if (state.budget().allows(action.kind())) {
            choices.add(action);
        }
    }

    private void addFor(int position, GlobalState state) {
        ServerState node = state.nodes().get(position);
        int pending = node.disk().pending().size();
        if (pending > 0) {
            choices.add(new Action(ActionKind.PERSIST, position, 1));
        }
        if (pending > 1) {
            choices.add(new Action(ActionKind.PERSIST, position, pending));
        }
        for (int survivors = 0; survivors <= pending; survivors++) {
            add(state, new Action(ActionKind.CRASH, position, survivors));
        }
        if (node.status().isLeader()) {
            addForLeader(position, state);
        } else if (!node.status().configuration().equals(Configuration.EMPTY)) {
            add(state, Action.of(ActionKind.TIMEOUT, position));
            if (hearsLeader(node.status())) {
                add(state, Action.of(ActionKind.LAPSE, position));
            }
        }
        add(state, Action.of(ActionKind.TOGETHER, position));
        if (!node.status().leader().isNone()) {
            add(state, Action.of(ActionKind.READ, position));
        }
    }

    /**
     * Returns whether a server heard a leader within an election timeout; for a leader, whether it heard a majority.
     */
    static boolean hearsLeader(Status status) {
        return !status.leader().isNone() && status.leaderSilenceNanos() < Scope.ELECTION_TIMEOUT_NANOS;
    }

    private void addForLeader(int position, GlobalState state) {
        add(state, Action.of(ActionKind.HEARTBEAT, position));
        add(state, Action.of(ActionKind.PROPOSE, position));
        add(state, Action.of(ActionKind.CHANGE, position));
        for (int target = 0; target < scope.servers(); target++) {
            if (target != position) {
                add(state, new Action(ActionKind.TRANSFER, position, target));
            }
        }
    }
}
