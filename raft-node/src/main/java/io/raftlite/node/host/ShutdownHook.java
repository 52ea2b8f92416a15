package io.raftlite.node.host;

import java.util.concurrent.CompletableFuture;

/** Closes nodes when the JVM ends, as after {@code SIGTERM} or Ctrl+C. */
public final class ShutdownHook {
    private ShutdownHook() {}

    /**
     * Runs {@code close} when the JVM ends, unless it was closed before.
     *
     * @param closed completes when everything is closed, by any thread
     */
    public static void run(String name, Runnable close, CompletableFuture<?> closed) {
        Thread hook = new Thread(
                () -> {
                    close.run();
                    // The program's own thread may be closing it already: the JVM must wait for it, too.
                    await(closed);
                },
                "raft-exit-" + name);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            close.run();
            return;
        }
        var unused = closed.whenComplete((nothing, failure) -> forget(hook));
    }

    public static void await(CompletableFuture<?> closed) {
        closed.handle((nothing, failure) -> true).join();
    }

    /** Removes the hook, which would keep the closed node in memory. */
    private static void forget(Thread hook) {
        try {
            var unused = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            // The JVM is shutting down, and runs the hook anyway.
        }
    }
}
