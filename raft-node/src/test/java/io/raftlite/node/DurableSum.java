package io.raftlite.node;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/** Like {@link Sum}, with a database of one file, which each commit replaces. */
public class DurableSum implements DurableStateMachine {
    /** A query that waits for {@link #mayEnd}. */
    static final long SLOW = -1;

    final AtomicInteger applied = new AtomicInteger();
    final AtomicInteger copies = new AtomicInteger();

    /** The database, its views and its snapshots. */
    final AtomicInteger open = new AtomicInteger();

    final CountDownLatch isQuerying = new CountDownLatch(1);
    final CountDownLatch mayEnd = new CountDownLatch(1);

    volatile long timeMillis;

    private final boolean hasFiles;
    private final Map<Long, byte[]> records = new TreeMap<>();
    private Path file;
    private long value;

    /** The first snapshot after the start is only a trial. */
    private boolean awaitsTrial;

    public DurableSum(boolean hasFiles) {
        this.hasFiles = hasFiles;
    }

    @Override
    public void open(Path directory) throws IOException {
        file = directory.resolve("sum");
        value = 0;
        awaitsTrial = true;
        records.clear();
        if (Files.exists(file)) {
            try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
                value = in.readLong();
                for (int left = in.readInt(); left > 0; left--) {
                    records.put(in.readLong(), in.readNBytes(in.readInt()));
                }
            }
        }
        open.incrementAndGet();
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        applied.incrementAndGet();
        value += command.getLong();
        return Sum.number(value);
    }

    @Override
    public ByteBuffer apply(long index, long timeMillis, ByteBuffer command) {
        this.timeMillis = timeMillis;
        return apply(index, command);
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) {
        records.forEach(receiver);
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws IOException {
        obsolete.forEach(records::remove);
        if (records.put(index, record) != null) {
            throw new IllegalStateException("there is a record of " + index);
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(value);
        out.writeInt(records.size());
        for (Map.Entry<Long, byte[]> one : records.entrySet()) {
            out.writeLong(one.getKey());
            out.writeInt(one.getValue().length);
            out.write(one.getValue());
        }
        Files.move(Files.write(file.resolveSibling("new"), bytes.toByteArray()), file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void sync() {}

    @Override
    public View view() {
        ByteBuffer now = Sum.number(value);
        open.incrementAndGet();
        return new View() {
            @Override
            public ByteBuffer query(ByteBuffer query) throws InterruptedException {
                if (query.getLong() == SLOW) {
                    isQuerying.countDown();
                    mayEnd.await();
                }
                return now;
            }

            @Override
            public byte[] digest() {
                return ByteBuffer.allocate(Long.BYTES).putLong(now.getLong(0)).array();
            }

            @Override
            public void close() {
                open.decrementAndGet();
            }
        };
    }

    @Override
    public boolean copyTo(Path directory) throws IOException {
        if (hasFiles) {
            copies.incrementAndGet();
            Files.write(directory.resolve("sum"), Files.readAllBytes(file));
        }
        return hasFiles;
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = Sum.number(value).array();
        copies.addAndGet(awaitsTrial ? 0 : 1);
        awaitsTrial = false;
        open.incrementAndGet();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(now);
                out.close();
            }

            @Override
            public void release() {
                open.decrementAndGet();
            }
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        value = new DataInputStream(in).readLong();
    }

    @Override
    public void close() {
        open.decrementAndGet();
    }
}
