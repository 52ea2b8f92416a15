package io.raftlite.node.store;

import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.replica.Snapshot;
import io.raftlite.version.VersionEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Restores a backup into the store with a {@link StoreReplacement}, and holds the result.
 *
 * @param keys the number of keys in the backup
 * @param index the index at which they have replaced the old keys
 */
record StoreRestore(long keys, long index) {
    /** A store exceeds its limit by the commands that were in flight when it got full. Its backup must still be accepted. */
    private static final long MIN_EXCESS_BYTES = 4 << 20;

    private static final int EXCESS_PART = 10;

    /**
     * Restores a verified file. Keys with a TTL raise the store to version 5 first.
     *
     * @throws StoreReplacement.NotEmptyException if the store had to be empty, and was not
     * @throws StoreReplacement.TooLargeException if a member could not hold the result
     */
    static StoreRestore of(Path file, boolean onlyIfEmpty, StoreMachine machine) throws IOException {
        machine.backups().requireCompatible(file);
        StoreReplacement.Size size = measure(file);
        StoreCapacity capacity = machine.capacity();
        // The log time stays, because the live keys that have a TTL would expire early.
        BackupHeader header = BackupFormat.header(file);
        OptionalLong backupMillis = size.ttlKeys() > 0 ? OptionalLong.of(header.logTimeMillis()) : OptionalLong.empty();
        try (InputStream content = BackupFormat.content(file)) {
            long maxBytes = require(size, capacity, capacity.limitBytes());
            long index = machine.backups()
                    .send(
                            header,
                            StoreReplacement.content(onlyIfEmpty, maxBytes, backupMillis, content),
                            StoreReplacement.MAX_HEADER_BYTES + Files.size(file),
                            size.ttlKeys() > 0 ? StoreTransaction.TTL_KEEPING_VERSION : VersionEntry.NONE,
                            StoreReplacement.announcement(),
                            report -> require(
                                    size, capacity, report.storeLimitBytes().orElse(capacity.limitBytes())));
            return new StoreRestore(size.keys(), index);
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        } catch (IOException failure) {
            if (failure.getCause() instanceof StoreReplacement.NotEmptyException notEmpty) {
                throw notEmpty;
            }
            throw failure.getCause() instanceof StoreReplacement.TooLargeException tooLarge ? tooLarge : failure;
        }
    }

    /** Returns the first state of a store that starts from a verified file. */
    static Snapshot initialState(Path file, StoreCapacity capacity) throws IOException {
        try {
            require(measure(file), capacity, capacity.ownLimitBytes());
        } catch (UncheckedIOException refused) {
            throw refused.getCause();
        }
        return out -> {
            StoreReplacement.writeSnapshot(file, out);
            out.close();
        };
    }

    private static StoreReplacement.Size measure(Path file) throws IOException {
        StoreReplacement.Size size = StoreReplacement.measure(file);
        // Without the version, nothing would keep it from a member that cannot read it.
        if (size.hasBinary() && BackupFormat.header(file).version() < StoreTransaction.EXTENDED_VERSION) {
            throw new IOException("the backup is damaged: it has binary values, but not their version");
        }
        return size;
    }

    /** Checks that a backup fits at a member with this limit, and returns the maximum size of the store there. */
    private static long require(StoreReplacement.Size size, StoreCapacity capacity, long limitBytes) {
        long maxBytes = limitBytes + Math.max(MIN_EXCESS_BYTES, limitBytes / EXCESS_PART);
        if (size.bytes() > Math.max(maxBytes, capacity.heldBytes())) {
            throw new UncheckedIOException(new StoreReplacement.TooLargeException(size.bytes(), limitBytes));
        }
        return maxBytes;
    }
}
