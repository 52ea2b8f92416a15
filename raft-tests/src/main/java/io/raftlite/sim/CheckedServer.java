package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;

/** What the {@link SafetyChecker} needs to know of a server: a {@link SimServer}, or a {@link DriverServer}. */
interface CheckedServer {
    NodeId id();

    SimStorage storage();

    /** Returns the incarnation of its current disk. */
    long incarnation();

    /** Returns whether an operator may have asked for its repair. */
    default boolean mayBeBarred() {
        return true;
    }

    /** Returns whether the last step ended with a halted replica. */
    boolean isHalted();

    /** Returns whether an entry is durable here, or was before the disk was lost, for the server as this configuration knows it. */
    boolean heldDurably(EntryId entry, Configuration configuration);

    /** Returns whether the disk was replaced by an earlier copy since it was last empty. */
    default boolean hasForgotten() {
        return false;
    }

    /** Returns whether a fault keeps the state machine from applying the log. */
    default boolean isMachineBroken() {
        return false;
    }

    /** Throws if the state machine is broken. Called before each change of its state. */
    default void requireWorkingMachine() {}
}
