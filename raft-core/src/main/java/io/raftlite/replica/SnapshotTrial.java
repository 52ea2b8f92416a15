package io.raftlite.replica;

import io.raftlite.version.SnapshotOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;

/** Counts the bytes of a snapshot that is written only to see whether it closes its stream. */
final class SnapshotTrial extends OutputStream {
    /** A machine may begin with a large state, such as a database, and a start must not wait for all of it. */
    private static final long MAX_BYTES = 16 << 20;

    private long bytes;

    private SnapshotTrial() {}

    /** See {@link Replica#requireClosedSnapshots}. */
    static void run(StateMachine machine) {
        try {
            new ReleaseOnceSnapshot(Objects.requireNonNull(machine.snapshot())).writeTo(new SnapshotTrial());
        } catch (SnapshotOutput.NotClosedException open) {
            throw new IllegalArgumentException(
                    machine.getClass().getName() + " cannot start: its " + open.getMessage() + ". The data is intact");
        } catch (Throwable noSnapshot) {
            // That proves nothing: a new machine may have no state yet. Each real snapshot is checked too.
            Applier.throwIfFatal(noSnapshot);
        }
    }

    @Override
    public void write(int one) throws IOException {
        count(1);
    }

    @Override
    public void write(byte[] from, int offset, int count) throws IOException {
        count(count);
    }

    private void count(int more) throws IOException {
        bytes += more;
        if (bytes > MAX_BYTES) {
            throw new IOException("the trial of a snapshot ends after " + MAX_BYTES + " bytes");
        }
    }
}
