package io.raftlite.sim.lifecycle;

import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Versions;
import io.raftlite.sim.jvm.SimFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** A {@link NumberList} in one file of a simulated disk. A crash loses all commits since the last sync. */
final class DurableNumberList implements DurableStateMachine {
    private static final String FILE = "numbers";

    private final NumberList list;
    private final boolean sendsFiles;
    private final Map<Long, byte[]> records = new TreeMap<>();
    private Snapshot committed;
    private ByteBuffer summary;
    private Path directory;

    DurableNumberList(NumberList list, boolean sendsFiles) {
        this.list = list;
        this.sendsFiles = sendsFiles;
    }

    @Override
    public void open(Path opened) throws IOException {
        directory = opened;
        records.clear();
        list.clear();
        if (SimFiles.exists(directory.resolve(FILE))) {
            DataInputStream in =
                    new DataInputStream(new ByteArrayInputStream(SimFiles.readAllBytes(directory.resolve(FILE))));
            for (int left = in.readInt(); left > 0; left--) {
                records.put(in.readLong(), in.readNBytes(in.readInt()));
            }
            list.restore(in);
        }
        publish();
    }

    private void publish() {
        committed = list.snapshot();
        summary = list.query(ByteBuffer.allocate(0));
    }

    @Override
    public Optional<Versions> declaredVersions() {
        return list.declaredVersions();
    }

    @Override
    public int versionNeededBy(ByteBuffer command) {
        return list.versionNeededBy(command);
    }

    @Override
    public void validate(ByteBuffer command) {
        list.validate(command);
    }

    @Override
    public void migrate(ApplyContext entry) {
        list.migrate(entry);
    }

    @Override
    public ByteBuffer apply(ApplyContext entry, ByteBuffer command) {
        return list.apply(entry, command);
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) {
        records.forEach(receiver);
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) {
        obsolete.forEach(records::remove);
        records.put(index, record);
        publish();
    }

    @Override
    public void sync() throws IOException {
        write(directory);
    }

    private void write(Path to) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(records.size());
        for (Map.Entry<Long, byte[]> record : records.entrySet()) {
            out.writeLong(record.getKey());
            out.writeInt(record.getValue().length);
            out.write(record.getValue());
        }
        committed.writeTo(out);
        Path next = to.resolve("next");
        SimFiles.write(
                next,
                bytes.toByteArray(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        SimFiles.move(next, to.resolve(FILE));
        try (FileChannel names = SimFiles.open(to)) {
            names.force(true);
        }
    }

    @Override
    public View view() {
        ByteBuffer state = summary;
        return new View() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return state.duplicate();
            }

            @Override
            public byte[] digest() {
                byte[] digest = new byte[state.capacity()];
                state.duplicate().clear().get(digest);
                return digest;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean copyTo(Path copy) throws IOException {
        if (sendsFiles) {
            write(copy);
        }
        return sendsFiles;
    }

    @Override
    public Snapshot snapshot() {
        return committed;
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        list.restore(snapshot);
    }

    @Override
    public void close() {}
}
