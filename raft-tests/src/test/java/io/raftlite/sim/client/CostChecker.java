package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import java.util.ArrayDeque;
import java.util.Deque;

/** Limits what one process asks of the nodes, in an outage too. Its program makes about five calls a second, on up to 15 threads. */
final class CostChecker {
    private static final long WINDOW_NANOS = 10 * SECOND;

    /**
     * In a window, in any run: four ports are tried 25 times a second each, and more attempts may be in flight. Failed attempts to connect count too, and a
     * write on a batch stream counts as a request.
     */
    private static final int MAX_IN_AN_OUTAGE = 1_500;

    /** In a window, in any run. An attempt at a port that has just refused others needs no connection, but costs CPU time. */
    private static final int MAX_ATTEMPTS = 4_000;

    // In a window of a mild run, unless the client was just cut off.
    private static final int MAX_CONNECTIONS = 150;
    private static final int MAX_REQUESTS = 400;

    private final ClientHost host;
    private final Deque<Long> connections = new ArrayDeque<>();
    private final Deque<Long> requests = new ArrayDeque<>();
    private final Deque<Long> attempts = new ArrayDeque<>();
    private long lastNanos;

    CostChecker(ClientHost host) {
        this.host = host;
    }

    void attempts() {
        attempts.add(host.run.now());
        while (attempts.element() < host.run.now() - WINDOW_NANOS) {
            attempts.remove();
        }
        host.run.peak("most attempts in ten seconds", attempts.size());
        host.run.require(
                ClientRule.COST,
                attempts.size() <= MAX_ATTEMPTS,
                () -> "a client makes too many attempts: " + host.id());
    }

    void connects() {
        add(connections, MAX_CONNECTIONS, "connections");
    }

    void sends() {
        add(requests, MAX_REQUESTS, "requests");
    }

    private void add(Deque<Long> times, int mildLimit, String what) {
        boolean isMild = host.run.progress().mustKeepLeases(host);
        int limit = isMild ? mildLimit : MAX_IN_AN_OUTAGE;
        lastNanos = host.run.now();
        times.add(lastNanos);
        times.removeIf(nanos -> nanos < lastNanos - WINDOW_NANOS);
        host.run.peak("most " + what + " in ten seconds" + (isMild ? " of a mild run" : ""), times.size());
        host.run.require(
                ClientRule.COST, times.size() <= limit, () -> "a client makes too many " + what + ": " + host.id());
    }

    void requireQuietSince(long nanos) {
        host.run.require(
                ClientRule.COST,
                lastNanos < nanos,
                () -> "a client that has released everything is not quiet: " + host.id());
        host.run.count(ClientSituation.CLIENT_FELL_QUIET, true);
    }
}
