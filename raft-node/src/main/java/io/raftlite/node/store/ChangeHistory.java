package io.raftlite.node.store;

import io.raftlite.node.kv.ChangeListener;
import io.raftlite.protocol.Content;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The latest changes of the store, in the order of the log, so that whoever follows them can continue where it stopped.
 *
 * <p>The state machine's thread writes them for every command, so it takes a lock only to begin a page, and copies the texts into pages of
 * bytes: millions of small objects that live for seconds would cost the garbage collector more than the commands. Any
 * thread may read meanwhile. The {@link HistoryBudget} of the node decides which pages are evicted.
 *
 * <p>All changes of a command have one index, and so are one event for clients. A command that changes too much for that
 * leaves a {@link HistoryGap}, as when very many keys expire together: the clients of those keys then read them again, page by page.
 *
 * <pre>
 *   page (after 0)             page (after 4)             page (after 9)
 *   [2: a=1] [4: b=2, a gone]  [5: c=3] [8: a=1] [9: d]   [12: b=3]
 *    index                                                       ^ end: what readers may read
 * </pre>
 */
final class ChangeHistory implements ChangeListener {
    /** Is notified of changes once they can be read, on the state machine's thread. */
    interface Listener {
        /**
         * A command has changed keys.
         *
         * @param isOnNewPage whether a new page was begun, so that older ones may be evicted soon
         */
        void applied(long index, boolean isOnNewPage);

        /** Changes are missing, because the store was replaced or a command changed too much. */
        void replaced();
    }

    private static final class Page {
        /** All changes after this index are on this page or on later ones. */
        private final long after;

        /** Orders the pages of all stores by age. */
        private final long number;

        private final ByteBuffer bytes;
        private final AtomicInteger end = new AtomicInteger();
        private volatile @Nullable Page next;

        /** The number of threads that read the page; negative once its buffer may be reused. */
        private final AtomicInteger readers = new AtomicInteger();

        Page(long after, long number, ByteBuffer bytes) {
            this.number = number;
            this.after = after;
            this.bytes = bytes;
        }

        /** Pins the page for reading until {@link #close}; returns false if it was already released. */
        boolean open() {
            return readers.getAndUpdate(count -> count < 0 ? count : count + 1) >= 0;
        }

        void close() {
            readers.decrementAndGet();
        }

        /** Releases the page's buffer for reuse; returns false if a thread still reads it. */
        boolean release() {
            return readers.compareAndSet(0, -1);
        }
    }

    /** The result of {@link #read} if the requested changes were already evicted. */
    static final long FORGOTTEN = -1;

    /**
     * The maximum size of one command's changes. As a JSON event, that is at most six times as long, which clients
     * accept.
     */
    private static final int MAX_COMMAND_BYTES = 4 << 20;

    /** The changes of a larger command are collected beside the pages: if they turn out to be too many, they have evicted nothing. */
    private static final int MAX_DIRECT_BYTES = 64 << 10;

    private static final int MAX_GAPS = 8;
    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;
    private static final int NONE = -1;

    private final HistoryBudget budget;
    /** Where the changes of the command that is being applied begin on the last page, or {@link #NONE}. */
    private int start = NONE;

    private boolean isOnNewPage;
    /** The changes of the command that is being applied, if they are on no page yet. */
    private @Nullable ByteBuffer staged;

    /** Set if the command that is being applied has changed too much. */
    private @Nullable HistoryGap openGap;

    private volatile List<HistoryGap> gaps = List.of();

    /** The index of the last gap whose prefixes were dropped. */
    private volatile long droppedGapIndex;

    private long heldBytes;
    private long lastChange;
    private volatile Page first;
    private volatile Page last;
    private volatile long lastIndex;
    private volatile @Nullable Listener listener;

    /** Creates an empty history, which uses {@code budget} until it is {@linkplain #release released}. */
    ChangeHistory(HistoryBudget budget) {
        this.budget = budget;
        this.first = new Page(0, budget.nextPage(), ByteBuffer.allocate(0));
        this.last = first;
        budget.add(this);
    }

    /** Returns the history's memory to the budget, because its store has stopped. */
    void release() {
        synchronized (budget) {
            budget.remove(this);
            while (hasSealedPage()) {
                var _ = evictFirstPage();
            }
        }
    }

    /** Sets the listener that is called for each command. */
    void follow(Listener by) {
        listener = by;
    }

    @Override
    public void changed(long index, String key, @Nullable Content value) {
        byte[] name = key.getBytes(StandardCharsets.UTF_8);
        byte[] text = value == null ? null : value.bytes();
        int length = 2 * Integer.BYTES + name.length + (text == null ? 0 : text.length);
        if (isTooLargeWith(index, length)) {
            skipped(key);
            return;
        }
        ByteBuffer bytes = reserve(index, length);
        bytes.putInt(name.length).put(name);
        if (text == null) {
            bytes.putInt(NONE);
        } else {
            bytes.putInt(text.length).put(text);
        }
    }

