package io.raftlite.sim.explore;

import io.raftlite.Message;

/** Formats the actions that lead to a violation, each with the state of its server afterwards. */
final class Counterexample {
    private final Scope scope;
    private final MessageTable messageTable;
    private final StringBuilder text = new StringBuilder();
    private int steps;

    Counterexample(Scope scope, MessageTable messageTable) {
        this.scope = scope;
        this.messageTable = messageTable;
    }

    void begin(GlobalState state) {
        text.append(scope.isAfterElection() ? "A was elected, and all is quiet" : "all servers have just started");
        newLine();
        state.nodes().forEach(this::add);
    }

    /** Adds an action and the state of its server afterwards. */
    void add(Action action, GlobalState after) {
        add(action);
        add(after.nodes().get(action.server()));
    }

    /** Adds the last action, without a state afterwards. */
    void add(Action action) {
        steps++;
        text.append(steps).append(". ").append(describe(action));
        newLine();
    }

    private void add(ServerState node) {
        text.append("      ").append(node);
        newLine();
    }

    private void newLine() {
        text.append(System.lineSeparator());
    }

    private String describe(Action action) {
        String server = scope.server(action.server()).value();
        if (action.isRollback()) {
            return server + " starts on an old image of its disk";
        }
        return switch (action.kind()) {
            case DELIVER -> describe(messageTable.message(action.argument()));
            case DUPLICATE -> describe(messageTable.message(action.argument())) + " (and may come again)";
            case TOGETHER -> "all that is under way to " + server + " arrives at once, and it has flushed a write";
            case PERSIST -> server + " has flushed " + action.argument() + " of its writes";
            case CRASH ->
                server + " crashes, of its unfinished writes " + action.argument() + " survive; it starts anew";
            case TIMEOUT -> server + " has waited long enough";
            case LAPSE -> server + " has not heard its leader for an election timeout";
            case HEARTBEAT -> server + " is due to send heartbeats";
            case PROPOSE -> "a client proposes a command to " + server;
            case READ -> "a client reads from " + server;
            case CHANGE ->
                server
                        + scope.oldDisk()
                                .filter(old -> scope.change().isEmpty())
                                .map(old -> " is asked for the next step of the repair of " + old.server())
                                .orElse(" is asked to change the members");
            case TRANSFER -> server + " is asked to hand over to " + scope.server(action.argument());
        };
    }

    private static String describe(Message message) {
        String content = message.toString().replace("envelope=" + message.envelope() + ", ", "");
        return message.envelope().from() + " -> " + message.envelope().to() + "  " + content;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
