package io.raftlite.client;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Lets the groups of a busy node take turns. Most of what a batch costs a node does not depend on its size. If every group
 * had a request under way, many small batches would wait in the node. Here they wait instead, and grow meanwhile.
 *
 * <p>The limit of requests follows the answers. It falls with each one that was {@linkplain Pace late}, and rises with each
 * other. So a node that is far away or has a slow disk gets all requests at once, as long as it keeps up. Thread-safe.
 */
final class Turns {
    /** Enough to keep network, disk and processors busy; a client of one group has fewer requests. */
    static final int MIN_WIDTH = 8;

    /** If no request ends for so long, their groups may hang, and the limit doubles. */
    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final int UNLIMITED = 1 << 20;

    /** How quickly one group answers writes at best. Used by one thread at a time. */
    static final class Pace {
        private static final int SPARE_COMMANDS = 2;
        /** The best time rises by this part with each answer, because the group may have become slower for good. */
        private static final int FADING = 256;

        private long bestNanos = Long.MAX_VALUE / 2;

        /** Records the time of a batch, and returns whether its commands would have been quicker one after the other. */
        boolean isLate(long nanos, int commands) {
            bestNanos = Math.min(nanos, bestNanos + bestNanos / FADING);
            return nanos > bestNanos * (commands + SPARE_COMMANDS);
        }
    }

    private final WaitingRoom.Timer timer;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private int width = UNLIMITED;
    private int underWay;
    private boolean isWatched;
    private boolean hasMoved;

    /** @param timer must not run its task at once */
    Turns(WaitingRoom.Timer timer) {
        this.timer = timer;
    }

    /**
     * Asks for a turn, and returns whether it begins now. Each turn must be ended once.
     *
     * @param later runs when the turn begins, if that is not now; must not block
     */
    synchronized boolean begin(Runnable later) {
        if (underWay < width) {
            underWay++;
            return true;
        }
        waiting.add(later);
        watch();
        return false;
    }

    /** Ends a turn. */
    void end(boolean isLate) {
        List<Runnable> next;
        synchronized (this) {
            width = isLate ? Math.max(MIN_WIDTH, Math.min(width, underWay) - 1) : Math.min(UNLIMITED, width + 1);
            underWay--;
            hasMoved = true;
            next = admit();
        }
        next.forEach(Runnable::run);
    }

    /** Ends a turn without an answer, and lifts the limit: the other groups must learn soon if their node is gone. */
    void fail() {
        synchronized (this) {
            width = UNLIMITED;
        }
        end(false);
    }

    private List<Runnable> admit() {
        List<Runnable> next = new ArrayList<>();
        for (; underWay < width && !waiting.isEmpty(); underWay++) {
            next.add(waiting.remove());
        }
        return next;
    }

    private void watch() {
        if (!isWatched && !waiting.isEmpty()) {
            isWatched = true;
            hasMoved = false;
            timer.later(STALL_NANOS, this::look);
        }
    }

    private void look() {
        List<Runnable> next;
        synchronized (this) {
            if (!hasMoved) {
                width = Math.min(UNLIMITED, 2 * width);
            }
            next = admit();
            isWatched = false;
            watch();
        }
        next.forEach(Runnable::run);
    }
}
