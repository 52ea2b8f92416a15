package io.raftlite.node.backup;

import io.raftlite.RaftException;
import io.raftlite.common.AtomicFile;
import io.raftlite.common.DirectMemory;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Writes the state of a cluster to a file, and restores it from one; blocks the calling thread. */
public final class Backups {

    /** What a backup needs of its node. */
    public interface Source {
        /** Returns the name of the cluster. */
        String clusterName();

        /** Opens the reservation for the file of a backup. */
        default DiskReservation reserve(Path file) throws IOException {
            return DiskBudget.UNLIMITED.open(DiskBudget.Work.BACKUP, file);
        }

        /** Captures the state, with everything that was acknowledged before the call. */
        CompletableFuture<Captured> capture();

        /**
         * Replaces the state with that of a verified file, and returns the index of the change.
         *
         * @throws RaftException.Rejected if a member cannot hold it
         */
        long restore(Path file) throws IOException;
    }

    /** A state, and the index up to which it has all entries. */
    public record Captured(long index, Backup backup) {}

    private final Source node;

    public Backups(Source node) {
        this.node = node;
    }

    /** Writes the current state to a new file, completely or not at all, and returns the last index in it. */
    public long write(Path file) throws IOException {
        AtomicLong index = new AtomicLong();
        try {
            AtomicFile.write(file, (channel, part) -> {
                try (DiskReservation space = node.reserve(part)) {
                    OutputStream out = DirectMemory.buffered(Channels.newOutputStream(channel));
                    space.write(reserved -> index.set(writeTo(reserved)), out);
                    out.flush();
                }
            });
        } catch (FileAlreadyExistsException exists) {
            throw new FileAlreadyExistsException(
                    file.toAbsolutePath().toString(), null, "the file exists; name a new file for the backup");
        }
        return index.get();
    }

    /** Captures the current state, writes and releases it, and returns the last index in it. */
    public long writeTo(OutputStream out) throws IOException {
        Captured captured = awaitState(node.capture(), late -> late.backup.content());
        captured.backup.writeTo(out);
        return captured.index;
    }

    /** Waits for a captured state. If this thread is interrupted first, the state is released when it arrives. */
    static <T> T awaitState(CompletableFuture<T> capture, Function<T, Snapshot> state) throws InterruptedIOException {
        try {
            return await(capture);
        } catch (InterruptedIOException interrupted) {
            var _ = capture.thenApply(state).thenAccept(Snapshot::release);
            throw interrupted;
        }
    }

    /** Replaces the whole state of the cluster with that of a file, and returns the index of the change. */
    public long restore(Path file) throws IOException {
        BackupHeader header = Backup.verify(file);
        if (!header.clusterName().equals(node.clusterName())) {
            throw new IOException(header.describeOrigin(node.clusterName(), ""));
        }
        return node.restore(file);
    }

    /** Like {@link #restore}, but accepts the backup of any cluster. */
    public long restoreAny(Path file) throws IOException {
        Backup.verify(file);
        return node.restore(file);
    }

    /** Waits for a step before the last command of a restore. Even if its outcome is unknown, the state is unchanged. */
    static <T> T awaitPreparation(CompletableFuture<T> step) throws IOException {
        try {
            return await(step);
        } catch (RaftException.OutcomeUnknown | RaftException.NodeStopped unknown) {
            throw unchanged(unknown);
        }
    }

    static IOException unchanged(RaftException cause) {
        return new IOException("the restore failed, nothing has changed: " + cause.getMessage(), cause);
    }

    static <T> T await(CompletableFuture<T> future) throws InterruptedIOException {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the thread was interrupted");
        } catch (ExecutionException failure) {
            throw Calls.reason(failure);
        }
    }
}
