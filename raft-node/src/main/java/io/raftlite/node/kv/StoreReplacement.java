package io.raftlite.node.kv;

import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BinaryFields;
import io.raftlite.protocol.MemoryFootprint;
import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreBackup.Header;
import io.raftlite.replica.ApplyContext;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Restores a backup into a store. Each member collects it in a file, and one command checks that file, drops the old keys, and reads
 * the new ones. So the heap need not hold both, as it must for a {@link Load}. The content of the file:
 *
 * <pre>
 *   u8        1 if the store must be empty, plus 2 if the keys with a TTL return, which takes version 5
 *   u64       the memory that the store may take afterwards, unless it takes more now
 *   u64       only with 2: the log time of the backup
 *   the rest  a store as in a snapshot
 * </pre>
 */
public final class StoreReplacement {
    /** The most bytes of the content before the backup. */
    public static final int MAX_HEADER_BYTES = 1 + 2 * Long.BYTES;

    private static final int ONLY_IF_EMPTY = 1;
    private static final int WITH_TTL_KEYS = 2;

    /** The content, positioned at the backup. */
    private record Opened(boolean onlyIfEmpty, long maxBytes, OptionalLong backupMillis, DataInputStream in) {
        static Opened of(Supplier<InputStream> content) throws IOException {
            DataInputStream in = new DataInputStream(content.get());
            int flags = in.readUnsignedByte();
            long maxBytes = in.readLong();
            OptionalLong backupMillis =
                    (flags & WITH_TTL_KEYS) == 0 ? OptionalLong.empty() : OptionalLong.of(in.readLong());
            return new Opened((flags & ONLY_IF_EMPTY) != 0, maxBytes, backupMillis, in);
        }

        /** Requires that the keys that do not expire have been read. */
        TtlKeys ttlKeys(Keyspace keys) throws IOException {
            return new TtlKeys(in, backupMillis, key -> keys.lease(key) != 0);
        }
    }

    /** Thrown if a restore requires an empty store, and it has keys. */
    public static final class NotEmptyException extends IOException {
        NotEmptyException() {
            super("the store is not empty");
        }
    }

    /** Thrown if the restored store would exceed the memory of a member. */
    public static final class TooLargeException extends IOException {
        /** @param limitBytes the limit of the smallest member */
        public TooLargeException(long bytes, long limitBytes) {
            super("the store would take " + ((bytes >> 20) + 1) + " MiB with this backup, and a member has "
                    + (limitBytes >> 20) + " MiB for it; give every node a larger heap (-Xmx). Nothing was done");
        }
    }

    /** The number of keys that a restore brings, how many of them have a TTL, and the memory that they take. */
    public record Size(long keys, long ttlKeys, long footprint, long heapBytes, boolean hasBinary) {
        /** Returns the memory as {@link KeyValueMachine#heldBytes} counts it. */
        public long bytes() {
            return Math.max(footprint, heapBytes);
        }
    }

    private StoreReplacement() {}

    /**
     * Returns the command that precedes the chunks of the file, and changes nothing.
     */
    public static ByteBuffer announcement() {
        return BinaryFields.of(CommandKind.REPLACEMENT.code(), out -> {});
    }

    /**
     * Returns the content of the file that the members collect: the header, then the backup.
     *
     * @param backupMillis the log time of the backup, if its keys with a TTL return
     */
    public static InputStream content(
            boolean onlyIfEmpty, long maxBytes, OptionalLong backupMillis, InputStream backup) {
        ByteBuffer header = ByteBuffer.allocate(MAX_HEADER_BYTES)
                .put((byte) ((onlyIfEmpty ? ONLY_IF_EMPTY : 0) | (backupMillis.isPresent() ? WITH_TTL_KEYS : 0)))
                .putLong(maxBytes);
        backupMillis.ifPresent(header::putLong);
        return new SequenceInputStream(new ByteArrayInputStream(header.array(), 0, header.position()), backup);
    }

    /**
     * Reads a verified backup without keeping it.
     *
     * @throws IOException if it is not that of a store
     */
    public static Size measure(Path backup) throws IOException {
        try (InputStream content = BackupFormat.content(backup)) {
            return measure(open(backup, content), new Keyspace(ChangeListener.NONE));
        }
    }

    private static Opened open(Path backup, InputStream content) throws IOException {
        OptionalLong backupMillis = OptionalLong.of(BackupFormat.header(backup).logTimeMillis());
        return new Opened(false, Long.MAX_VALUE, backupMillis, new DataInputStream(content));
    }

