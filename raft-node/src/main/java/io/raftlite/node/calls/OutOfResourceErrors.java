package io.raftlite.node.calls;

import io.raftlite.RaftException;
import java.util.stream.Stream;

/**
 * The exceptions for resources that a node can run out of. Programs see each as {@link RaftException.Overloaded}; the HTTP
 * API recognizes them by identity, and has a response for each.
 *
 * <p>The messages are part of the protocol between nodes, and must not change. A follower recognizes a leader's refusal by its message.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // They have no stack trace.
public final class OutOfResourceErrors {
    public static final RaftException.Overloaded MEMORY = new RaftException.Overloaded(
            "the store has used all memory that the smallest member has for it; nothing was done");

    public static final RaftException.Overloaded DISK =
            new RaftException.Overloaded("the disk of this node, the leader, is full; nothing was done");

    /** The quota of a client's name: half of the sessions that the cluster remembers. */
    public static final int MAX_SESSIONS = 5_000;

    public static final RaftException.Overloaded SESSIONS = new RaftException.Overloaded(
            "this client has " + MAX_SESSIONS
                    + " sessions, half of those that the cluster remembers; use one for many commands; nothing was done");

    private OutOfResourceErrors() {}

    /** Returns whether a refusal is one of these, which a short wait does not end. */
    public static boolean includes(RaftException.Overloaded refusal) {
        return Stream.of(MEMORY, DISK, SESSIONS).anyMatch(refusal::equals);
    }

    /** Returns the refusal that another node has sent: the same object, if it has run out of one of these resources. */
    public static RaftException.Overloaded of(String message) {
        return Stream.of(MEMORY, DISK, SESSIONS)
                .filter(known -> message.equals(known.getMessage()))
                .findFirst()
                .orElseGet(() -> new RaftException.Overloaded(message));
    }
}
