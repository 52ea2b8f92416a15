package io.raftlite.node.backup;

import io.raftlite.common.DirectMemory;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A copy of a machine's state, for the case that the machine fails halfway through a backup. It is in a file, because
 * the state may be larger than the heap.
 *
 * <p>A copy that fails must not halt the node: a trial is refused then, and a readable backup that is committed needs no copy.
 */
final class RestoreRollback implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RestoreRollback.class);

    private final StateMachine machine;
    private @Nullable Path file;

    private RestoreRollback(StateMachine machine) {
        this.machine = machine;
    }

    /** Copies the current state into {@code directory}, if that is possible. */
    static RestoreRollback of(String node, StateMachine machine, Path directory) {
        RestoreRollback rollback = new RestoreRollback(machine);
        try {
            // Named like the body of a request, so that a node of any release deletes it at its start after a crash.
            Path file = DataDirectory.createUpload(directory);
            rollback.file = file;
            Snapshot state = RestorableMachine.captured(machine);
            try (OutputStream out = DirectMemory.buffered(Files.newOutputStream(file))) {
                state.writeTo(out);
            } finally {
                state.release();
            }
        } catch (Exception | OutOfMemoryError failure) {
            rollback.close();
            logger.warn(
                    "{} [STATE] restores a backup without a copy of the old state directory={}",
                    node,
                    directory,
                    failure);
        }
        return rollback;
    }

    boolean hasCopy() {
        return file != null;
    }

    /** Gives the machine its old state again. An exception halts the node, whose state differs from that of the others. */
    void run(ApplyContext last) {
        if (file == null) {
            throw new IllegalStateException("the state machine cannot read the backup, and there is no copy of its old"
                    + " state: the log says why. Fix that, and restart the node");
        }
        try (InputStream in = DirectMemory.buffered(Files.newInputStream(file))) {
            machine.restore(last, in);
        } catch (IOException failure) {
            throw new UncheckedIOException("the state machine cannot read what it wrote itself", failure);
        }
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        } catch (IOException failure) {
            logger.warn("cannot delete a temporary file file={}", file, failure);
        }
        file = null;
    }
}
