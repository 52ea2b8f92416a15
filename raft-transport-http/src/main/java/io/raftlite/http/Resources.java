package io.raftlite.http;

import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import okhttp3.ConnectionPool;
import okhttp3.OkHttpClient;

/**
 * The client, threads and time-outs of outgoing connections.
 *
 * @param threads there is one for each call in flight; the lanes limit those
 * @param peers makes calls and downloads snapshots
 */
record Resources(
        OkHttpClient client,
        ExecutorService threads,
        Timer timer,
        Timeouts timeouts,
        PortProbes probes,
        PeerClient peers)
        implements AutoCloseable {
    private static final long CLOSE_SECONDS = 2;

    /**
     * @param name the name of the threads
     * @param isShared whether several groups use them
     */
    static Resources of(String name, Duration electionTimeout, Wire wire, Security security, boolean isShared) {
        Timeouts timeouts = Timeouts.of(electionTimeout);
        OkHttpClient.Builder client = security.client()
                .connectTimeout(timeouts.connect())
                // Each call has its own time-out, and a stream may be silent for long.
                .readTimeout(Duration.ZERO)
                .writeTimeout(Duration.ZERO);
        if (wire == Wire.STREAM) {
            // A connection on which the upgrade was refused is not reused.
            client.connectionPool(new ConnectionPool(0, 1, TimeUnit.HOURS));
        }
        ExecutorService threads = PlainHttp.threads(name);
        return new Resources(
                client.build(),
                threads,
                new Timer(),
                timeouts,
                new PortProbes(security, threads, timeouts),
                PeerClient.of(security, isShared));
    }

    /** Ends the threads; what they do should have been ended before. */
    @Override
    public void close() {
        timer.close();
        threads.shutdown();
        probes.close();
        peers.close();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}