    /** Writes the snapshot of a store with the keys of a verified backup, at the log time of that backup. */
    public static void writeSnapshot(Path backup, OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out));
        Keyspace empty = new Keyspace(ChangeListener.NONE);
        Keyspace expiring = new Keyspace(ChangeListener.NONE);
        try (InputStream content = BackupFormat.content(backup)) {
            Opened opened = open(backup, content);
            Header header = StoreBackup.readHeader(opened.in);
            StoreFormat.writeHeader(header, data);
            for (long i = 0; i < header.keys(); i++) {
                PackedItem.write(StoreFormat.readItem(opened.in, header), data);
            }
            expiring.restore(
                    opened.ttlKeys(empty), BackupFormat.header(backup).index() + 1, opened.backupMillis.orElseThrow());
        }
        data.writeLong(Load.State.none().id());
        StoreFormat.writeHeader(new Header(0, false), data);
        if (expiring.size() > 0) {
            data.writeByte(CommandKind.TRANSACTION.stateLevel());
            LeaseFormat.write(expiring.capture(), data);
        }
        data.flush();
    }

    /** Returns the size after the replacement, where keys of a lease stay unless the backup has them. */
    private static Size measure(Opened content, Keyspace keys) throws IOException {
        StoreFormat.Reader items = new StoreFormat.Reader(content.in);
        long footprint = keys.footprintOfLeases();
        long heapBytes = footprint;
        for (byte[] item = items.next(); item != null; item = items.next()) {
            footprint += PackedItem.footprint(item) - keys.footprintIfLeased(item);
            heapBytes += MemoryFootprint.ofArray(item) + ItemTree.SLOT_BYTES;
        }
        long count = 0;
        TtlKeys ttlKeys = content.ttlKeys(keys);
        for (TtlKeys.Key key = ttlKeys.next(); key != null; key = ttlKeys.next()) {
            byte[] item = key.item(0, -1);
            long leaseBytes = MemoryFootprint.LEASE_BYTES + MemoryFootprint.LEASED_KEY_BYTES;
            footprint += PackedItem.footprint(item) + leaseBytes;
            heapBytes += MemoryFootprint.ofArray(item)
                    + ItemTree.SLOT_BYTES
                    + leaseBytes
                    + MemoryFootprint.ofString(key.name());
            count++;
        }
        return new Size(
                items.header().keys() + count,
                count,
                footprint,
                heapBytes,
                items.header().hasBinary());
    }

    /**
     * Replaces the keys without a TTL or a lease. The new keys get the index of the entry as their version.
     *
     * @param accepted gets the memory that the new keys will take, before the old ones are dropped
     * @throws IOException if the content is refused; the keys are unchanged then
     */
    public static void apply(
            Supplier<InputStream> content, ApplyContext entry, KeyValueMachine store, LongConsumer accepted)
            throws IOException {
        store.replace(entry, content, accepted);
    }

    /** Returns the number of restored keys that have a TTL. */
    static long apply(Supplier<InputStream> content, ApplyContext entry, Keyspace keys, LongConsumer accepted)
            throws IOException {
        Opened first = Opened.of(content);
        if (first.onlyIfEmpty && keys.size() > 0) {
            throw new NotEmptyException();
        }
        Size size = measure(first, keys);
        // Only the footprint is the same at all members. The sender has checked the heap before the commit.
        if (size.footprint > Math.max(first.maxBytes, keys.footprint())) {
            throw new TooLargeException(size.footprint, first.maxBytes);
        }
        accepted.accept(size.bytes());
        try {
            Opened read = Opened.of(content);
            keys.replaceInPlace(allItems(content, keys), new StoreFormat.Reader(read.in, entry.index()), entry.index());
            keys.restore(read.ttlKeys(keys), entry.index(), entry.timeMillis());
        } catch (IOException failure) {
            throw new IllegalStateException("a backup that was checked cannot be read again", failure);
        }
        return size.ttlKeys;
    }

    /** Merges the two lists of the backup, so that a watcher sees no key vanish that returns with a TTL. */
    private static Keyspace.Walk<IOException> allItems(Supplier<InputStream> content, Keyspace keys)
            throws IOException {
        StoreFormat.Reader permanent = new StoreFormat.Reader(Opened.of(content).in);
        Opened rest = Opened.of(content);
        if (rest.backupMillis.isEmpty()) {
            return permanent::next;
        }
        StoreBackup.skipKeys(rest.in);
        TtlKeys ttlKeys = rest.ttlKeys(keys);
        return new Keyspace.Walk<>() {
            private byte @Nullable [] one = permanent.next();
            private byte @Nullable [] other = nextWithTtl();

            private byte @Nullable [] nextWithTtl() throws IOException {
                TtlKeys.Key key = ttlKeys.next();
                return key == null ? null : key.item(0, 0);
            }

            @Override
            public byte @Nullable [] next() throws IOException {
                byte[] least;
                if (other == null || (one != null && KeyOrder.compare(one, other) < 0)) {
                    least = one;
                    one = permanent.next();
                } else {
                    least = other;
                    other = nextWithTtl();
                }
                return least;
            }
        };
    }
}