    private boolean isTooLargeWith(long index, int more) {
        if (start != NONE && target().position() - start + more > MAX_COMMAND_BYTES) {
            openGap = new HistoryGap(index);
            report(takeChanges().position(HEAD_BYTES), index, key -> true, (at, key, value) -> skipped(key));
        }
        return openGap != null;
    }

    private ByteBuffer target() {
        return staged == null ? last.bytes : staged;
    }

    /** Removes the changes of this command from where they were written, and returns them with their head. */
    private ByteBuffer takeChanges() {
        ByteBuffer bytes = target();
        ByteBuffer changes = bytes.slice(start, bytes.position() - start);
        bytes.position(start);
        start = NONE;
        staged = null;
        return changes;
    }

    @Override
    public boolean wantsMore() {
        return openGap == null;
    }

    @Override
    public void skipped(String prefix) {
        Objects.requireNonNull(openGap).add(prefix);
    }

    /** Returns a buffer with free space for another change of this command. */
    private ByteBuffer reserve(long index, int length) {
        ByteBuffer bytes = target();
        if (start != NONE && bytes.remaining() >= length) {
            return bytes;
        }
        if (start == NONE && bytes.remaining() >= HEAD_BYTES + length) {
            start = bytes.position();
            return bytes.putLong(index).putInt(0);
        }
        // The changes of one command are on one page, so the earlier ones move, too.
        ByteBuffer earlier = start == NONE ? ByteBuffer.allocate(HEAD_BYTES).putLong(0, index) : takeChanges();
        int capacity = 2 * earlier.capacity() + length;
        start = 0;
        if (earlier.capacity() > HEAD_BYTES && capacity > MAX_DIRECT_BYTES) {
            staged = ByteBuffer.allocate(Math.min(capacity, MAX_COMMAND_BYTES)).put(earlier);
        } else {
            startPage(earlier, capacity);
        }
        return target();
    }

    @Override
    public void replaced(long index) {
        start = NONE;
        staged = null;
        Page only = new Page(index, budget.nextPage(), ByteBuffer.allocate(0));
        lastChange = index;
        synchronized (budget) {
            budget.count(this, -1);
            heldBytes = 0;
            first = only;
            last = only;
        }
        publishMissing(index);
    }

    private void publishMissing(long index) {
        lastIndex = index;
        Listener notified = listener;
        if (notified != null) {
            notified.replaced();
        }
    }

    /** Copies the bytes of the command, because encoding the texts again takes longer. */
    @Override
    public void set(long index, ByteBuffer command, int keyAt, int equalsAt) {
        int length = 2 * Integer.BYTES + command.limit() - keyAt;
        if (isTooLargeWith(index, length)) {
            ChangeListener.super.set(index, command, keyAt, equalsAt);
            return;
        }
        ByteBuffer bytes = reserve(index, length);
        copy(command, keyAt, equalsAt, bytes);
        copy(command, equalsAt + 1, command.limit(), bytes);
    }

    private static void copy(ByteBuffer from, int start, int end, ByteBuffer to) {
        int length = end - start;
        to.putInt(length);
        from.get(start, to.array(), to.arrayOffset() + to.position(), length);
        to.position(to.position() + length);
    }

    /** Makes the changes of a command readable, all at once; called after every command. */
    void applied(long index) {
        if (openGap != null) {
            addGap(openGap);
            openGap = null;
            publishMissing(index);
            return;
        }
        if (staged != null) {
            ByteBuffer changes = takeChanges();
            startPage(changes, changes.capacity() + budget.pageBytes());
            start = 0;
        }
        if (start == NONE) {
            lastIndex = index;
            return;
        }
        int end = last.bytes.position();
        last.bytes.putInt(start + Long.BYTES, end - start);
        lastChange = index;
        start = NONE;
        // A lazy write suffices: the volatile write of lastIndex below publishes it.
        last.end.lazySet(end);
        // Write the index before reading the listener: one that is set too late for this call then finds the changes.
        lastIndex = index;
        Listener notified = listener;
        if (notified != null) {
            notified.applied(index, isOnNewPage);
        }
        isOnNewPage = false;
    }

    private void addGap(HistoryGap gap) {
        List<HistoryGap> kept = new ArrayList<>(gaps);
        kept.removeIf(old -> old.index() <= first.after);
        if (kept.size() == MAX_GAPS) {
            droppedGapIndex = kept.remove(0).index();
        }
        kept.add(gap);
        gaps = List.copyOf(kept);
    }

