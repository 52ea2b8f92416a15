package io.raftlite.node.kv;

import io.raftlite.node.kv.CopyOnWriteTree.Item;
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
import org.jspecify.annotations.Nullable;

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
    public record Size(long keys, long bytes) {}

    private StoreReplacement() {}

    /**
     * Returns the command that precedes the chunks of the file, and changes nothing. Release 1.1 would ignore the
     * chunks and keep its old keys; it halts at this command instead, and at a snapshot that has chunks.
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
        long count = StoreFormat.readHeader(in);
        StoreFormat.writeHeader(count, data);
        for (long i = 0; i < count; i++) {
            StoreFormat.writeItem(StoreFormat.readItem(in), data);
        }
        data.writeLong(Load.State.none().id());
        StoreFormat.writeHeader(0, data);
        data.flush();
    }

    /** Returns the size after the replacement, where keys of a lease stay unless the backup has them. */
    private static Size measure(DataInputStream in, Keyspace keys) throws IOException {
        Items items = new Items(in, 0);
        long bytes = keys.bytesOfLeases();
        String last = null;
        for (Item<String, Value> item = items.next(); item != null; item = items.next()) {
            if (last != null && last.compareTo(item.key()) >= 0) {
                throw new IOException("the keys of the store are not in order, or one is there twice");
            }
            last = item.key();
            Value old = keys.leases().keys() == 0 ? null : keys.get(last);
            bytes += MemoryFootprint.of(item.value().text())
                    + (old == null || old.lease() == 0 ? MemoryFootprint.ofKey(last) : -MemoryFootprint.of(old.text()));
        }
        return new Size(items.count, bytes);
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
        long bytes = measure(in, keys).bytes;
        if (bytes > Math.max(maxBytes, keys.bytes())) {
            throw new TooLargeException(bytes, maxBytes);
        }
        accepted.accept(bytes);
        try {
            Items compared = items(content, index);
            Items read = items(content, index);
            keys.replaceInPlace(compared, read.count, read::read, index);
        } catch (IOException failure) {
            throw new IllegalStateException("a backup that was checked cannot be read again", failure);
        }
    }

    private static Items items(Supplier<InputStream> content, long index) throws IOException {
        DataInputStream in = new DataInputStream(content.get());
        in.skipNBytes(HEADER_BYTES);
        return new Items(in, index);
    }

    /** Reads the keys of a backup, and gives them a version. */
    private static final class Items implements Keyspace.Walk<IOException> {
        private final DataInputStream in;
        private final long version;
        private final long count;
        private long taken;

        private Items(DataInputStream in, long version) throws IOException {
            this.in = in;
            this.version = version;
            this.count = StoreFormat.readHeader(in);
        }

        @Override
        public @Nullable Item<String, Value> next() throws IOException {
            return taken < count ? read() : null;
        }

        private Item<String, Value> read() throws IOException {
            Item<String, Value> item = StoreFormat.readItem(in);
            taken++;
            return new Item<>(item.key(), new Value(item.value().text(), version));
        }
    }
}
