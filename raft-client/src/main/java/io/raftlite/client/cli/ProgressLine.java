package io.raftlite.client.cli;

import io.raftlite.client.ClusterAdmin.Progress;
import io.raftlite.common.Invisible;
import java.io.PrintWriter;
import java.io.Writer;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Shows a long transfer in one line of standard error, which is drawn again in place, and erased at the end. */
final class ProgressLine implements Consumer<Progress>, AutoCloseable {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /** A longer line would wrap, and a carriage return could not redraw it. */
    private static final int MAX_WIDTH = 79;

    private static final int PERCENT = 100;

    private final PrintWriter err;
    private final LongSupplier nanoTime;
    private final long startNanos;
    private long dueNanos;
    private int width;

    ProgressLine(PrintWriter err, LongSupplier nanoTime) {
        this.err = err;
        this.nanoTime = nanoTime;
        this.startNanos = nanoTime.getAsLong();
        this.dueNanos = startNanos + DELAY_NANOS;
    }

    /** Returns a line that shows nothing unless standard error is a terminal. */
    static ProgressLine of(Terminal terminal) {
        return new ProgressLine(
                terminal.showsProgress() ? terminal.err() : new PrintWriter(Writer.nullWriter()), System::nanoTime);
    }

    @Override
    public void accept(Progress progress) {
        long now = nanoTime.getAsLong();
        if (now - dueNanos >= 0) {
            dueNanos = now + PERIOD_NANOS;
            draw(Invisible.inLine(progress.step()) + amount(progress) + ", "
                    + TimeUnit.NANOSECONDS.toSeconds(now - startNanos) + " s");
        }
    }

    private static String amount(Progress progress) {
        if (progress.totalBytes() > 0) {
            return ": " + (progress.bytes() >> 20) + " of " + (progress.totalBytes() >> 20) + " MiB ("
                    + progress.bytes() * PERCENT / progress.totalBytes() + "%)";
        }
        return progress.bytes() > 0 ? ": " + (progress.bytes() >> 20) + " MiB" : "";
    }

    private void draw(String text) {
        String line = text.substring(Math.max(0, text.length() - MAX_WIDTH));
        err.print("\r" + line + " ".repeat(Math.max(0, width - line.length())) + (line.isEmpty() ? "\r" : ""));
        err.flush();
        width = line.length();
    }

    /** Erases the line, so that other output can follow. */
    void erase() {
        if (width > 0) {
            draw("");
        }
    }

    @Override
    public void close() {
        erase();
    }
}
