package io.raftlite.driver;

import java.util.Optional;

/**
 * Verifies the files of a {@link MemberStorage} while its member runs. Otherwise damage would show only when a peer or a restart needs
 * them. One thread at a time calls the methods that verify; the others are thread-safe. By default there is nothing to verify.
 */
public interface FileChecks {

    FileChecks NONE = new FileChecks() {};

    /** Verifies the next part of the log, if that is due, and returns about how many bytes that reads. */
    default long verifyLog() {
        return 0;
    }

    /** Does the same for the latest snapshot. Blocks. */
    default long verifySnapshot() {
        return 0;
    }

    /** Asks for a pass over the latest snapshot without delay. */
    default void suspectSnapshot() {}

    /** Returns whether such a pass is open. */
    default boolean isUrgent() {
        return false;
    }

    default Optional<String> logDamage() {
        return Optional.empty();
    }

    /** Returns what is wrong with the latest snapshot. The member then writes it anew from its state. */
    default Optional<String> snapshotDamage() {
        return Optional.empty();
    }

    /** Returns whether a new snapshot would not fit. */
    default boolean lacksSpace() {
        return false;
    }
}
