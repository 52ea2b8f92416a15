package io.raftlite.sim.jvm;

import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.sim.SimClock;
import java.util.function.Supplier;

/** A simulated machine, as its process and its sockets see it. */
public interface SimMachine {
    NodeId id();

    SimClock clock();

    long pausedUntilNanos();

    /** Returns how long the next task waits for its thread. */
    long threadNanos();

    /** Returns how long the next task of the disk takes. */
    long diskNanos();

    boolean isDiskStalled();

    /** Returns whether snapshots wait, although the disk works for the log. */
    default boolean areSnapshotsStalled() {
        return false;
    }

    /** Returns whether this machine has lost its power, and has not started since. */
    boolean isOff();

    boolean isListening();

    /** Returns the process; null if none runs. */
    SimJvm jvm();

    SimulatedLinks links();

    void note(Supplier<String> text);

    /** Returns whether a fault explains an exception that the node logs, and that is no failure of I/O. */
    default boolean explains(String line, Throwable cause) {
        return false;
    }

    /** Called before a thread of the process takes a monitor; may block, so that other threads run. */
    default void beforeMonitor() {}

    /** Called after each event of the process. */
    default void afterEvent() {}
}
