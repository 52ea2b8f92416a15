package io.raftlite.replica;

import static java.util.Objects.requireNonNull;

/**
 * A timer of a state machine: a command that the leader submits when the log time reaches a deadline. {@link
 * StateMachine#scheduledCommand} has the rules.
 *
 * @param <C> the type of the machine's commands
 * @param deadlineMillis a log time, not a time of day; one in the past is due at once
 */
public record ScheduledCommand<C>(long deadlineMillis, C command) {
    /** Creates a timer. */
    public ScheduledCommand {
        requireNonNull(command, "command");
    }
}
