package io.raftlite.node.store;

import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.node.memory.MemoryPlan.Part;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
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
    private static final long MAX_BYTES = 64 << 20;
    private static final int MAX_PAGE_BYTES = 64 << 10;
    private static final int MIN_PAGE_BYTES = 512;
    private static final int PAGES_PER_STORE = 8;

    private final long limitBytes;
    private final int maxPageBytes;
    private final Set<ChangeHistory> histories = new HashSet<>();

    /** The histories with a sealed page that may be beyond their share, by the number of their oldest page. */
    private final NavigableMap<Long, ChangeHistory> candidates = new TreeMap<>();

    private long heldBytes;
    private long openBytes;
    private long pages;

    HistoryBudget(long limitBytes, int maxPageBytes) {
        this.limitBytes = limitBytes;
        this.maxPageBytes = maxPageBytes;
    }

    /** Returns a budget of a small share of the heap. */
    static HistoryBudget ofHeap() {
        long share = MemoryPlan.ofProcess().bytes(Part.HISTORY);
        return new HistoryBudget(Math.min(MAX_BYTES, share), MAX_PAGE_BYTES);
    }

    synchronized void add(ChangeHistory history) {
        histories.add(history);
        // The shares are smaller now, so any history with a sealed page may exceed its own.
        if (heldBytes > openBytes) {
            histories.forEach(this::nominate);
        }
    }

    synchronized void remove(ChangeHistory history) {
        count(history, -1);
        histories.remove(history);
    }

    /**
     * Updates the totals, so that a new page needs no scan of all stores. Call it with -1 before a history's pages
     * change, and with 1 after.
     */
    synchronized void count(ChangeHistory history, int sign) {
        if (histories.contains(history)) {
            heldBytes += sign * history.heldBytes();
            openBytes += sign * (long) history.openBytes();
            candidates.remove(history.firstPage());
            if (sign > 0) {
                nominate(history);
            }
        }
    }

    private void nominate(ChangeHistory history) {
        if (history.hasSealedPage() && histories.contains(history)) {
            candidates.put(history.firstPage(), history);
        }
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
        nominate(writer);
        for (ChangeHistory victim = victim(writer, length); victim != null; victim = victim(writer, length)) {
            count(victim, -1);
            ByteBuffer free = victim.evictFirstPage();
            count(victim, 1);
            if (free != null && free.capacity() == length) {
                reused = free;
            }
        }
        return reused == null ? ByteBuffer.allocate(length) : reused.clear();
    }

    /** Returns the history that loses a page before {@code writer} gets {@code length} more bytes; null if none has to. */
    private @Nullable ChangeHistory victim(ChangeHistory writer, int length) {
        long otherOpenBytes = openBytes - writer.openBytes();
        if (heldBytes - otherOpenBytes + Math.min(otherOpenBytes + length, limitBytes / 2) <= limitBytes) {
            return null;
        }
        long reservedBytes = limitBytes / 2 / Math.max(1, histories.size());
        while (!candidates.isEmpty()) {
            ChangeHistory oldest = candidates.firstEntry().getValue();
            if (oldest.heldBytes() + (oldest == writer ? length : 0) > reservedBytes) {
                return oldest;
            }
            candidates.pollFirstEntry();
        }
        return null;
    }
}
