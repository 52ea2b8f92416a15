package io.raftlite.client.recipes;

import io.raftlite.client.Lease;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The time for which a process leads an election, or owns a part of some work: one task, on a thread of its own. Thread-safe. */
final class Term {
    private static final Logger logger = LoggerFactory.getLogger(Term.class);

    final Thread thread;

    private final Lease lease;
    private final long token;
    private final String name;
    private final LeaderElection.Task task;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /**
     * @param name that of the lock
     * @param release runs on the thread of this term, after the task
     */
    Term(String name, Lease lease, long token, LeaderElection.Task task, Runnable release) {
        this.name = name;
        this.lease = lease;
        this.token = token;
        this.task = task;
        this.thread = new Thread(() -> run(release), "leader-of-" + name);
        thread.setDaemon(true);
    }

    private void run(Runnable release) {
        try {
            // The lease may have expired before this thread began, and the interrupt would come after the task starts.
            if (lease.isAlive()) {
                logger.info("leads name={} token={}", name, token);
                task.run(token);
            }
        } catch (InterruptedException end) {
            logger.debug("the task was interrupted name={} token={}", name, token);
        } catch (Throwable failure) {
            logger.warn("the task failed name={} token={}", name, token, failure);
        }
        ended.complete(null);
        // Clear the interrupt, which was meant for the task and must not abort the release.
        var _ = Thread.interrupted();
        release.run();
    }

    /** Asks the task to end. A task that calls this itself is not interrupted. */
    void stop() {
        if (task instanceof CallbackTask callbacks) {
            callbacks.stop(thread);
        } else if (!isCaller()) {
            thread.interrupt();
        }
    }

    /** Returns whether the task has ended. Its thread may still release the lock. */
    boolean hasEnded() {
        return ended.isDone();
    }

    /** Returns whether the lock is certainly held, and the second callback of a task has not begun. */
    boolean isHeld() {
        return !(task instanceof CallbackTask callbacks && callbacks.isOver()) && lease.isAlive();
    }

    boolean isCaller() {
        return thread == Thread.currentThread();
    }

    /** Waits without a limit until the task has ended. */
    void awaitTask() {
        // A thread that starts after the loss of its lease runs no task.
        if (thread.isAlive() && !isCaller()) {
            ended.join();
        }
    }
}
