package io.raftlite.sim.scenario;

/**
 * A scenario cannot continue; the message begins with its name, the line and the column, both from 1.
 *
 * @hidden
 */
public final class ScenarioException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ScenarioException(String position, String message) {
        super(position + ": " + message);
    }

    ScenarioException(String position, String message, Throwable cause) {
        super(position + ": " + message, cause);
    }
}
