package io.raftlite.node.routing;

import io.raftlite.RaftException;
import io.raftlite.node.calls.Call;
import io.raftlite.replica.Origin;

/** A session in one cluster incarnation of a group. A later group with the same name gives the same ids to others. Thread-safe. */
final class Session {
    private final long id;
    private volatile String incarnation;

    Session(long id, String incarnation) {
        this.id = id;
        this.incarnation = incarnation;
    }

    static RaftException expired() {
        return new RaftException.Rejected(
                RaftException.Rejected.Reason.SESSION_EXPIRED, "the group of this session has been replaced");
    }

    /** Returns the position of a numbered command in this session. */
    Origin.InSession origin(Call.Submit command) {
        Origin.InSession numbered = (Origin.InSession) command.origin();
        return new Origin.InSession(id, numbered.sequence(), numbered.seen());
    }

    String incarnation() {
        return incarnation;
    }

    /** Takes the incarnation of a member that has accepted the known one. It names the members' disks, so it changes with moves. */
    void confirm(String current) {
        if (!current.isEmpty()) {
            incarnation = current;
        }
    }
}
