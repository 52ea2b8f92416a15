package io.raftlite.node;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread that steps many groups in rounds. A round steps each group that was ready when it began; what these send to the
 * network, the disk and the state machines leaves together at its end. So a busier node makes larger rounds, and gets cheaper
 * for each command.
 *
 * <p>Thread-safe. The queue is bounded by the number of groups, because an {@link EventLoop} is in it once at most.
 */
final class RoundLoop implements Executor, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RaftGroups.class);

    /** The first group of a round waits for the last one, so a round ends after this time even if more groups are ready. */
    private static final long MAX_ROUND_NANOS = 5_000_000;

    private final Consumer<Runnable> batched;

    /** Its lock guards {@link #isClosed} too. */
    private final ArrayDeque<Runnable> ready = new ArrayDeque<>();

    private final ArrayDeque<Runnable> round = new ArrayDeque<>();
    private boolean isClosed;

    /** @param batched runs a round, and then hands out its output */
    RoundLoop(String threadName, Consumer<Runnable> batched) {
        this.batched = batched;
        new NodeThread(this::run, threadName).start();
    }

    @Override
    public void execute(Runnable step) {
        synchronized (ready) {
            if (isClosed) {
                throw new RejectedExecutionException("the node has stopped");
            }
            ready.add(step);
            ready.notifyAll();
        }
    }

    private void run() {
        boolean goesOn = true;
        while (goesOn) {
            try {
                goesOn = !round.isEmpty() || awaitRound();
                batched.accept(this::step);
            } catch (InterruptedException ignored) {
                // Only close ends this thread: all groups depend on it.
                logger.debug("the event loop was interrupted");
            } catch (RuntimeException | Error failure) {
                report(failure);
            }
        }
    }

    private static void report(Throwable failure) {
        try {
            logger.error("[STATE] a round of the event loop failed", failure);
        } catch (OutOfMemoryError noMemory) {
            // The other groups still need this thread to stop.
        }
    }

    /** Takes the groups that are ready; returns false if there are none, and this loop is closed. */
    private boolean awaitRound() throws InterruptedException {
        synchronized (ready) {
            while (ready.isEmpty() && !isClosed) {
                ready.wait();
            }
            round.addAll(ready);
            ready.clear();
            return !round.isEmpty();
        }
    }

    private void step() {
        long endNanos = System.nanoTime() + MAX_ROUND_NANOS;
        while (!round.isEmpty()) {
            round.remove().run();
            if (System.nanoTime() - endNanos >= 0) {
                return;
            }
        }
    }

    /** Ends the thread after the steps that wait. */
    @Override
    public void close() {
        synchronized (ready) {
            isClosed = true;
            ready.notifyAll();
        }
    }
}
