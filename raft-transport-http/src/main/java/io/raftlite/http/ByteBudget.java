package io.raftlite.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory that all HTTP exchanges together use for bodies, or the number of exchanges. The groups of a port each
 * use a {@link #part} of the same budget. Thread-safe.
 *
 * @hidden
 */
public final class ByteBudget {
    /** Requests up to this size are never refused. */
    public static final int SMALL_BYTES = 4 << 10;

    private static final long LEAST_BYTES = 16 << 20;

    private final long limitBytes;
    private final boolean allowsOverdraft;
    private final AtomicLong heldBytes;
    private final Map<String, AtomicLong> heldByClient;
    /** The bytes that this {@linkplain #part part} holds; null for a whole budget. */
    private final @Nullable AtomicLong heldByPart;

    /** Creates a budget with nothing taken. */
    public ByteBudget(long limitBytes) {
        this(limitBytes, false);
    }

    private ByteBudget(long limitBytes, boolean allowsOverdraft) {
        this.allowsOverdraft = allowsOverdraft;
        this.limitBytes = limitBytes;
        this.heldBytes = new AtomicLong();
        this.heldByClient = new ConcurrentHashMap<>();
        this.heldByPart = null;
    }

    private ByteBudget(ByteBudget whole) {
        this.limitBytes = whole.limitBytes;
        this.allowsOverdraft = whole.allowsOverdraft;
        this.heldBytes = whole.heldBytes;
        this.heldByClient = whole.heldByClient;
        this.heldByPart = new AtomicLong();
    }

    /**
     * Creates a budget for a server: an eighth of the maximum heap, because bodies are also copied and parsed, but at
     * least two of the largest bodies.
     */
    public static ByteBudget ofHeap() {
        return new ByteBudget(Math.max(LEAST_BYTES, Runtime.getRuntime().maxMemory() / 8));
    }

    /** Creates a budget that takes {@code totalBytes} at most, including its reserve for small allocations. */
    public static ByteBudget within(long totalBytes) {
        return new ByteBudget(totalBytes / 3 * 2, false);
    }

    /**
     * Creates a budget like {@link #within}, for bodies whose size the sender cannot choose. A share that could never fit may
     * exceed the limit while all others together hold less than a quarter of it, so a retry can succeed.
     */
    public static ByteBudget withOverdraft(long totalBytes) {
        return new ByteBudget(totalBytes / 3 * 2, true);
    }

    /**
     * Returns a view that takes from this budget, but three quarters of it at most, so that it leaves some to other parts. The
     * limit of a client holds for all parts together.
     */
    public ByteBudget part() {
        return new ByteBudget(this);
    }

    /** Returns whether the budget is used up. */
    public boolean isUsedUp() {
        return hasReached(limitBytes);
    }

    /** Returns whether even the reserve for small allocations, a further 50 %, is used up. */
    public boolean isUsedUpForSmall() {
        return hasReached(limitForSmall());
    }

    private boolean hasReached(long limit) {
        return heldBytes.get() >= limit || (heldByPart != null && heldByPart.get() >= ofPart(limit));
    }

    private static long ofPart(long limit) {
        return limit - limit / 4;
    }

    private long limitForSmall() {
        return limitBytes + limitBytes / 2;
    }

    /** Opens the share of one exchange. */
    public Share open() {
        return new Share(new AtomicLong(), 1);
    }

    /** Opens the share of one exchange. All shares of a named client together get at most half of the budget. */
    public Share open(String client) {
        return client.isEmpty() ? open() : new Share(heldByClient.computeIfAbsent(client, name -> new AtomicLong()), 2);
    }

    /** Adds bytes to a counter unless that would exceed the limit, and returns whether it did. */
    private static boolean add(AtomicLong held, long more, long limit) {
        return held.getAndUpdate(before -> before + more > limit ? before : before + more) + more <= limit;
    }

    /**
     * The bytes that one exchange has taken from the budget. After it is closed, it takes no more.
     *
     * @hidden
     */
    public final class Share implements AutoCloseable {
        private final AtomicLong ofClient;
        private final int divisor;
        private long bytes;
        private boolean closed;

        private Share(AtomicLong ofClient, int divisor) {
            this.ofClient = ofClient;
            this.divisor = divisor;
        }

        /** Takes {@code more} bytes, or nothing if fewer are left. */
        public boolean take(long more) {
            return take(more, limitBytes);
        }

        /** Takes {@code more} bytes for a small allocation; those have a reserve of their own. */
        public boolean takeSmall(long more) {
            return take(more, limitForSmall());
        }

        /** Returns the most that {@link #take} grants to this share in an empty budget, without an overdraft. */
        public long maxBytes() {
            return maxBytes(limitBytes);
        }

        private long maxBytes(long limit) {
            return Math.min(limit / divisor, heldByPart == null ? limit : ofPart(limit));
        }

        /** Returns whether the budget, or the part of it that this share's client may take, is used up. */
        public boolean isUsedUp() {
            return ofClient.get() >= limitBytes / divisor || hasReached(limitBytes);
        }

        private boolean overdraw(long more) {
            long own = bytes;
            long quarter = limitBytes / 4;
            if (heldBytes.getAndUpdate(held -> held - own < quarter ? held + more : held) - own >= quarter) {
                return false;
            }
            countOwn(more);
            return true;
        }

        private synchronized boolean take(long more, long limit) {
            if (allowsOverdraft && !closed && bytes + more > maxBytes(limit)) {
                return overdraw(more);
            }
            if (closed || !add(ofClient, more, limit / divisor)) {
                return false;
            }
            boolean fitsPart = heldByPart == null || add(heldByPart, more, ofPart(limit));
            if (fitsPart && add(heldBytes, more, limit)) {
                bytes += more;
                return true;
            }
            if (fitsPart && heldByPart != null) {
                heldByPart.addAndGet(-more);
            }
            ofClient.addAndGet(-more);
            return false;
        }

        /** Takes {@code more} bytes that are allocated already, even beyond the limit. */
        public synchronized void charge(long more) {
            if (!closed) {
                count(more);
            }
        }

        /** Gives some of the bytes back. */
        public synchronized void release(long some) {
            count(-Math.min(some, bytes));
        }

        private void count(long more) {
            heldBytes.addAndGet(more);
            countOwn(more);
        }

        private void countOwn(long more) {
            ofClient.addAndGet(more);
            if (heldByPart != null) {
                heldByPart.addAndGet(more);
            }
            bytes += more;
        }

        /** Gives everything back. */
        @Override
        public synchronized void close() {
            closed = true;
            count(-bytes);
        }
    }
}
