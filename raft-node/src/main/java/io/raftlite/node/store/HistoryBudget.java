package io.raftlite.node.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the {@link ChangeHistory histories} of all stores of a node.
 *
 * <p>Half of the limit is reserved, in equal shares, so a busy store cannot erase the history of a quiet one. Beyond these
 * shares the oldest page is evicted, whichever store has it, so a burst finds memory that idle stores have used before.
 *
 * <p>The page that a store writes is never evicted. Together, these open pages count for half of the limit at most;
 * otherwise a few large values would evict all other pages before watchers have read them.
 *
 * <p>The lock of this object also guards the lists of pages of the histories.
 */
final class HistoryBudget {
    private static final long MIN_BYTES = 4 << 20;
    private static final long MAX_BYTES = 64 << 20;
    private static final int SHARE_OF_HEAP = 32;
    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int MIN_PAGE_BYTES = 512;
    private static final int PAGES_PER_STORE = 8;

    private final long limitBytes;
    private final int maxPageBytes;
    private final List<ChangeHistory> histories = new ArrayList<>();
    private long pages;

    HistoryBudget(long limitBytes, int maxPageBytes) {
        this.limitBytes = limitBytes;
        this.maxPageBytes = maxPageBytes;
    }

    /** Returns one that uses a small share of the heap. */
    static HistoryBudget ofHeap() {
        long share = Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
        return new HistoryBudget(Math.max(MIN_BYTES, Math.min(MAX_BYTES, share)), MAX_PAGE_BYTES);
    }

    synchronized void add(ChangeHistory history) {
        histories.add(history);
    }

    synchronized void remove(ChangeHistory history) {
        histories.remove(history);
    }

    /** Returns the usual size of a new page, which is smaller if there are many stores. */
    synchronized int pageBytes() {
        if (histories.size() <= 1) {
            return maxPageBytes;
        }
        long share = Long.highestOneBit(limitBytes / histories.size() / PAGES_PER_STORE);
        return (int) Math.min(maxPageBytes, Math.max(MIN_PAGE_BYTES, share));
    }

    /** Returns a number that is higher for newer pages. */
    synchronized long nextPage() {
        return ++pages;
    }

    /**
     * Evicts pages until another one fits, and returns its bytes. They are those of an evicted page if possible: pages that
     * are allocated again and again would be moved from one generation of the heap to the next.
     */
    synchronized ByteBuffer allocate(ChangeHistory writer, int length) {
        ByteBuffer reused = null;
        for (ChangeHistory victim = victim(writer, length); victim != null; victim = victim(writer, length)) {
            ByteBuffer free = victim.evictFirstPage();
            if (free != null && free.capacity() == length) {
                reused = free;
            }
        }
        return reused == null ? ByteBuffer.allocate(length) : reused.clear();
    }

    /** Returns the history that loses a page before {@code writer} gets {@code length} more bytes; null if none has to. */
    private @Nullable ChangeHistory victim(ChangeHistory writer, int length) {
        long reservedBytes = limitBytes / 2 / Math.max(1, histories.size());
        long openBytes = 0;
        long sealedBytes = 0;
        ChangeHistory oldest = null;
        for (ChangeHistory history : histories) {
            long held = history.heldBytes() + (history == writer ? length : 0);
            long open = history == writer ? length : history.openBytes();
            openBytes += open;
            sealedBytes += held - open;
            if (held > reservedBytes
                    && history.hasSealedPage()
                    && (oldest == null || history.firstPage() < oldest.firstPage())) {
                oldest = history;
            }
        }
        return sealedBytes + Math.min(openBytes, limitBytes / 2) > limitBytes ? oldest : null;
    }
}
