package io.raftlite.node.kv;

import io.raftlite.protocol.BinaryFields;
import io.raftlite.protocol.StoreBackup;
import io.raftlite.protocol.StoreBackup.Header;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/** Writes the {@link Load} commands of the releases before 1.3, which their logs still have. Never change these bytes. */
public final class OldLoad {
    private static final byte BEGIN = 1;
    private static final byte BATCH = 2;
    private static final byte END = 3;
    private static final byte END_IF_EMPTY = 4;
    private static final byte END_BESIDE_LEASES = 20;

    private OldLoad() {}

    public static final class Batch {
        private final ItemTree values;

        private Batch(ItemTree values) {
            this.values = values;
        }

        public long count() {
            return values.size();
        }
    }

    public static ByteBuffer begin() {
        return BinaryFields.of(BEGIN, out -> {});
    }

    public static ByteBuffer batch(long id, Batch batch) {
        return BinaryFields.of(BATCH, out -> {
            out.writeLong(id);
            StoreFormat.write(batch.values, new Header(batch.count(), false), out);
        });
    }

    public static ByteBuffer end(long id, long keys) {
        return end(END, id, keys);
    }

    public static ByteBuffer endBesideLeases(long id, long keys) {
        return end(END_BESIDE_LEASES, id, keys);
    }

    public static ByteBuffer endIfEmpty(long id, long keys) {
        return end(END_IF_EMPTY, id, keys);
    }

    private static ByteBuffer end(byte kind, long id, long keys) {
        return BinaryFields.of(kind, out -> {
            out.writeLong(id);
            out.writeLong(keys);
        });
    }

    public static final class Reader {
        private final DataInputStream in;
        private final Header header;
        private byte[] read;
        private long left;

        private Reader(DataInputStream in, Header header) {
            this.in = in;
            this.header = header;
            this.left = header.keys();
        }

        public Batch next(long maxBytes) throws IOException {
            ItemTree values = new ItemTree();
            for (long bytes = 0; left > 0 && bytes < maxBytes; left--) {
                byte[] item = read == null ? StoreFormat.readItem(in, header) : read;
                read = null;
                long size = StoreFormat.sizeBytes(item);
                if (bytes > 0 && size >= maxBytes) {
                    read = item;
                    break;
                }
                bytes += size;
                values.put(item);
            }
            return new Batch(values);
        }
    }

    public static Reader reader(InputStream content) throws IOException {
        DataInputStream in = new DataInputStream(content);
        return new Reader(in, StoreBackup.readHeader(in));
    }
}
