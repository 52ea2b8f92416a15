package io.raftlite.common;

/**
 * Decides how many chunks of a bulk transfer are in flight. Chunks are full already, so unlike the batches of {@link Pacing} they gain
 * nothing by waiting. The window doubles in each round until chunks begin to queue. Used by one thread at a time.
 */
public final class TransferWindow {
    /** Twice this time is still well within the timeout of a command. */
    private static final long LONG_ROUND_NANOS = 1_000_000_000;

    /** After a refusal, the window grows by one chunk in this many rounds. */
    private static final int CAUTIOUS_ROUNDS = 4;

    private final int usual;
    private final int max;
    private int size = 2;
    private long shortestNanos = Long.MAX_VALUE;
    private boolean isCautious;
    private int fastChunks;

    /** @param usual how many chunks are worth sending even if they queue, because they share an fsync */
    public TransferWindow(int usual, int max) {
        this.usual = usual;
        this.max = max;
    }

    public int size() {
        return size;
    }

    /** Records the time from the sending of a chunk to its result. */
    public void onRound(long nanos) {
        shortestNanos = Math.min(shortestNanos, nanos);
        if (nanos > 2 * LONG_ROUND_NANOS || (size > usual && nanos > 3 * shortestNanos)) {
            size = Math.max(1, size - 1);
            return;
        }
        boolean isFast =
                nanos < LONG_ROUND_NANOS ? size < usual || nanos < 2 * shortestNanos : nanos < 1.25 * shortestNanos;
        if (isFast && (!isCautious || ++fastChunks >= CAUTIOUS_ROUNDS * size)) {
            fastChunks = 0;
            size = Math.min(max, size + 1);
        }
    }

    public void onRefusal() {
        size = Math.max(1, size / 2);
        isCautious = true;
        fastChunks = 0;
    }
}
