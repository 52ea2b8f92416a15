package io.raftlite.node.engine;

import io.raftlite.Entry;
import io.raftlite.Message;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the entries that the followers of a node hold until its disk has them. Each leader limits only what it sends to one member,
 * so many busy groups could fill the heap while an fsync stalls. Beyond the limit, appends are dropped, and sent again. Thread-safe.
 */
public final class DiskQueueBudget {

    /** What each group may hold in any case, so that one with a full disk does not stop all others. */
    private static final int RESERVED_BYTES = 16 << 10;

    private final long limitBytes;
    private final AtomicLong waitingBytes = new AtomicLong();

    public DiskQueueBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** The part of one group. */
    final class Share {

        private long bytes;
        private boolean isClosed;

        /** Returns whether a message may be queued. Its entries count from now on, because the next step may be late. */
        boolean admits(Message message) {
            if (!(message instanceof Message.AppendRequest append)
                    || append.entries().isEmpty()) {
                return true;
            }
            return add(append.entries());
        }

        private synchronized boolean add(List<Entry> entries) {
            long more = 0;
            for (Entry entry : entries) {
                more += entry.sizeBytes();
            }
            boolean fits = waitingBytes.get() < limitBytes || bytes + more <= RESERVED_BYTES;
            if (fits) {
                set(bytes + more);
            }
            return fits;
        }

        /** Sets what waits for the disk after a step. */
        synchronized void set(long now) {
            if (now != bytes && !isClosed) {
                waitingBytes.addAndGet(now - bytes);
                bytes = now;
            }
        }

        /** Gives everything back. No step follows the last one, but messages may. */
        synchronized void close() {
            set(0);
            isClosed = true;
        }
    }
}
