package io.raftlite.sim;

import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/**
 * One operation of a client on a key, and its result.
 *
 * <p>Values are text. Binary values can be given as any text that is the same for the same bytes.
 *
 * @param client the client, which has one operation at a time
 * @param output the result: see {@link Action}; empty unless the outcome is {@link Outcome#OK}
 * @param callNanos the time of the call, on one clock for all clients
 * @param returnNanos when the client got the result or gave up; {@link #NEVER} if neither
 * @hidden
 */
public record Operation(
        String client,
        String key,
        Action action,
        Outcome outcome,
        Optional<String> output,
        long callNanos,
        long returnNanos) {
    /** The return time of an operation without a return. */
    public static final long NEVER = Long.MAX_VALUE;

    /** The output of a successful {@link Action.Cas}, or of a {@link Action.Delete} of a key with a value. */
    public static final String TRUE = "true";

    /** The output of a failed {@link Action.Cas}, or of a {@link Action.Delete} of an absent key. */
    public static final String FALSE = "false";

    /**
     * The kinds of operations.
     *
     * @hidden
     */
    public sealed interface Action {
        /**
         * Returns the value; nothing if the key is absent.
         *
         * @hidden
         */
        record Read() implements Action {
            @Override
            public String toString() {
                return "read";
            }
        }

        /**
         * Sets the value; returns nothing.
         *
         * @hidden
         */
        record Write(String value) implements Action {
            @Override
            public String toString() {
                return "write " + value;
            }
        }

        /**
         * Deletes the key; returns whether it had a value.
         *
         * @hidden
         */
        record Delete() implements Action {
            @Override
            public String toString() {
                return "delete";
            }
        }

        /**
         * Sets the value {@code update} if the current value is {@code expected}; returns whether it was.
         *
         * @hidden
         */
        record Cas(String expected, String update) implements Action {
            @Override
            public String toString() {
                return "cas " + expected + " to " + update;
            }
        }

        /**
         * Adds to a number, where an absent key counts as 0, and returns the sum. If the value is not a whole number,
         * or the sum is beyond the range of {@code long}, it changes and returns nothing.
         *
         * @hidden
         */
        record Increment(long by) implements Action {
            @Override
            public String toString() {
                return "increment by " + by;
            }
        }
    }

    /**
     * What the client knows about the outcome.
     *
     * @hidden
     */
    public enum Outcome {
        /** The operation was applied once, between call and return, with this output. */
        OK,
        /** The operation was not applied, and never will be. */
        FAILED,
        /** The operation may have been applied, may still be applied at any time, or never; but at most once. */
        UNKNOWN
    }

    /**
     * Creates an operation.
     *
     * @throws IllegalArgumentException if it returns before its call, or the output does not fit the action
     */
    public Operation {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(key, "key");
        if (returnNanos < callNanos) {
            throw new IllegalArgumentException("it returns at " + returnNanos + ", before its call at " + callNanos);
        }
        if (outcome == Outcome.OK && returnNanos == NEVER) {
            throw new IllegalArgumentException("its outcome is known, and it never returned");
        }
        boolean fits = outcome == Outcome.OK ? isOutputOf(action, output) : output.isEmpty();
        if (!fits) {
            throw new IllegalArgumentException(
                    output.map(text -> "the output " + text).orElse("no output") + " is no answer to " + action + ", "
                            + outcome.name().toLowerCase(Locale.ROOT));
        }
    }

    private static boolean isOutputOf(Action action, Optional<String> output) {
        if (action instanceof Action.Write) {
            return output.isEmpty();
        }
        if (action instanceof Action.Delete || action instanceof Action.Cas) {
            return output.filter(text -> text.equals(TRUE) || text.equals(FALSE))
                    .isPresent();
        }
        return action instanceof Action.Read
                || output.map(text -> KeyModel.number(text) != null).orElse(true);
    }

    boolean isDefinite() {
        return outcome == Outcome.OK;
    }

    /** Returns whether this operation left its key unchanged, whenever it took effect. */
    boolean changesNothing() {
        return action instanceof Action.Read
                || (action instanceof Action.Cas && output.equals(Optional.of(FALSE)))
                || (action instanceof Action.Increment && isDefinite() && output.isEmpty());
    }

    /** Returns this operation as it was before it returned: with an unknown outcome. */
    Operation pending() {
        return new Operation(client, key, action, Outcome.UNKNOWN, Optional.empty(), callNanos, NEVER);
    }

    /** Says what was done and seen, such as {@code read x: 5}. */
    @Override
    public String toString() {
        String text = action.toString();
        int verb = text.indexOf(' ');
        String done = verb < 0 ? text + " " + key : text.substring(0, verb) + " " + key + text.substring(verb);
        return switch (outcome) {
            case FAILED -> done + ": failed";
            case UNKNOWN -> done + ": unknown";
            case OK -> action instanceof Action.Write ? done : done + ": " + output.orElse(nothing());
        };
    }

    private String nothing() {
        return action instanceof Action.Read ? "absent" : "refused";
    }
}
