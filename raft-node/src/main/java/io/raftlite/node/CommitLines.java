package io.raftlite.node;

import io.raftlite.Clock;
import io.raftlite.replica.CommitLogLimit;

/**
 * Limits the {@code [COMMIT]} lines of all groups of a node to 100 entries and 100 ranges a second. The more groups are busy,
 * the longer their ranges get. Thread-safe.
 */
final class CommitLines {
    private static final int LINES_PER_SECOND = 100;
    /** A busy group leaves lines to the quiet ones. */
    private static final int LINES_OF_GROUP = 75;

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long RANGE_GAP_NANOS = SECOND_NANOS / LINES_PER_SECOND;

    private final Clock clock;
    private long secondStartNanos;
    private int lines;
    private long nextRangeNanos;

    CommitLines(Clock clock) {
        this.clock = clock;
        this.secondStartNanos = clock.nanoTime();
        this.nextRangeNanos = secondStartNanos;
    }

    /** Returns the limit for one more group. */
    CommitLogLimit forGroup() {
        return new Group();
    }

    private final class Group implements CommitLogLimit {
        private long countedSecondNanos;
        private int ownLines;

        @Override
        public int takeLines(int entries) {
            synchronized (CommitLines.this) {
                long now = clock.nanoTime();
                if (now - secondStartNanos >= SECOND_NANOS) {
                    secondStartNanos = now;
                    lines = 0;
                }
                if (countedSecondNanos != secondStartNanos) {
                    countedSecondNanos = secondStartNanos;
                    ownLines = 0;
                }
                int taken = Math.min(entries, Math.min(LINES_PER_SECOND - lines, LINES_OF_GROUP - ownLines));
                lines += taken;
                ownLines += taken;
                return taken;
            }
        }

        @Override
        public long reserveRange() {
            synchronized (CommitLines.this) {
                long now = clock.nanoTime();
                long delayNanos = Math.max(0, nextRangeNanos - now);
                nextRangeNanos = now + delayNanos + RANGE_GAP_NANOS;
                return delayNanos;
            }
        }
    }
}
