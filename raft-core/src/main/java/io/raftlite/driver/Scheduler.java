package io.raftlite.driver;

import java.util.concurrent.TimeUnit;

/** Runs the work of a member: {@code pool::schedule} of a {@code ScheduledExecutorService}, or the event queue of a simulation. */
@FunctionalInterface
public interface Scheduler {

    /**
     * Runs a task after a delay, never during this call. Called on any thread. An exception halts the member.
     *
     * <p>Give each member five threads. The protocol needs one at all times. The others are for the state machine, the work on
     * snapshots and files, and callbacks of futures, which take a second and a third thread only while they block.
     */
    void schedule(Runnable task, long delay, TimeUnit unit);

    /**
     * Called on a thread that is about to wait for a future of the member. A scheduler with one thread for everything, as in a
     * simulation, throws here, because that wait would never end.
     */
    default void beforeWait() {}

    /**
     * Called when a listener of the program has thrown, as that of {@link ReplicaDriver#onLeaderChange}. The member has logged the
     * exception, and continues. A simulation fails its run here. It must not throw.
     */
    default void listenerFailed(Throwable failure) {}

    /** Returns whether tasks can run while a thread waits. If not, as in a simulation, a stop runs the last callbacks at once. */
    default boolean mayWait() {
        return true;
    }
}
