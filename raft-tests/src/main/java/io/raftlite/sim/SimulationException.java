package io.raftlite.sim;

/**
 * A simulated cluster, or a part of one, violated a guarantee; the message says which, and how to repeat the run.
 *
 * @hidden
 */
public final class SimulationException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean hasReport;

    SimulationException(String message) {
        super(message);
        this.hasReport = false;
    }

    SimulationException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private SimulationException(String message, Throwable cause, boolean hasReport) {
        super(message, cause);
        this.hasReport = hasReport;
    }

    /** Returns an exception whose message is a full report: the violated guarantee, and the events before it. */
    static SimulationException hasReport(String report, Throwable cause) {
        return new SimulationException(report, cause, true);
    }

    /** Returns whether the message already has the last events. */
    boolean hasReport() {
        return hasReport;
    }

    /**
     * Returns the violated guarantee without the details of the run: servers, numbers, and everything after a colon.
     * Two failures with the same guarantee probably have the same cause.
     */
    public String promise() {
        String[] parts =
                String.valueOf(getMessage()).lines().findFirst().orElse("").split(": ", -1);
        boolean isLabelled = parts.length > 1 && parts[0].matches("[a-z]+ [a-z]+");
        String sentence = isLabelled ? parts[0] + ": " + parts[1] : parts[0];
        return sentence.replaceAll("\\[[^\\]]*]|\\([^)]*\\)|\\b[A-Z]\\b|[0-9]+", "…");
    }
}
