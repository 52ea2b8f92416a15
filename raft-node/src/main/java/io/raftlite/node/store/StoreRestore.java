package io.raftlite.node.store;

import io.raftlite.node.backup.RestoreSubmitter;
import io.raftlite.node.kv.Load;
import io.raftlite.node.kv.Reply;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiFunction;

/**
 * Restores a backup into the store, and holds the outcome.
 *
 * @param outcome {@code OK}; {@code NOT_EQUAL} if the store had to be empty and was not; {@code NOT_FOUND} if another
 *     load has begun meanwhile, or this one was ended
 * @param keys the number of keys in the backup
 * @param index the index at which the load ended
 */
record StoreRestore(Reply.Outcome outcome, long keys, long index) {
    private static final int BATCH_BYTES = 256 << 10;

    /** A store exceeds its limit by the commands that were in flight when it got full. Its backup must still be accepted. */
    private static final long MIN_EXCESS_BYTES = 4 << 20;

    private static final int EXCESS_PART = 10;

    /**
     * Restores a verified file. A {@link Load} works with members of every release and needs no disk, but the heap must hold the
     * old and the new keys; if it cannot, this uses a {@link StoreReplacement}.
     *
     * @param loads takes the commands of a load
     * @throws StoreReplacement.TooLargeException if a member could not hold the result
     */
    static StoreRestore of(Path file, boolean onlyIfEmpty, StoreMachine machine, RestoreSubmitter loads)
            throws IOException {
        machine.backups().requireCompatible(file);
        StoreReplacement.Size size;
        try (InputStream content = BackupFormat.content(file)) {
            size = StoreReplacement.measure(content);
        }
        StoreCapacity capacity = machine.capacity();
        // The log time stays: a backup has no TTLs, and the keys that have one would expire early.
        BackupHeader header = BackupFormat.header(file);
        try (InputStream content = BackupFormat.content(file)) {
            if (size.bytes() <= capacity.limitBytes() - capacity.heldBytes() && !capacity.isFull()) {
                machine.backups().requireSpaceForCommands(Files.size(file));
                machine.backups().continueAbove(header);
                return of(content, onlyIfEmpty ? Load::endIfEmpty : Load::endBesideLeases, loads);
            }
            long maxBytes = require(size, capacity, capacity.limitBytes());
            long index = machine.backups()
                    .send(
                            header,
                            StoreReplacement.content(onlyIfEmpty, maxBytes, content),
                            StoreReplacement.HEADER_BYTES + Files.size(file),
                            StoreReplacement.announcement(),
                            report -> require(
                                    size, capacity, report.storeLimitBytes().orElse(capacity.limitBytes())));
            return new StoreRestore(Reply.Outcome.OK, size.keys(), index);
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        } catch (IOException failure) {
            if (failure.getCause() instanceof StoreReplacement.NotEmptyException) {
                return new StoreRestore(Reply.Outcome.NOT_EQUAL, size.keys(), 0);
            }
            throw failure.getCause() instanceof StoreReplacement.TooLargeException tooLarge ? tooLarge : failure;
        }
    }

    /** Returns the first state of a store that starts from a verified file. */
    static Snapshot initialState(Path file, StoreCapacity capacity) throws IOException {
        try (InputStream content = BackupFormat.content(file)) {
            require(StoreReplacement.measure(content), capacity, capacity.ownLimitBytes());
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        }
        return out -> {
            try (InputStream content = BackupFormat.content(file)) {
                StoreReplacement.writeSnapshot(content, out);
            }
        };
    }

    /** Checks that a backup fits at a member with this limit, and returns the maximum size of the store there. */
    private static long require(StoreReplacement.Size size, StoreCapacity capacity, long limitBytes) {
        long maxBytes = limitBytes + Math.max(MIN_EXCESS_BYTES, limitBytes / EXCESS_PART);
        if (size.bytes() > Math.max(maxBytes, capacity.heldBytes())) {
            throw new UncheckedIOException(new StoreReplacement.TooLargeException(size.bytes(), limitBytes));
        }
        return maxBytes;
    }

    /**
     * Loads all keys of a backup, which then replace those of the store.
     *
     * @param end makes the last command, from the id of the load and its number of keys
     */
    static StoreRestore of(InputStream content, BiFunction<Long, Long, ByteBuffer> end, RestoreSubmitter log)
            throws IOException {
        long id = log.prepare(Load.begin()).index();
        try {
            long keys = 0;
            Load.Reader reader = Load.reader(content);
            for (Load.Batch batch = reader.next(BATCH_BYTES); batch.count() > 0; batch = reader.next(BATCH_BYTES)) {
                log.prepare(Load.batch(id, batch));
                keys += batch.count();
            }
            Applied last = log.complete(end.apply(id, keys));
            return new StoreRestore(Reply.decode(last.result()).outcome(), keys, last.index());
        } catch (IOException | RuntimeException failure) {
            abandon(id, log, failure);
            throw failure;
        }
    }

    /** Aborts a failed load; else its keys would take memory at all members until another leader finds them. */
    private static void abandon(long load, RestoreSubmitter log, Exception reason) {
        try {
            log.prepare(Load.abandon(load));
        } catch (IOException | RuntimeException later) {
            reason.addSuppressed(later);
        }
    }
}
