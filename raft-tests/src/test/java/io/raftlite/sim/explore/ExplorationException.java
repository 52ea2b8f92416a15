package io.raftlite.sim.explore;

/** An explored cluster violated a guarantee; the message says which, and lists the steps. */
public final class ExplorationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ExplorationException(String message) {
        super(message);
    }

    ExplorationException(String message, Throwable cause) {
        super(message, cause);
    }
}
