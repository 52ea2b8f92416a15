package io.raftlite.client.cli;

import io.raftlite.client.RaftClientException;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A shutdown hook that delays the exit after a signal until the command has cleaned up and closed this object.
 * Otherwise, other processes would wait for its lock until the lease expires, or the keys of a benchmark would stay.
 */
final class GracefulExit implements AutoCloseable {
    /** A child process may take 5 seconds to end, and the cluster on a busy machine as long to respond. */
    private static final long MAX_SECONDS = 15;

    /** A command that cleans up when its thread is interrupted. */
    interface Work {
        int run() throws IOException, InterruptedException;
    }

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread hook;
    private volatile boolean isShuttingDown;

    /** @param stop makes the command stop, and then close this */
    GracefulExit(Runnable stop) {
        this.hook = new Thread(() -> shutDown(stop), "graceful-exit");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Runs a command on this thread, which a signal interrupts, and returns its exit code. */
    static int interrupting(Work work) throws IOException, InterruptedException {
        GracefulExit exit = new GracefulExit(Thread.currentThread()::interrupt);
        try (exit) {
            return work.run();
        } catch (InterruptedException | RaftClientException.Unavailable failure) {
            // The client's blocking calls report an interrupt as Unavailable. After a signal, the JVM sets the exit
            // code itself.
            if (exit.isShuttingDown) {
                return ExitCode.UNAVAILABLE;
            }
            throw failure;
        }
    }

    private void shutDown(Runnable stop) {
        isShuttingDown = true;
        stop.run();
        try {
            var _ = closed.await(MAX_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
        ChildProcess.removeHook(hook);
    }
}
