package io.raftlite.node.store;

import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.protocol.MemoryFootprint;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory use of the replicated store, and its limit. Every member must apply what is committed, so a leader refuses
 * commands that let the store grow once it has reached the limit of the smallest voter.
 *
 * <p>The state machine's thread sets the size; any thread may read it.
 */
public final class StoreCapacity {
    private static final Logger logger = LoggerFactory.getLogger(StoreCapacity.class);

    /**
     * A full store accepts writes again when a twentieth is free; otherwise the state would change with every command.
     */
    private static final int GAP = 20;

    private static final long A_MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;
    private final LongSupplier processLimitBytes;
    private final AtomicLong processBytes;
    private final AtomicLong heldBytes = new AtomicLong();
    private volatile long limitBytes;
    /** The smallest limit of the voters. Unlike {@code limitBytes}, it is unlimited until they were polled. */
    private volatile long votersBytes = Long.MAX_VALUE;

    private volatile boolean isFull;
    private volatile boolean isReleased;
    private volatile long refusedNanos = System.nanoTime() - A_MINUTE_NANOS;

    /**
     * Creates the accounting for an empty store.
     *
     * @param limitBytes the limit for all stores that share {@code processBytes}, the sum of their sizes
     */
    StoreCapacity(String name, LongSupplier limitBytes, AtomicLong processBytes) {
        this.name = name;
        this.processLimitBytes = limitBytes;
        this.processBytes = processBytes;
        this.limitBytes = limitBytes.getAsLong();
    }

    /** Returns the limit of this store in this process: what the other stores leave free. */
    long ownLimitBytes() {
        return Math.max(0, processLimitBytes.getAsLong() - (processBytes.get() - heldBytes.get()));
    }

    /** Returns the limit of the smallest voter. */
    long limitBytes() {
        return limitBytes;
    }

    long heldBytes() {
        return heldBytes.get();
    }

    /** Returns whether only the reserve for clients with few keys is free. */
    boolean isNearlyFull() {
        return heldBytes.get() > MemoryFootprint.unreservedBytes(limitBytes);
    }

    /** Returns whether a client was refused within the last minute because its keys take half of the memory. */
    boolean hasRefused() {
        return System.nanoTime() - refusedNanos < A_MINUTE_NANOS;
    }

    /** Records that a client was refused for its quota; logs it if there was no refusal in the last minute. */
    void refused(String client) {
        if (!hasRefused()) {
            logger.warn(
                    "{} [STATE] the store is nearly full, so {}, whose keys take half of its memory, can only delete"
                            + " bytes={} limitBytes={}: delete keys, or give every node a larger heap",
                    name,
                    client,
                    heldBytes.get(),
                    limitBytes);
        }
        refusedNanos = System.nanoTime();
    }

    /** Returns whether the store must not grow any more. */
    boolean isFull() {
        return isFull;
    }

    /** Throws a refusal if the store is full and the command may let it grow. */
    void requireCapacity(ByteBuffer command) {
        // The stores of a node learn their limits only once a second, and all of them see the same free memory.
        if ((isFull || processBytes.get() > processLimitBytes.getAsLong()) && KeyValueMachine.mayGrow(command)) {
            throw OutOfResourceErrors.MEMORY;
        }
    }

    /** Sets the size of the store; called after every command. */
    void holds(long bytes) {
        if (isReleased) {
            return;
        }
        processBytes.addAndGet(bytes - heldBytes.get());
        // A lazy write avoids a memory fence for each command; readers may see the size a little later.
        heldBytes.lazySet(bytes);
        if (isFull ? bytes <= limitBytes - limitBytes / GAP : bytes > limitBytes) {
            updateIsFull();
        }
    }

    /** Sets the smallest limit of the other voters, at a node that votes itself. */
    void limitOfOthers(long bytes) {
        limitOfVoters(Math.min(ownLimitBytes(), bytes));
    }

    /** Sets the smallest limit of all voters. */
    void limitOfVoters(long bytes) {
        limitBytes = bytes;
        votersBytes = bytes;
        updateIsFull();
    }

    /**
     * Returns whether the store would be full only because this node becomes a voter. A node with about the limit of
     * the voters is never too small: it must be able to replace one of them while the store is full.
     */
    boolean isTooSmall() {
        return ownLimitBytes() < Math.min(heldBytes.get(), votersBytes - votersBytes / GAP);
    }

    /** Returns this store's memory to the other stores of the process, because it has stopped. */
    void release() {
        isReleased = true;
        processBytes.addAndGet(-heldBytes.getAndSet(0));
    }

    private synchronized void updateIsFull() {
        long held = heldBytes.get();
        boolean isFullNow = held > (isFull ? limitBytes - limitBytes / GAP : limitBytes);
        if (isFullNow && !isFull) {
            logger.warn(
                    "{} [STATE] the store is full bytes={} limitBytes={}: delete keys, or give every node a larger"
                            + " heap",
                    name,
                    held,
                    limitBytes);
        } else if (!isFullNow && isFull) {
            logger.info("{} [STATE] the store has free space again bytes={} limitBytes={}", name, held, limitBytes);
        }
        isFull = isFullNow;
    }
}
