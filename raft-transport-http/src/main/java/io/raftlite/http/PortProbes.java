package io.raftlite.http;

import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import okhttp3.Call;
import okhttp3.Response;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether other nodes accept new connections, which calls to a leader need. An open stream does not show that: a
 * firewall may block only new connections. All groups of a port share the probes, one at a time to each node.
 *
 * <p>Thread-safe. No method waits for the network.
 */
final class PortProbes implements AutoCloseable {
    /** What the probes have shown. */
    enum Verdict {
        UNKNOWN,
        REACHABLE,
        /** At least two probes in a row have failed, for an election timeout or longer. */
        UNREACHABLE
    }

    /** Members come and go, so the results are dropped beyond this number of nodes. */
    private static final int MAX_NODES = 1_024;

    private static final int MAX_RESPONSE_BYTES = 16 << 10;

    private final class Port {
        private @Nullable Call inFlight;
        /** The result of the latest probe. */
        private CompletableFuture<Boolean> accepts = CompletableFuture.completedFuture(true);

        private Verdict verdict = Verdict.UNKNOWN;
        private boolean hasFailed;
        private long failingSinceNanos;
        private long endedNanos = System.nanoTime() - electionTimeoutNanos;
    }

    private final Security security;
    private final Executor threads;
    private final Timeouts timeouts;
    private final long electionTimeoutNanos;
    private final Map<URI, Port> ports = new HashMap<>();

    PortProbes(Security security, Executor threads, Timeouts timeouts) {
        this.security = security;
        this.threads = threads;
        this.timeouts = timeouts;
        this.electionTimeoutNanos = timeouts.heartbeat().toNanos();
    }

    /** Returns what recent probes have shown about the node at an address, and starts another one if that is due. */
    synchronized Verdict check(URI address) {
        URI node = address.resolve("/");
        Port port = ports.get(node);
        if (port == null) {
            if (ports.size() >= MAX_NODES) {
                ports.values().removeIf(other -> other.inFlight == null);
            }
            port = new Port();
            ports.put(node, port);
        }
        boolean wasAccepted = port.verdict == Verdict.REACHABLE;
        // A success must last until all groups have seen it, and they ask twice in each election timeout.
        if (System.nanoTime() - port.endedNanos >= (wasAccepted ? electionTimeoutNanos : electionTimeoutNanos / 4)) {
            probe(address, port);
        }
        return port.verdict;
    }

    /** Completes with whether a node accepts connections; without a probe, unless the latest one has failed. */
    synchronized CompletableFuture<Boolean> hasRecovered(URI address) {
        Port port = ports.get(address.resolve("/"));
        if (port == null || !port.hasFailed) {
            return CompletableFuture.completedFuture(true);
        }
        probe(address, port);
        return port.accepts.copy();
    }

    private void probe(URI address, Port port) {
        if (port.inFlight != null) {
            return;
        }
        long now = System.nanoTime();
        boolean isFirst = !port.hasFailed || now - port.endedNanos > electionTimeoutNanos;
        if (isFirst) {
            port.verdict = Verdict.UNKNOWN;
            port.failingSinceNanos = now;
        }
        // A new client has no open connection that it could use.
        Call call = security.client(timeouts.silence())
                .connectTimeout(timeouts.connect())
                .build()
                .newCall(Peering.request(address, CallHandler.PATH)
                        .header("Connection", "close")
                        .build());
        CompletableFuture<Boolean> accepts = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                boolean isAccepted = false;
                try {
                    isAccepted = isAccepted(call);
                } finally {
                    ended(port, isAccepted, isFirst);
                    accepts.complete(isAccepted);
                }
            });
            port.inFlight = call;
            port.accepts = accepts;
        } catch (RejectedExecutionException closing) {
            // Nobody needs the result any more.
        }
    }

    /** Every release refuses the request with a problem document; a proxy without its node sends something else. */
    private static boolean isAccepted(Call call) {
        try (Response response = call.execute()) {
            return ProblemJson.read(
                            response.code(),
                            response.peekBody(MAX_RESPONSE_BYTES).bytes())
                    .isPresent();
        } catch (IOException failure) {
            return false;
        }
    }

    private synchronized void ended(Port port, boolean isAccepted, boolean isFirst) {
        port.inFlight = null;
        port.hasFailed = !isAccepted;
        port.endedNanos = System.nanoTime();
        if (isAccepted) {
            port.verdict = Verdict.REACHABLE;
        } else if (!isFirst && port.endedNanos - port.failingSinceNanos >= electionTimeoutNanos) {
            port.verdict = Verdict.UNREACHABLE;
        }
    }

    /** Cancels the probes in flight. */
    @Override
    public synchronized void close() {
        for (Port port : ports.values()) {
            if (port.inFlight != null) {
                port.inFlight.cancel();
            }
        }
    }
}
