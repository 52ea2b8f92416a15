package io.raftlite.replica;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Limits the heap that one replica uses for sessions, idempotency keys and their stored results. The default methods set no
 * limit.
 *
 * <p>All members must remember the same commands, whatever their heaps: a member that had forgotten one would apply it again. So
 * a member cannot save memory by forgetting. It can keep results elsewhere, and as the leader it can refuse what would let the
 * tables grow.
 */
public interface SessionMemory {
    /** Keeps all results on the heap, up to 64 MiB, and refuses nothing. */
    SessionMemory UNLIMITED = new SessionMemory() {};

    /** The bytes of a stored result. */
    interface Result {
        /** Returns the bytes, which must not be changed. Called on the applier's thread, and on the one that writes a snapshot. */
        byte[] read() throws IOException;

        /** Called once, on the applier's thread, when only an open {@link SessionMemory#hold} may still need the bytes. */
        default void free() {}
    }

    /**
     * Keeps a copy of the remaining bytes of a result. Called on the applier's thread, for results of more than 256 bytes.
     *
     * @param mayDrop whether the result is so large that it need not be kept; a repeat of its command is then refused
     * @return empty only if {@code mayDrop}
     */
    default Optional<Result> keep(ByteBuffer result, boolean mayDrop) {
        byte[] copy = StoredResult.copy(result);
        return Optional.of(() -> copy);
    }

    /** Keeps the current results readable, even if they are freed, until the returned task runs: once, on any thread. */
    default Runnable hold() {
        return () -> {};
    }

    /** Receives the heap that the tables take, without what {@link #keep} has got. Called in each loop iteration. */
    default void count(long keyBytes, long sessionBytes) {}

    /** Returns whether the leader accepts a new idempotency key. Called on the loop, so it must not block. */
    default boolean hasCapacityForKeys() {
        return true;
    }

    /**
     * Returns whether the leader opens a session, or lets one have more than one unseen result. Called on the loop, so it must
     * not block.
     */
    default boolean hasCapacityForSessions() {
        return true;
    }
}
