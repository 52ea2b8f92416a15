package io.raftlite.node.memory;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.Optional;

/**
 * Divides the heap, so that all limits of a node can be reached at once. All memory that a node holds is limited here. The transport
 * derives one more limit from the size of the heap, for a string in a peer's JSON; {@link #headroomBytes} accounts for it.
 *
 * <pre>
 *   | program | headroom | stores | the rest, in 64ths for the parts |
 * </pre>
 *
 * @param heapBytes the maximum size of the heap
 * @param oldBytes the size of its largest pool, which holds the long-lived objects
 */
public record MemoryPlan(long heapBytes, long oldBytes) {
    /** What Java makes of {@code -Xmx64m}: some collectors report up to an eighth less. */
    static final long MIN_HEAP_BYTES = 56 << 20;

    /** The objects of a node that has nothing to do, and the buffers of its log and its links. */
    static final long PROGRAM_BYTES = 12 << 20;

    /** The heap of an idle group with an empty store that has served a request. */
    static final long GROUP_BYTES = 56 << 10;

    /** The heap of a connection with one ordinary request. Each request of HTTP/2 takes as much. */
    public static final long CONNECTION_BYTES = 3 << 10;

    /** A connection with TLS takes 9 KiB when it is idle, 10 KiB with a client certificate, and 15 KiB during its handshake. */
    public static final long TLS_CONNECTION_BYTES = 16 << 10;

    private static final long NOT_FOR_STORES_BYTES = 24 << 20;
    private static final int SHARES = 64;
    private static final MemoryPlan OF_PROCESS = measure();

    /** What takes memory beside the stores. */
    public enum Part {
        /** The groups themselves, without their data. */
        GROUPS(3),
        /** The tables of idempotency keys. */
        KEYS(3),
        /** The tables of sessions. */
        SESSIONS(2),
        /** The bytes of stored results that are not in those tables. */
        STORED_RESULTS(1),
        /** The connections of clients. */
        CONNECTIONS(7),
        /** The bodies of requests. */
        REQUESTS(9),
        /** The responses that clients have not read yet. */
        RESPONSES(8),
        /** The commands and queries that wait for a result. */
        OPEN_CALLS(6),
        /** The results of calls between nodes. */
        CALL_RESULTS(3),
        /** The messages and calls of peers, and the messages that wait to be sent. */
        PEERS(8),
        /** The newest entries of the logs. */
        LOG_CACHE(3),
        /** The entries that the followers of groups have received, and that wait for the disk. */
        DISK_QUEUE(2),
        /** The writes that only the shared log of the groups has. */
        SHARED_LOG(3),
        /** The events that wait for watchers. */
        WATCHES(2),
        /** The queries that wait for a change of the state. */
        WAITERS(1),
        /** The latest changes, for watchers that resume. */
        HISTORY(3);

        private final int shares;

        Part(int shares) {
            this.shares = shares;
        }
    }

    /** Returns the plan for the heap of this process. */
    public static MemoryPlan ofProcess() {
        return OF_PROCESS;
    }

    private static MemoryPlan measure() {
        long heap = Runtime.getRuntime().maxMemory();
        long largest = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .mapToLong(MemoryPlan::maxBytes)
                .max()
                .orElse(heap);
        return new MemoryPlan(heap, largest <= 0 ? heap : largest);
    }

    private static long maxBytes(MemoryPoolMXBean pool) {
        return pool.getUsage() == null ? -1 : pool.getUsage().getMax();
    }

    /**
     * Returns the limit for all stores together: seven tenths of the memory for long-lived objects, less a fixed part, but at least a
     * third. It must not fall in a later release, or a node could not load the data that it has.
     */
    public long storeBytes() {
        // Some garbage collectors report the whole heap, but need a part of it for their own work.
        long old = Math.min(heapBytes / 3 * 2, oldBytes);
        return Math.max(old / 3, old / 10 * 7 - NOT_FOR_STORES_BYTES);
    }

    /**
     * Returns what no limit may use: it is for the garbage collector, and for short-lived copies of bodies and values. The
     * longest string in a peer's JSON has a quarter of this size, so that its copies fit while it is parsed.
     */
    long headroomBytes() {
        return heapBytes / 8;
    }

    /** Returns the limit of a part. In a heap that is too small, it is that of the minimum, so that the largest command still fits. */
    public long bytes(Part part) {
        if (heapBytes < MIN_HEAP_BYTES) {
            return new MemoryPlan(MIN_HEAP_BYTES, MIN_HEAP_BYTES).bytes(part);
        }
        return (heapBytes - PROGRAM_BYTES - headroomBytes() - storeBytes()) / SHARES * part.shares;
    }

    /** Returns how many connections of clients fit. */
    public long connections() {
        return bytes(Part.CONNECTIONS) / CONNECTION_BYTES;
    }

    /**
     * Returns the size of the largest backup that a node without a disk restores. Its heap holds the log with the backup, the old
     * state, the new one, and a snapshot.
     */
    public long inMemoryRestoreBytes() {
        return heapBytes / 4;
    }

    /** Returns a warning if the limits do not fit into the heap. */
    public Optional<String> warning() {
        return heapBytes >= MIN_HEAP_BYTES
                ? Optional.empty()
                : Optional.of("the heap of " + (heapBytes >> 20)
                        + " MiB is so small that clients can use it up; give the node at least -Xmx64m");
    }
}
