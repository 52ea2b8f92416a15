package io.raftlite.node.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a task on a shared pool after each {@link #wake}, never twice at a time. Nothing is queued: the task reads the
 * current state when it runs. Thread-safe.
 */
public final class SerialTask {
    private static final Logger logger = LoggerFactory.getLogger(SerialTask.class);

    private final String name;
    private final Executor threads;
    private final Runnable task;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private boolean isDue;
    private volatile boolean isScheduled;
    private volatile boolean isEnded;
    private @Nullable Thread running;

    /** @param name names the task in the log */
    public SerialTask(String name, Executor threads, Runnable task) {
        this.name = name;
        this.threads = threads;
        this.task = task;
    }

    /** Asks for one more run. Does not wait for it, and does not fail. */
    public void wake() {
        synchronized (this) {
            isDue = true;
            if (isScheduled || isEnded) {
                return;
            }
            isScheduled = true;
        }
        try {
            threads.execute(this::run);
        } catch (Throwable noThread) {
            isScheduled = false;
            report(noThread);
        }
    }

    /** Returns whether the task runs, or waits for a thread. */
    public boolean isScheduled() {
        return isScheduled;
    }

    public boolean isEnded() {
        return isEnded;
    }

    private void run() {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        while (next()) {
            try {
                task.run();
            } catch (Throwable failure) {
                report(failure);
            }
        }
        thread.setContextClassLoader(before);
    }

    private void report(Throwable failure) {
        try {
            // A task that is interrupted may throw anything.
            if (!isEnded) {
                logger.warn("{} failed; it is tried again later", name, failure);
            }
        } catch (OutOfMemoryError noMemory) {
            // Ignore it: an exception from logging would prevent all later runs.
        }
    }

    private synchronized boolean next() {
        // An interrupt was meant for the last run, not for the next task of this thread.
        var _ = Thread.interrupted();
        isScheduled = isDue && !isEnded;
        isDue = false;
        running = isScheduled ? Thread.currentThread() : null;
        notifyAll();
        return isScheduled;
    }

    /** Interrupts the current run, unless that run is the caller, and prevents further ones; returns at once. */
    public synchronized void end() {
        isEnded = true;
        if (running != null && running != Thread.currentThread()) {
            running.interrupt();
        }
    }

    /** Waits for the end of the current run, unless that run is the caller; returns false if the deadline comes first. */
    public synchronized boolean await(long deadlineNanos) throws InterruptedException {
        while (running != null && running != Thread.currentThread()) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
        }
        return true;
    }
}
