package io.raftlite.node.calls;

import io.raftlite.common.Pacing;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The requests that a {@link CallQueue} has in flight to another node, and when the next one may follow. Guarded by that queue.
 *
 * <p>A leader may refuse one request and accept the next. So in an ordered queue, a thread has its commands in one request at a time.
 * Overlapping takes no more memory: all requests share the bytes of the {@linkplain QueueKind#unpaced unpaced} ones.
 */
final class RequestWindow {
    /** The size of a request, unless it has a single call. */
    static final int MAX_BYTES = 1 << 20;

    record Request(List<PendingCall> calls, long sizeBytes, long sentNanos) {}

    private final QueueKind kind;
    private final boolean isOrdered;
    private final Pacing pacing = new Pacing();
    private final Set<Long> threads = new HashSet<>();
    private int inFlight;
    private long inFlightBytes;
    private long sentNanos;
    private boolean isBlocked;

    RequestWindow(QueueKind kind) {
        this.kind = kind;
        this.isOrdered = kind.equals(QueueKind.ORDERED);
    }

    boolean isEmpty() {
        return inFlight == 0;
    }

    /** Returns how long the next request waits; {@link Pacing#NEVER} if one in flight must end first. */
    long waitNanos(Collection<PendingCall> waiting, long nowNanos) {
        if (inFlight < kind.unpaced()) {
            return 0;
        }
        long spacingNanos = pacing.spacingNanos();
        if (isBlocked || spacingNanos == Pacing.NEVER || inFlight >= Pacing.MAX_IN_FLIGHT || kind.maxCalls() == 1) {
            return Pacing.NEVER;
        }
        long leftNanos = spacingNanos - (nowNanos - sentNanos);
        if (leftNanos > 0) {
            return leftNanos;
        }
        // Stays set until a request is sent or ends, so that not every new call repeats the search.
        isBlocked = true;
        return mayFollow(waiting) ? 0 : Pacing.NEVER;
    }

    /**
     * Returns whether the whole next batch may be sent. If it were cut before the first call that must wait, two threads that submit in
     * turn would get one command into each request.
     */
    private boolean mayFollow(Collection<PendingCall> waiting) {
        int count = 0;
        long bytes = 0;
        for (PendingCall pending : waiting) {
            bytes += pending.call().sizeBytes();
            if (++count > kind.maxCalls() || (count > 1 && bytes > MAX_BYTES)) {
                break;
            }
            if (inFlightBytes + bytes > (long) kind.unpaced() * MAX_BYTES || threads.contains(pending.threadId())) {
                return false;
            }
        }
        return true;
    }

    Request begin(List<PendingCall> calls, long nowNanos) {
        long bytes = 0;
        for (PendingCall pending : calls) {
            bytes += pending.call().sizeBytes();
            if (isOrdered) {
                threads.add(pending.threadId());
            }
        }
        inFlight++;
        inFlightBytes += bytes;
        sentNanos = nowNanos;
        isBlocked = false;
        return new Request(calls, bytes, nowNanos);
    }

    /**
     * Ends a request. Its calls that are retried must be back in the queue.
     *
     * @param isReplicated whether it took a full round; refusals and replayed results come sooner
     */
    void end(Request request, boolean isReplicated, long nowNanos) {
        inFlight--;
        inFlightBytes -= request.sizeBytes;
        isBlocked = false;
        if (isOrdered) {
            request.calls.forEach(pending -> threads.remove(pending.threadId()));
        }
        if (isReplicated) {
            pacing.onRound(request.sentNanos, nowNanos);
        }
    }
}
