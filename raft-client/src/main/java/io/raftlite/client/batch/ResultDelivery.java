package io.raftlite.client.batch;

import io.raftlite.client.callbacks.Callbacks;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Completes the commands of batches that have ended, and then lets their destinations send the next ones. The commands that the
 * callbacks submit meanwhile leave afterwards, with one write for each node. Thread-safe.
 */
final class ResultDelivery {
    /** The flushes that wait for the end of one delivery. If a callback is slow, another thread runs them. */
    private static final class Flushes {
        private final Set<Runnable> waiting = new LinkedHashSet<>();
        private boolean isOver;

        private synchronized boolean add(Runnable flush) {
            if (!isOver) {
                waiting.add(flush);
            }
            return !isOver;
        }

        private void run() {
            synchronized (this) {
                isOver = true;
            }
            waiting.forEach(Runnable::run);
        }
    }

    private final Callbacks callbacks;

    /** Set while a thread delivers results. */
    @SuppressWarnings(
            "ThreadLocalUsage") // One client's delivery must not defer another's writes. Each delivery clears its
    // value.
    private final ThreadLocal<@Nullable Flushes> flushes = new ThreadLocal<>();

    ResultDelivery(Callbacks callbacks) {
        this.callbacks = callbacks;
    }

    /** Runs {@code flush} at the end of this thread's delivery; returns false if this thread delivers nothing. */
    boolean defer(Runnable flush) {
        Flushes own = flushes.get();
        return own != null && own.add(flush);
    }

    void deliver(SentBatch ended) {
        deliver(List.of(ended), () -> {});
    }

    /**
     * Delivers the results on this thread.
     *
     * @param continuation the next task of this thread; another thread runs it if the callbacks take long
     * @return whether this thread must still run {@code continuation}
     */
    boolean deliver(List<SentBatch> ended, Runnable continuation) {
        Flushes own = new Flushes();
        flushes.set(own);
        List<Runnable> completions = Callbacks.collect(() -> ended.forEach(SentBatch::reply));
        Runnable send = () -> {
            ended.forEach(SentBatch::resume);
            own.run();
        };
        boolean keepsContinuation = callbacks.run(completions, () -> {
            send.run();
            continuation.run();
        });
        if (keepsContinuation) {
            send.run();
        }
        flushes.remove();
        return keepsContinuation;
    }
}
