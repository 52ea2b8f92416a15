package io.raftlite.node.kv;

import io.raftlite.protocol.BinaryFields;
import io.raftlite.protocol.MemoryFootprint;
import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreBackup.Header;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Restores a backup into a store. Each member collects it in a file, and one command checks that file, drops the old keys, and reads
 * the new ones. So the heap need not hold both, as it must for a {@link Load}. The content of the file:
 *
 * <pre>
 *   u8        1 if the store must be empty, else 0
 *   u64       the memory that the store may take afterwards, unless it takes more now
 *   the rest  a store as in a snapshot
 * </pre>
 */
public final class StoreReplacement {
    /** The bytes of the content before the backup. */
    public static final int HEADER_BYTES = 1 + Long.BYTES;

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

    /** The number of keys in a backup, and the memory that they take. */
    public record Size(long keys, long footprint, long heapBytes, boolean hasBinary) {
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

    /** Returns the content of the file that the members collect: the header, then the backup. */
    public static InputStream content(boolean onlyIfEmpty, long maxBytes, InputStream backup) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .put((byte) (onlyIfEmpty ? 1 : 0))
                .putLong(maxBytes);
        return new SequenceInputStream(new ByteArrayInputStream(header.array()), backup);
    }

    /**
     * Reads a backup without keeping it.
     *
     * @throws IOException if it is not that of a store
     */
    public static Size measure(InputStream backup) throws IOException {
        return measure(new DataInputStream(backup), new Keyspace(ChangeListener.NONE));
    }

    /** Writes the snapshot of a store with the keys of a backup. As in every restore, its leases and their keys are left out. */
    public static void writeSnapshot(InputStream backup, OutputStream out) throws IOException {
        DataInputStream in = new DataInputStream(backup);
        DataOutputStream data = new DataOutputStream(new BufferedOutputStream(out));
        Header header = StoreBackup.readHeader(in);
        StoreFormat.writeHeader(header, data);
        for (long i = 0; i < header.keys(); i++) {
            PackedItem.write(StoreFormat.readItem(in, header), data);
        }
        data.writeLong(Load.State.none().id());
        StoreFormat.writeHeader(new Header(0, false), data);
        data.flush();
    }

    /** Returns the size after the replacement, where keys of a lease stay unless the backup has them. */
    private static Size measure(DataInputStream in, Keyspace keys) throws IOException {
        StoreFormat.Reader items = new StoreFormat.Reader(in);
        long footprint = keys.footprintOfLeases();
        long heapBytes = footprint;
        for (byte[] item = items.next(); item != null; item = items.next()) {
            footprint += PackedItem.footprint(item) - keys.footprintIfLeased(item);
            heapBytes += MemoryFootprint.ofArray(item) + ItemTree.SLOT_BYTES;
        }
        return new Size(
                items.header().keys(), footprint, heapBytes, items.header().hasBinary());
    }

    /**
     * Replaces the keys without a lease; they get the version {@code index}.
     *
     * @param accepted gets the memory that the new keys will take, before the old ones are dropped
     * @throws IOException if the content is refused; the keys are unchanged then
     */
    public static void apply(Supplier<InputStream> content, long index, KeyValueMachine store, LongConsumer accepted)
            throws IOException {
        store.replace(index, content, accepted);
    }

    static void apply(Supplier<InputStream> content, long index, Keyspace keys, LongConsumer accepted)
            throws IOException {
        DataInputStream in = new DataInputStream(content.get());
        if (in.readBoolean() && keys.size() > 0) {
            throw new NotEmptyException();
        }
        long maxBytes = in.readLong();
        Size size = measure(in, keys);
        // Only the footprint is the same at all members. The sender has checked the heap before the commit.
        if (size.footprint > Math.max(maxBytes, keys.footprint())) {
            throw new TooLargeException(size.footprint, maxBytes);
        }
        accepted.accept(size.bytes());
        try {
            keys.replaceInPlace(items(content, index), items(content, index), index);
        } catch (IOException failure) {
            throw new IllegalStateException("a backup that was checked cannot be read again", failure);
        }
    }

    private static StoreFormat.Reader items(Supplier<InputStream> content, long index) throws IOException {
        DataInputStream in = new DataInputStream(content.get());
        in.skipNBytes(HEADER_BYTES);
        return new StoreFormat.Reader(in, index);
    }
}
