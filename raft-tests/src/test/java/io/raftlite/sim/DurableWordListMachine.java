package io.raftlite.sim;

import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** {@link WordListMachine} in a database of one file, which each commit replaces. Tests override a method to break a rule. */
public class DurableWordListMachine implements DurableStateMachine {
    final WordListMachine state = new WordListMachine();
    final TreeMap<Long, byte[]> records = new TreeMap<>();
    Path file;
    WordListMachine committed = new WordListMachine();
    private final boolean sendsFiles;

    public DurableWordListMachine(boolean sendsFiles) {
        this.sendsFiles = sendsFiles;
    }

    @Override
    public void open(Path directory) throws IOException {
        file = directory.resolve("words");
        state.words.clear();
        records.clear();
        if (Files.exists(file)) {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)));
            for (int left = in.readInt(); left > 0; left--) {
                records.put(in.readLong(), in.readNBytes(in.readInt()));
            }
            state.restore(in);
        }
        publish();
    }

    final void publish() {
        committed = new WordListMachine();
        committed.words.addAll(state.words);
    }

    final void write(WordListMachine words) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(records.size());
        for (Map.Entry<Long, byte[]> record : records.entrySet()) {
            out.writeLong(record.getKey());
            out.writeInt(record.getValue().length);
            out.write(record.getValue());
        }
        words.snapshot().writeTo(out);
        // Delete the file first: some file systems sync a file that is truncated and rewritten, which is slow.
        Files.deleteIfExists(file);
        Files.write(file, bytes.toByteArray());
    }

    @Override
    public void validate(ByteBuffer command) {
        state.validate(command);
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        return state.apply(index, command);
    }

    @Override
    public void records(BiConsumer<Long, byte[]> receiver) {
        records.forEach(receiver);
    }

    @Override
    public void commit(long index, byte[] record, List<Long> obsolete) throws IOException {
        obsolete.forEach(records::remove);
        records.put(index, record);
        publish();
        persist();
    }

    void persist() throws IOException {
        write(committed);
    }

    @Override
    public void sync() throws IOException {}

    @Override
    public View view() {
        WordListMachine now = committed;
        return view(() -> now);
    }

    final View view(Supplier<WordListMachine> words) {
        return new View() {
            @Override
            public ByteBuffer query(ByteBuffer query) {
                return words.get().query(query);
            }

            @Override
            public byte[] digest() {
                return digestOf(words.get());
            }

            @Override
            public void close() {
                viewClosed();
            }
        };
    }

    byte[] digestOf(WordListMachine words) {
        return words.words.toString().getBytes(StandardCharsets.UTF_8);
    }

    void viewClosed() {}

    @Override
    public boolean copyTo(Path directory) throws IOException {
        if (sendsFiles) {
            Files.copy(file, directory.resolve("words"));
        }
        return sendsFiles;
    }

    @Override
    public Snapshot snapshot() {
        return committed.snapshot();
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        state.restore(snapshot);
    }

    @Override
    public void close() throws IOException {}
}
