package io.raftlite.bench;

import io.raftlite.replica.DurableStateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.BiConsumer;
import org.rocksdb.Checkpoint;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** {@link ValueCommands} in RocksDB, with its default options. */
@SuppressWarnings("NullAway.Init") // The node calls open first.
final class RocksDbMachine implements DurableStateMachine {
    private static final byte RECORD = 'r';
    private static final byte VALUE = 'v';

    static {
        RocksDB.loadLibrary();
    }

    private final WriteOptions noFsync = new WriteOptions();
    private final ReadOptions latest = new ReadOptions();
    private final WriteBatch batch = new WriteBatch();
    private RocksDB db;

    private static byte[] key(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
    }

    @Override
    public void open(Path directory) throws RocksDBException {
        db = RocksDB.open(directory.resolve("rocks").toString());
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        try {
            batch.put(key(VALUE, command.getLong()), ValueCommands.rest(command));
            return ValueCommands.nothing();
        } catch (RocksDBException failure) {
            throw new IllegalStateException(failure);
        }
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) throws RocksDBException {
        scan(
                latest,
                RECORD,
                (key, record) -> receiver.accept(ByteBuffer.wrap(key).getLong(1), record));
    }

    private void scan(ReadOptions at, byte kind, BiConsumer<byte[], byte[]> receiver) throws RocksDBException {
        try (RocksIterator rows = db.newIterator(at)) {
            for (rows.seek(new byte[] {kind}); rows.isValid() && rows.key()[0] == kind; rows.next()) {
                receiver.accept(rows.key(), rows.value());
            }
            rows.status();
        }
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws RocksDBException {
        for (long old : obsolete) {
            batch.delete(key(RECORD, old));
        }
        batch.put(key(RECORD, index), record);
        db.write(noFsync, batch);
        batch.clear();
    }

    @Override
    public void sync() throws RocksDBException {
        db.syncWal();
    }

    @Override
    public View view() {
        Snapshot snapshot = db.getSnapshot();
        return new View() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return ValueCommands.slowQuery();
            }

            @Override
            public byte[] digest() throws Exception {
                MessageDigest hash = MessageDigest.getInstance("SHA-256");
                try (ReadOptions then = new ReadOptions()) {
                    scan(then.setSnapshot(snapshot), VALUE, (key, value) -> {
                        hash.update(key);
                        hash.update(value);
                    });
                }
                return hash.digest();
            }

            @Override
            public void close() {
                db.releaseSnapshot(snapshot);
            }
        };
    }

    @Override
    public boolean copyTo(Path directory) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.resolve("rocks").toString());
            return true;
        }
    }

    @Override
    public void close() throws RocksDBException {
        batch.clear();
        db.closeE();
    }
}