    /** Begins a page with the earlier changes of this command. */
    private void startPage(ByteBuffer earlier, int minBytes) {
        isOnNewPage = true;
        // The copy is made under the lock: once the page with the earlier changes is sealed, any store may reuse it.
        synchronized (budget) {
            int capacity = Math.max(budget.pageBytes(), minBytes);
            Page page = new Page(
                    lastChange,
                    budget.nextPage(),
                    budget.allocate(this, capacity).put(earlier));
            budget.count(this, -1);
            heldBytes += capacity;
            last.next = page;
            last = page;
            budget.count(this, 1);
        }
    }

    /** Returns the size of all pages. This and the next four methods need the lock of the budget. */
    long heldBytes() {
        return heldBytes;
    }

    /** Returns the size of the page that is being written. */
    int openBytes() {
        return last.bytes.capacity();
    }

    boolean hasSealedPage() {
        return first != last;
    }

    /** Returns the number of the oldest page. */
    long firstPage() {
        return first.number;
    }

    /** Forgets the oldest page, which is sealed. Returns its bytes for reuse, or null if a thread still reads them. */
    @Nullable
    ByteBuffer evictFirstPage() {
        Page oldest = first;
        first = Objects.requireNonNull(oldest.next);
        heldBytes -= oldest.bytes.capacity();
        return oldest.release() ? oldest.bytes : null;
    }

    /** Returns the index of the last command whose changes can be read. */
    long lastIndex() {
        return lastIndex;
    }

    /** Returns the first index after which all changes are known. */
    long oldest() {
        return oldest(new WatchScope("", true));
    }

    /** Returns the first index after which all changes of some keys are known. */
    long oldest(WatchScope scope) {
        long oldest = 0;
        for (HistoryGap gap : gaps) {
            oldest = gap.mayConcern(scope) ? gap.index() : oldest;
        }
        // Read after the gaps: a gap is removed only when one of these covers it.
        return Math.max(oldest, Math.max(first.after, droppedGapIndex));
    }

    /** Like the other method, but also returns {@link #FORGOTTEN} if a gap concerns these keys. */
    long read(long after, long last, WatchScope scope, ChangeListener to) {
        return after < last && after < oldest(scope) ? FORGOTTEN : read(after, last, scope::covers, to);
    }

    /**
     * Reports what has changed after one index and up to another, in the order of the log; stops at the end of a page,
     * so that no call takes long. The caller must check for gaps.
     *
     * @param last at most {@link #lastIndex}
     * @param wanted chooses the keys
     * @return the index up to which the changes were reported, or {@link #FORGOTTEN}
     */
    long read(long after, long last, Predicate<String> wanted, ChangeListener to) {
        if (after >= last) {
            return after;
        }
        Page page = pageAfter(after);
        while (page != null && !page.open()) {
            page = pageAfter(after);
        }
        if (page == null) {
            return FORGOTTEN;
        }
        try {
            return read(page, after, last, wanted, to);
        } finally {
            page.close();
        }
    }

    private static long read(Page page, long after, long last, Predicate<String> wanted, ChangeListener to) {
        // Read next before end: the end of a page is final once there is a next one.
        Page next = page.next;
        int end = page.end.get();
        ByteBuffer bytes = page.bytes.duplicate();
        for (int start = 0; start < end; ) {
            long index = bytes.getLong(start);
            int length = bytes.getInt(start + Long.BYTES);
            if (index > last) {
                return last;
            }
            if (index > after) {
                report(bytes.limit(start + length).position(start + HEAD_BYTES), index, wanted, to);
                bytes.clear();
            }
            start += length;
        }
        return next == null ? last : Math.min(last, next.after);
    }

    private @Nullable Page pageAfter(long index) {
        Page page = last;
        if (page.after <= index) {
            return page;
        }
        page = first;
        if (page.after > index) {
            return null;
        }
        for (Page next = page.next; next != null && next.after <= index; next = page.next) {
            page = next;
        }
        return page;
    }

    private static void report(ByteBuffer changes, long index, Predicate<String> wanted, ChangeListener to) {
        while (changes.hasRemaining()) {
            String key = text(changes, changes.getInt());
            int length = changes.getInt();
            if (wanted.test(key)) {
                to.changed(index, key, length == NONE ? null : content(changes, length));
            } else {
                changes.position(changes.position() + Math.max(0, length));
            }
        }
    }

    private static String text(ByteBuffer from, int length) {
        int start = from.position();
        from.position(start + length);
        return new String(from.array(), from.arrayOffset() + start, length, StandardCharsets.UTF_8);
    }

    private static Content content(ByteBuffer from, int length) {
        int start = from.position();
        from.position(start + length);
        return Content.of(from.array(), from.arrayOffset() + start, length);
    }
}
