package io.raftlite.client.recipes;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import java.util.function.Supplier;

/** A part whose lock an instance holds. Its task runs again and again until it is stopped, and then the lock is released. Thread-safe. */
final class OwnedPart {
    final Lease lease;
    final long token;

    private final String name;
    private final Place place;
    private final Supplier<LeaderElection.Task> tasks;
    private final Runnable onReleased;

    // Changed only under the lock of this object.
    private volatile Term term;
    private volatile boolean isStopped;

    OwnedPart(
            String name,
            Lease lease,
            Place place,
            long token,
            Supplier<LeaderElection.Task> tasks,
            Runnable onReleased) {
        this.name = name;
        this.lease = lease;
        this.place = place;
        this.token = token;
        this.tasks = tasks;
        this.onReleased = onReleased;
        this.term = newTerm();
    }

    private Term newTerm() {
        return new Term(name, lease, token, tasks.get(), this::onEnded);
    }

    synchronized void start() {
        try {
            term.thread.start();
        } catch (OutOfMemoryError noThread) {
            release();
            throw noThread;
        }
    }

    /** The lock is kept during the pause. Otherwise the parts whose tasks fail together would be dealt anew. */
    private void onEnded() {
        if (isStopped) {
            release();
        } else {
            RecipeSupport.retryLater(this::startAgain);
        }
    }

    private synchronized void startAgain() {
        if (isStopped) {
            release();
        } else {
            term = newTerm();
            start();
        }
    }

    private void release() {
        var _ = place.closeAsync();
        onReleased.run();
    }

    /** Interrupts the task only once, because a second interrupt would disturb its cleanup. */
    synchronized void stop() {
        if (!isStopped) {
            isStopped = true;
            term.stop();
        }
    }

    /** Returns whether the task runs under its lock, and is not asked to stop. */
    boolean isServed() {
        Term present = term;
        return !isStopped && !present.hasEnded() && present.isHeld();
    }

    /** Returns the latest run of the task. None follows once this part is stopped. */
    Term term() {
        return term;
    }
}
