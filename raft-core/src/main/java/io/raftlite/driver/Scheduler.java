package io.raftlite.driver;

import java.util.concurrent.TimeUnit;

/** Runs the work of a member: {@code pool::schedule} of a {@code ScheduledExecutorService}, or the event queue of a simulation. */
@FunctionalInterface
public interface Scheduler {

    /**
     * Runs a task after a delay, never during this call. Called on any thread. An exception halts the member.
     *
     * <p>A member runs up to five tasks at a time: the protocol, the state machine, the work on snapshots and files, and two callbacks
     * of futures. With fewer threads for each member, the slow ones among them may delay heartbeats.
     */
    void schedule(Runnable task, long delay, TimeUnit unit);

    /**
     * Called on a thread that is about to wait for a future of the member. A scheduler with one thread for everything, as in a
     * simulation, throws here, because that wait would never end.
     */
    default void beforeWait() {}
}
