package io.raftlite.node.memory;

import io.raftlite.replica.SessionMemory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;

/** The part of one group in the {@link StateMemory} of its node. Thread-safe. */
public final class GroupMemory implements SessionMemory, AutoCloseable {
    /** Smaller tables are not worth waking an idle group. */
    private static final long NEGLIGIBLE_BYTES = 32 << 10;

    private static final long EXPIRY_NANOS = Duration.ofMinutes(10).toNanos();

    private final StateMemory.Tables keys;
    private final StateMemory.Tables sessions;
    /** Has a lock of its own, because it may wait for the disk, and the loop must not. */
    private final GroupResults results;

    private final Runnable onClose;

    private volatile long keyBytes;
    private volatile long sessionBytes;
    private boolean hasChanged = true;
    private long unchangedSinceNanos;
    private boolean isClosed;

    GroupMemory(StateMemory.Tables keys, StateMemory.Tables sessions, GroupResults results, Runnable onClose) {
        this.keys = keys;
        this.sessions = sessions;
        this.results = results;
        this.onClose = onClose;
    }

    @Override
    public Optional<Result> keep(ByteBuffer result, boolean mayDrop) {
        return results.keep(result, mayDrop);
    }

    @Override
    public Runnable hold() {
        return results.hold();
    }

    @Override
    public void count(long ofKeys, long ofSessions) {
        if (ofKeys != keyBytes || ofSessions != sessionBytes) {
            change(ofKeys, ofSessions);
        }
    }

    private synchronized void change(long ofKeys, long ofSessions) {
        if (!isClosed) {
            keys.add(ofKeys - keyBytes);
            sessions.add(ofSessions - sessionBytes);
            keyBytes = ofKeys;
            sessionBytes = ofSessions;
            hasChanged = true;
        }
    }

    @Override
    public boolean hasCapacityForKeys() {
        return keys.hasCapacity(keyBytes);
    }

    @Override
    public boolean hasCapacityForSessions() {
        return sessions.hasCapacity(sessionBytes);
    }

    /**
     * Returns true once in ten minutes while large tables do not change. Only an entry of the log lets keys and sessions expire,
     * so a group that is idle, or whose commands are all refused, would keep its memory forever.
     */
    public synchronized boolean isExpiryDue(long nowNanos) {
        boolean isDue = !hasChanged && nowNanos - unchangedSinceNanos >= EXPIRY_NANOS;
        if (hasChanged || isDue) {
            hasChanged = false;
            unchangedSinceNanos = nowNanos;
        }
        return isDue && keyBytes + sessionBytes > NEGLIGIBLE_BYTES;
    }

    /** Returns everything to the node, because the group has stopped. Call it once. */
    @Override
    public void close() {
        synchronized (this) {
            change(0, 0);
            isClosed = true;
        }
        results.close();
        onClose.run();
    }
}
