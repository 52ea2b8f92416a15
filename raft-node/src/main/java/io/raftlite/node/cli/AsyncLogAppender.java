package io.raftlite.node.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes log lines to standard output on a thread of its own. If nobody reads them, as when a terminal is paused, lines
 * are lost and the node continues: the protocol never waits for a log line.
 *
 * <p>Waking a thread takes longer than writing a line. So the writer is woken for the first line only, and then polls
 * the queue at intervals until it is empty. Logback's {@code AsyncAppender} wakes its writer for each line, which takes three
 * times the CPU time at a hundred lines a second.
 */
final class AsyncLogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int MAX_LINES = 8_192;

    /** The queue slots that are reserved for warnings and errors. */
    private static final int RESERVED_LINES = MAX_LINES / 5;

    /** The writer's polling interval, too short for a reader of the log to notice. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final long MAX_STOP_MILLIS = 1_000;

    private final Appender<ILoggingEvent> output;
    private final BlockingQueue<ILoggingEvent> lines = new ArrayBlockingQueue<>(MAX_LINES);
    private final Thread writer = new Thread(this::write, "log");
    private volatile boolean isParked;
    private volatile boolean isStopping;

    /** @param output writes a line to standard output, without flushing it */
    AsyncLogAppender(Appender<ILoggingEvent> output) {
        this.output = output;
        writer.setDaemon(true);
    }

    @Override
    public void start() {
        super.start();
        writer.start();
    }

    @Override
    protected void append(ILoggingEvent line) {
        boolean isImportant = line.getLevel().isGreaterOrEqual(Level.WARN);
        if (!isImportant && lines.remainingCapacity() <= RESERVED_LINES) {
            return;
        }
        line.prepareForDeferredProcessing();
        if (lines.offer(line) && isParked) {
            LockSupport.unpark(writer);
        }
    }

    private void write() {
        while (!isStopping) {
            if (writeAll()) {
                LockSupport.parkNanos(this, PAUSE_NANOS);
            } else {
                park();
            }
        }
        writeAll();
    }

    /** Returns whether there was any line. */
    private boolean writeAll() {
        ILoggingEvent line = lines.poll();
        if (line == null) {
            return false;
        }
        while (line != null) {
            output.doAppend(line);
            line = lines.poll();
        }
        System.out.flush();
        return true;
    }

    private void park() {
        isParked = true;
        // A line that was queued before isParked was set did not unpark the writer, so check again.
        if (lines.isEmpty() && !isStopping) {
            LockSupport.park(this);
        }
        isParked = false;
    }

    /** Writes the remaining lines, unless nobody reads them. */
    @Override
    public void stop() {
        super.stop();
        isStopping = true;
        LockSupport.unpark(writer);
        try {
            writer.join(MAX_STOP_MILLIS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        // A writer that is still blocked holds the lock of the output.
        if (!writer.isAlive()) {
            output.stop();
        }
    }
}
