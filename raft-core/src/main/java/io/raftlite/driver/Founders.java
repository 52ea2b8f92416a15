package io.raftlite.driver;

import io.raftlite.Configuration;
import io.raftlite.Status;
import io.raftlite.bootstrap.LocalState.Stage;

/**
 * Tells how far a founder has come when it learns that a member knows it with another disk. If it has founded nothing, it must
 * never do so. If it has founded a log alone, that is a second one, and it must halt.
 */
public final class Founders {

    private Founders() {}

    /** Returns whether this is a founder that has seen nothing of a log but no-ops, if any. */
    public static boolean isUnfounded(Status status) {
        return Stage.isUnfounded(status);
    }

    /** Returns whether a disk has founded a log, or is about to, and still is its only voter. It may also replay such a log. */
    public static boolean hasFoundedAlone(Status status, Configuration initial, long incarnation) {
        return Stage.of(status, initial, incarnation) == Stage.ALONE;
    }
}
