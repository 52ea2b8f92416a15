package io.raftlite.version;

import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The stream to which a state machine writes a snapshot. Bytes that a buffer of the machine still holds are invisible from here, so only a
 * closed stream shows that the snapshot is complete.
 *
 * @hidden
 */
public final class SnapshotOutput extends OutputStream {
    /**
     * The {@code writeTo} of a snapshot.
     *
     * @hidden
     */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /**
     * A snapshot was written without an error, but its stream is still open.
     *
     * @hidden
     */
    public static final class NotClosedException extends IOException {
        private static final long serialVersionUID = 1L;

        private NotClosedException() {
            super(
                    "Snapshot.writeTo has not closed its stream, so the snapshot may lack its last bytes. End writeTo with"
                            + " the line out.close(); if it wraps out in another stream, close that one instead."
                            + " For a state in one array, return Snapshot.of(bytes)");
        }
    }

    private final OutputStream target;
    private boolean isClosed;

    /** A {@code PrintWriter} swallows the failures of its stream. */
    private @Nullable IOException failure;

    private SnapshotOutput(OutputStream target) {
        this.target = target;
    }

    /** Writes a snapshot to {@code target}, which stays open and is not flushed. Throws unless the snapshot is complete. */
    public static void write(Content snapshot, OutputStream target) throws IOException {
        SnapshotOutput out = new SnapshotOutput(target);
        snapshot.writeTo(out);
        if (out.failure != null) {
            throw out.failure;
        }
        if (!out.isClosed) {
            throw new NotClosedException();
        }
    }

    @Override
    public void write(int one) throws IOException {
        try {
            requireOpen();
            target.write(one);
        } catch (IOException lost) {
            throw failed(lost);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int count) throws IOException {
        try {
            requireOpen();
            target.write(bytes, offset, count);
        } catch (IOException lost) {
            throw failed(lost);
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("Snapshot.writeTo writes to its stream after that was closed. Another snapshot closes"
                    + " the stream that it gets, so join two of them with second.after(first)");
        }
    }

    private IOException failed(IOException lost) {
        failure = failure == null ? lost : failure;
        return lost;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
