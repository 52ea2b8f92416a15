package io.raftlite.version;

import io.raftlite.Entry;
import java.nio.ByteBuffer;

/**
 * Follows what a replica applies, on the applier's thread. An exception halts the replica.
 *
 * @hidden
 */
public interface ApplyObserver {
    ApplyObserver NONE = new ApplyObserver() {};

    /** Returns the index below which the state is neither read nor captured. Constant; called on the loop. */
    default long heldUntil() {
        return 0;
    }

    /** Returns whether this run founds a new group with the snapshot of an index, so that no command of its log is in there. */
    default boolean foundsAt(long index) {
        return false;
    }

    /** Returns whether an applied entry is beyond suspicion, so that a snapshot should replace it. */
    default boolean hasPassed(long index) {
        return true;
    }

    /** Takes the result of a command, and leaves the positions of both. */
    default void applied(Entry entry, ByteBuffer command, ByteBuffer result) {}

    /** Called after the migration at the entry of a rise. */
    default void migrated(Entry entry) {}

    /** Called when the replica must halt. The state may have half of a command. */
    default void failed() {}

    /** Called after each batch of entries, and after each snapshot that has replaced the state. */
    default void reached(long index, boolean hasRisen) {}

    /** Called when the state was captured for the snapshot of an index. */
    default void captured(long index) {}

    /** Called when the snapshot of an index has replaced the state. */
    default void restored(long index) {}
}
