package io.raftlite.node.memory;

import io.raftlite.node.memory.MemoryPlan.Part;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the memory that a node cannot free when it runs short: its groups, their idempotency keys, and their sessions.
 *
 * <p>Nodes differ too much for fixed limits: one has much data, another a thousand groups. So each of the three has a small part of
 * the heap, and beyond it borrows what the stores do not use. The stores always keep a quarter of their limit. Thread-safe.
 */
public final class StateMemory implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(StateMemory.class);

    /** The size of all stores of this process, which share its heap. */
    private static final AtomicLong STORES_OF_PROCESS = new AtomicLong();

    /** One kind of table, in all groups. Half of its part is reserved in equal shares, so that a busy group cannot starve the others. */
    final class Tables {
        private final long commonBytes;
        private final AtomicLong bytes = new AtomicLong();

        private Tables(Part part) {
            this.commonBytes = plan.bytes(part) / 2;
        }

        void add(long more) {
            bytes.addAndGet(more);
        }

        /** Returns whether the table of a group may grow, which has {@code ownBytes} now. */
        boolean hasCapacity(long ownBytes) {
            return bytes.get() < commonBytes || ownBytes * groups.get() < commonBytes || canBorrow();
        }

        private long borrowedBytes() {
            return Math.max(0, bytes.get() - commonBytes);
        }

        /**
         * Returns what full stores must leave to this kind of table. The deletes that free a store need keys or sessions too, so
         * the tables must not run out together with the stores. Tables that are small have enough left of their own part.
         */
        private long reserveBytes() {
            return bytes.get() < commonBytes / 2 ? 0 : commonBytes;
        }
    }

    private final String name;
    private final MemoryPlan plan;
    private final long maxStoreBytes;
    private final long groupsBytes;
    private final AtomicLong storeBytes;
    private final AtomicInteger groups = new AtomicInteger();
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final Tables keys;
    private final Tables sessions;
    private final AtomicLong freeResultBytes;
    private final ResultFile file;

    /** Creates the memory of a node; {@code file} is for the stored results that do not fit. */
    public StateMemory(String name, MemoryPlan plan, ResultFile file) {
        this(name, plan, file, STORES_OF_PROCESS);
    }

    StateMemory(String name, MemoryPlan plan, ResultFile file, AtomicLong storeBytes) {
        this.name = name;
        this.plan = plan;
        this.file = file;
        this.storeBytes = storeBytes;
        this.maxStoreBytes = plan.storeBytes();
        this.groupsBytes = plan.bytes(Part.GROUPS);
        this.keys = new Tables(Part.KEYS);
        this.sessions = new Tables(Part.SESSIONS);
        this.freeResultBytes = new AtomicLong(plan.bytes(Part.STORED_RESULTS));
    }

    /** Counts one more group, until the result is closed. */
    public GroupMemory openGroup() {
        long fitting = (groupsBytes + maxStoreBytes - minStoreBytes()) / MemoryPlan.GROUP_BYTES;
        if (groups.incrementAndGet() > fitting && !hasWarned.getAndSet(true)) {
            logger.warn(
                    "{} [STATE] the heap of {} MiB is too small for more than {} groups, so clients can use it up; give the"
                            + " node a larger heap",
                    name,
                    plan.heapBytes() >> 20,
                    fitting);
        }
        return new GroupMemory(keys, sessions, new GroupResults(freeResultBytes, file), groups::decrementAndGet);
    }

    /** Returns the counter to which each store adds its size. */
    public AtomicLong storeBytes() {
        return storeBytes;
    }

    /** Returns the current limit for all stores together. */
    public long storeLimitBytes() {
        long reserveBytes = keys.reserveBytes() + sessions.reserveBytes();
        return Math.max(minStoreBytes(), maxStoreBytes - borrowedBytes() - reserveBytes);
    }

    private long minStoreBytes() {
        return maxStoreBytes / 4;
    }

    private boolean canBorrow() {
        return borrowedBytes() + Math.max(minStoreBytes(), storeBytes.get()) < maxStoreBytes;
    }

    private long borrowedBytes() {
        long ofGroups = Math.max(0, groups.get() * MemoryPlan.GROUP_BYTES - groupsBytes);
        return ofGroups + keys.borrowedBytes() + sessions.borrowedBytes();
    }

    @Override
    public void close() {
        file.close();
    }
}
