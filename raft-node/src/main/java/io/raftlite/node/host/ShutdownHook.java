package io.raftlite.node.host;

import io.raftlite.common.ExitOrder;
import io.raftlite.node.NodeConfig;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Closes nodes when the JVM ends, as after {@code SIGTERM} or Ctrl+C. */
public final class ShutdownHook {
    private ShutdownHook() {}

    /** Longer than the 21 s for which a shutdown may serve lease holders, and shorter than the 30 s after which Kubernetes kills a process. */
    private static final Duration TIMEOUT = Duration.ofSeconds(28);

    /**
     * Runs {@code close} when the JVM ends, after the clients that close then, unless it was closed before.
     *
     * @param closed completes when everything is closed, by any thread
     */
    public static void run(NodeConfig config, Runnable close, CompletableFuture<?> closed) {
        Thread hook = new Thread(
                () -> {
                    ExitOrder.awaitClients();
                    runWithTimeout(config, () -> {
                        close.run();
                        // The program's own thread may be closing it already: the JVM must wait for it, too.
                        await(closed);
                    });
                },
                "raft-exit-" + config.name());
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            close.run();
            return;
        }
        var _ = closed.whenComplete((nothing, failure) -> forget(hook));
    }

    /**
     * Closes a node while the JVM ends, but gives up if that hangs, as on a frozen disk, or when nobody reads the log output. The data
     * is safe without an orderly shutdown.
     */
    public static void runWithTimeout(NodeConfig config, Runnable close) {
        Duration limit = TIMEOUT.plus(config.settings().drain())
                .plus(config.electionTimeout().multipliedBy(4));
        Thread closer = new Thread(close, "raft-close-" + config.name());
        closer.start();
        try {
            closer.join(limit.toMillis());
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
        }
    }

    public static void await(CompletableFuture<?> closed) {
        closed.handle((nothing, failure) -> true).join();
    }

    /** Removes the hook, which would keep the closed node in memory. */
    private static void forget(Thread hook) {
        try {
            var _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The JVM is shutting down, and runs the hook anyway.
        }
    }
}
