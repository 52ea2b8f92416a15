package io.raftlite.node.storage;

import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.LongSupplier;

/**
 * The space that one piece of work has of a {@link DiskBudget}. Only the part that is not written yet is withheld from other work,
 * because the disk no longer reports the rest as free. A refusal is an exception for which {@link DiskBudget#isFullDisk} holds.
 * Thread-safe.
 */
public final class DiskReservation implements AutoCloseable {
    /** A stream of unknown length reserves in steps of this size. */
    private static final long STEP_BYTES = DiskBudget.SMALL_BYTES;

    private static final long MAX_BYTES = 1L << 52;

    private final DiskBudget budget;
    private final DiskBudget.Work work;
    private final LongSupplier writtenBytes;
    private volatile long bytes;
    private volatile long refusedBytes;
    private volatile boolean isClosed;

    DiskReservation(DiskBudget budget, DiskBudget.Work work, LongSupplier writtenBytes) {
        this.budget = budget;
        this.work = work;
        this.writtenBytes = writtenBytes;
    }

    /** Makes this reservation at least {@code totalBytes} large, or throws. */
    public void require(long totalBytes) throws IOException {
        requireNotClosed();
        if (totalBytes > bytes) {
            // A client may announce any size, and sums of sizes must not overflow.
            budget.grow(this, Math.min(totalBytes, MAX_BYTES));
        }
    }

    /** A copy runs on a thread of its own, and may continue after its caller has given up. */
    private void requireNotClosed() throws IOException {
        if (isClosed) {
            throw new IOException("the work that reserved this disk space has ended");
        }
    }

    /** Adds to this reservation, or throws. */
    public void requireMore(long moreBytes) throws IOException {
        require(bytes + moreBytes);
    }

    /** Sets the size of work that cannot be refused any more, so that other work leaves it the space. */
    public void claim(long totalBytes) {
        budget.set(this, totalBytes);
    }

    /** Throws if the logs and the databases need the space of this work, which must then delete what it wrote. */
    public void requireHeadroom() throws IOException {
        if (work != DiskBudget.Work.SNAPSHOT && bytes > DiskBudget.SMALL_BYTES && budget.isHeadroomShort()) {
            throw budget.refuse(this, bytes);
        }
    }

    /** Lets {@code content} write to a file, and raises this reservation as far as that needs. */
    public void write(Snapshot content, OutputStream file) throws IOException {
        ReservingStream out = new ReservingStream(file, budget.isKnown() ? writtenBytes() : 0);
        content.writeTo(out);
        if (out.isRefused) {
            refusedBytes = Math.max(bytes, ReservingStream.roundUp(out.position));
            throw budget.refuse(this, refusedBytes);
        }
    }

    /** Returns the size of the content that {@link #write} has refused; 0 if it has refused none. */
    long refusedBytes() {
        return refusedBytes;
    }

    /** After a refusal, this stream only counts the rest, so that the exception can say how much is missing. */
    private final class ReservingStream extends OutputStream {
        private final OutputStream file;
        private long position;
        private long checkedPosition;
        private boolean isRefused;

        ReservingStream(OutputStream file, long position) {
            this.file = file;
            this.position = position;
            // A tiny snapshot may be all that fits, and frees a whole log.
            this.checkedPosition = work == DiskBudget.Work.SNAPSHOT ? DiskBudget.SMALL_BYTES : 0;
        }

        @Override
        public void write(int b) throws IOException {
            if (advance(1)) {
                file.write(b);
            }
        }

        @Override
        public void write(byte[] from, int offset, int count) throws IOException {
            if (advance(count)) {
                file.write(from, offset, count);
            }
        }

        static long roundUp(long position) {
            return (position + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
        }

        private boolean advance(int count) throws IOException {
            requireNotClosed();
            position += count;
            if (!isRefused && position > checkedPosition) {
                boolean isFirst = checkedPosition == 0;
                checkedPosition = roundUp(position);
                try {
                    if (isFirst) {
                        // Nothing has checked a claim yet.
                        budget.grow(DiskReservation.this, bytes);
                    }
                    require(checkedPosition);
                    requireHeadroom();
                } catch (IOException noSpace) {
                    isRefused = true;
                }
            }
            return !isRefused;
        }

        @Override
        public void flush() throws IOException {
            file.flush();
        }
    }

    /** Returns whether any space is reserved. */
    public boolean isOpen() {
        return bytes > 0 && !isClosed;
    }

    DiskBudget.Work work() {
        return work;
    }

    long writtenBytes() {
        return writtenBytes.getAsLong();
    }

    long unwrittenBytes() {
        return Math.max(0, bytes - writtenBytes());
    }

    void resize(long totalBytes) {
        bytes = totalBytes;
    }

    /** Returns the space to the budget, for good. Idempotent. */
    @Override
    public void close() {
        isClosed = true;
        claim(0);
    }
}
