package io.raftlite.driver;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.List;

/**
 * Tells how far a founder has come when it learns that a member knows it with another disk. If it has founded nothing, it must
 * never do so. If it has founded a log alone, that is a second one, and it must halt.
 */
public final class Founders {

    private Founders() {}

    /** Returns whether this is a founder that has seen nothing of a log but no-ops, if any. */
    public static boolean isUnfounded(Status status) {
        Configuration members = status.configuration();
        return status.configurationIndex() == 0 && members.recoveries() == 0 && members.isVoter(status.self());
    }

    /** Returns whether a disk has founded a log, or is about to, and still is its only voter. It may also replay such a log. */
    public static boolean hasFoundedAlone(Status status, Configuration initial, long incarnation) {
        List<NodeId> alone = List.of(status.self());
        Configuration now = status.configuration();
        return initial.voters().equals(alone)
                && now.voters().equals(alone)
                && now.recoveries() == 0
                && (status.role() == Status.RoleName.CANDIDATE
                        || now.member(status.self()).orElseThrow().incarnation() == incarnation);
    }
}
