package io.raftlite.sim;

/** A short window in the life of a member, in which a fault exposes the mistakes of a program. A fault at a random time rarely hits it. */
enum Moment {
    /** The command may still commit, although its leader never learns that. */
    APPEND_SENT("has sent an append"),

    /** The command has taken effect, and its caller does not know that. */
    COMMITTED("has committed a command, and has not responded yet"),

    /** The next start restores the state, and replays almost no command. */
    SNAPSHOT_SAVED("has saved a snapshot");

    private final String event;

    Moment(String event) {
        this.event = event;
    }

    @Override
    public String toString() {
        return event;
    }
}
