package io.raftlite.client.recipes;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.callbacks.ProgramFuture;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.common.Futures;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Constants, threads and waiting helpers that the recipes share. */
final class RecipeSupport {
    /** The default TTL of a lease: after this time without renewal, other processes take over. */
    static final Duration TTL = Duration.ofSeconds(15);

    static final Duration MAX_WAIT = Duration.ofDays(365);

    /** How long a close waits for the tasks that it has interrupted. */
    static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration EXIT_DELAY = Duration.ofSeconds(2);

    /** Resolves the host name once, because a misconfigured machine takes seconds for it. */
    private static final class Host {
        private static final String PROCESS = ProcessHandle.current().pid() + "@" + name();

        private static String name() {
            try {
                return InetAddress.getLocalHost().getHostName();
            } catch (UnknownHostException unnamed) {
                return "localhost";
            }
        }
    }

    /** Runs retries, which may block. Idle threads exit. Java's common pool is avoided, because other code may block it. */
    private static final ScheduledThreadPoolExecutor THREADS =
            new ScheduledThreadPoolExecutor(16, RecipeSupport::thread);

    static {
        THREADS.setKeepAliveTime(1, TimeUnit.SECONDS);
        THREADS.allowCoreThreadTimeOut(true);
    }

    private RecipeSupport() {}

    static Thread thread(Runnable task) {
        Thread thread = new Thread(task, "raft-recipe");
        thread.setDaemon(true);
        return thread;
    }

    /** Tries again after a pause. */
    static void retryLater(Runnable attempt) {
        var _ = THREADS.schedule(attempt, 1, TimeUnit.SECONDS);
    }

    /** Returns whether a write that has failed may succeed later. */
    static boolean mayPass(Throwable failure) {
        return Futures.unwrap(failure) instanceof RaftClientException known
                && (known.isRetryable() || known instanceof RaftClientException.OutcomeUnknown);
    }

    /** Waits on an interrupted thread too, because its program may be about to end before the lease is released. */
    static void awaitEnd(Thread releasing, Duration limit) {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        boolean isInterrupted = false;
        while (releasing.isAlive() && deadlineNanos - System.nanoTime() > 0) {
            try {
                TimeUnit.NANOSECONDS.timedJoin(releasing, deadlineNanos - System.nanoTime());
            } catch (InterruptedException interruption) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** For a task that closes its own recipe, and so cannot wait: its program may end before a thread has released the lease. */
    static void delayExit(Thread releasing) {
        Thread delay = thread(() -> awaitEnd(releasing, EXIT_DELAY));
        delay.setDaemon(false);
        delay.start();
    }

    /** Returns a token as the end of a key in a queue. The protocol has this too, but recipes may use only its constants. */
    static String number(long token) {
        String digits = Long.toString(token);
        return "0".repeat(20 - digits.length()) + digits;
    }

    /** Returns the process id and the host name. */
    static String process() {
        return Host.PROCESS;
    }

    /** Restores the interrupt flag, and returns the exception to throw. */
    static Unavailable interrupted() {
        Thread.currentThread().interrupt();
        return new Unavailable("the thread was interrupted while it waited", ClientCodes.INTERRUPTED, "");
    }

    /** Returns whether a future completes in this time, normally or not. */
    static boolean completesWithin(CompletableFuture<?> call, long nanos) {
        try {
            ProgramFuture.internal(call).get(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interruption) {
            throw interrupted();
        } catch (ExecutionException | TimeoutException noResult) {
            return call.isDone();
        }
        return true;
    }

    /** Waits for a call without a timeout, because the client applies its own to every call. */
    static <T> T await(CompletableFuture<T> call) {
        try {
            return ProgramFuture.internal(call).get();
        } catch (InterruptedException interruption) {
            throw interrupted();
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof RaftClientException known) {
                throw known;
            }
            throw new IllegalStateException("a call failed with an unexpected error", failure);
        }
    }
}
