package io.raftlite.sim.explore;

/** The actions in an explored cluster. */
public enum ActionKind {
    /** A message arrives. A lost message is one that never arrives, without an action of its own. */
    DELIVER(0),
    /** The oldest writes of a server become durable in one fsync. */
    PERSIST(1),
    /** A message arrives, and may arrive again. */
    DUPLICATE(2),
    /**
     * Everything in flight to a server arrives, and its oldest write becomes durable, in one iteration of its event
     * loop.
     */
    TOGETHER(3),
    /** A server crashes, keeps a prefix of its unfinished writes, and restarts at once. */
    CRASH(4),
    /** The clock of a server that does not lead reaches its deadline: it starts an election. */
    TIMEOUT(5),
    /** The clock of a follower advances by an election timeout, so that it no longer hears its leader. */
    LAPSE(6),
    /** The clock of a leader reaches its deadline: it sends heartbeats, or notices that no majority responds. */
    HEARTBEAT(7),
    /** A client proposes a command to a leader. */
    PROPOSE(8),
    /** A client asks a server for a linearizable read. */
    READ(9),
    /** An operator requests the scope's change of members from a leader. */
    CHANGE(10),
    /** An operator requests a transfer of leadership. */
    TRANSFER(11);

    private final int code;

    ActionKind(int code) {
        this.code = code;
    }

    /** Returns the number for this kind in compact storage. */
    int code() {
        return code;
    }

    static ActionKind of(int code) {
        for (ActionKind kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new IllegalArgumentException("there is no kind of action " + code);
    }

    /** Returns whether a scope must limit how often this happens; the other kinds end by themselves. */
    boolean isBounded() {
        return this != DELIVER && this != PERSIST;
    }
}
