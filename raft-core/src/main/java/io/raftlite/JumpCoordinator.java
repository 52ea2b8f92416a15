package io.raftlite;

/** The leader's part in a {@link Jump}: it announces the jump, repeats that of an earlier leader, and continues the log after it. */
final class JumpCoordinator {
    private final Server server;

    JumpCoordinator(Server server) {
        this.server = server;
    }

    /** Begins a term with an unfinished jump, or with that of a {@link Recovery}. Returns false if there is neither. */
    boolean begin(long timeMillis) {
        Jump unfinished = server.jump();
        if (unfinished != null) {
            // The time stays the same, like everything else that the snapshots of all servers must have in common.
            server.append(unfinished.toEntry(server.nextId(), server.log().lastTimeMillis()));
        } else if (server.recovery().isInProgress()) {
            announce(server.recovery().jumpIndex(), timeMillis);
        } else {
            return false;
        }
        return true;
    }

    /** Appends the entry after which the log is above {@code index}: an announcement, or a plain no-op if that is enough. */
    void continueAbove(long index, long timeMillis) {
        if (index > server.nextId().index()) {
            announce(index, timeMillis);
        } else {
            server.append(Entry.noOp(server.nextId(), timeMillis));
        }
    }

    private void announce(long index, long timeMillis) {
        EntryId id = server.nextId();
        server.append(new Jump(id, Math.max(index, id.index() + Jump.MIN_ENTRIES)).toEntry(id, timeMillis));
    }

    /** Appends the first entry after the target, once the leader has jumped. */
    void finish(MembershipChanger membership, long timeMillis) {
        if (!server.recovery().isInProgress()) {
            if (server.log().lastIndex() == server.log().base().index()) {
                server.append(Entry.noOp(server.nextId(), timeMillis));
            }
        } else if (server.log().base().term() == server.term()) {
            membership.appendRecovered();
        } else {
            // That jump may be from before the recovery, and then the lost members have used the indexes after it.
            announce(server.recovery().jumpIndex(), timeMillis);
        }
    }
}
