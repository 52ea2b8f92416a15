package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.LongStream;

/** A storage under test, with the operations that the rules of {@link StorageContract} use. */
final class StorageFixture implements AutoCloseable {
    static final Configuration INITIAL =
            Configuration.ofVoters(List.of(NodeId.of("A"), NodeId.of("B"), NodeId.of("C")));

    /** The entries that a load returned. */
    private record Loaded(long id, List<Entry> entries) {}

    /** Records the callbacks of the storage, which may come from any thread. */
    private static final class RecordingListener implements Storage.Listener {
        private final CopyOnWriteArrayList<Long> persisted = new CopyOnWriteArrayList<>();
        private final CopyOnWriteArrayList<Loaded> loaded = new CopyOnWriteArrayList<>();
        private final CopyOnWriteArrayList<SnapshotMeta> saved = new CopyOnWriteArrayList<>();
        private final CopyOnWriteArrayList<String> failures = new CopyOnWriteArrayList<>();

        @Override
        public void persisted(long sequence) {
            persisted.add(sequence);
        }

        @Override
        public void persistFailed(long sequence, Throwable cause) {
            failures.add("the write " + sequence + " failed: " + cause);
        }

        @Override
        public void loaded(long id, List<Entry> entries) {
            loaded.add(new Loaded(id, entries));
        }

        @Override
        public void loadFailed(long id, Throwable cause) {
            failures.add("a load failed: " + cause);
        }

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {
            saved.add(snapshot);
        }

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {
            failures.add("the snapshot of " + snapshot.last() + " was not saved: " + cause);
        }
    }

    private final StorageContract.Bench bench;
    private final ModelLog written = new ModelLog();
    private StorageContract.Opened opened;
    private RecordingListener reports = new RecordingListener();
    private long sequence;
    private long loads;

    StorageFixture(Function<Configuration, StorageContract.Bench> benches) throws IOException {
        this.bench = benches.apply(INITIAL);
        this.opened = bench.open();
        opened.storage().start(reports);
    }

    Storage storage() {
        return opened.storage();
    }

    /** Returns the recovered state of the current process. */
    RecoveredState state() {
        return opened.state();
    }

    void restart() throws IOException {
        bench.crash();
        reports = new RecordingListener();
        sequence = 0;
        opened = bench.open();
        opened.storage().start(reports);
    }

    Entry entry(long index, long term, String command) {
        ByteBuffer payload = ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8));
        return Entry.of(new EntryId(index, term), index, Entry.Type.COMMAND, payload);
    }

    List<Entry> entries(long first, long last, long term) {
        List<Entry> entries = new ArrayList<>();
        for (long index = first; index <= last; index++) {
            entries.add(entry(index, term, "command " + index + " of term " + term));
        }
        return entries;
    }

    /** Returns an entry whose configuration no other index or term has. */
    Entry configuration(long index, long term) {
        Configuration members = Configuration.ofVoters(List.of(NodeId.of("A"), NodeId.of("N" + index + "-" + term)));
        return Entry.of(new EntryId(index, term), index, Entry.Type.CONFIGURATION, members.encode());
    }

    List<Entry> configurations(long first, long last, long term) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> configuration(index, term))
                .toList();
    }

    /** Returns the header of a snapshot whose last entry is one of {@link #entries}. */
    SnapshotMeta meta(long index, long term) {
        return new SnapshotMeta(new EntryId(index, term), index, 1, TransportFixture.MEMBERS);
    }

    void persist(long term, String votedFor, long truncateFrom, List<Entry> entries) {
        persist(new HardState(term, NodeId.of(votedFor)), 0, truncateFrom, entries);
    }

    void persist(HardState hardState, long commitHint, long truncateFrom, List<Entry> entries) {
        persist(new Ready.Persist(++sequence, hardState, commitHint, truncateFrom, entries));
    }

    void install(long term, SnapshotMeta snapshot, List<Entry> entries) {
        HardState hardState = new HardState(term, NodeId.of("A"));
        persist(new Ready.Persist(
                ++sequence, hardState, snapshot.index(), Optional.of(snapshot), snapshot.index() + 1, entries));
    }

    private void persist(Ready.Persist persist) {
        written.change(persist);
        storage().persist(persist);
    }

    /** Returns the log that all writes so far make, without any compaction. */
    ModelLog written() {
        return written;
    }

    /** Returns the sequence numbers that were reported as durable. */
    List<Long> persisted() {
        return List.copyOf(reports.persisted);
    }

    void awaitPersisted() {
        await("the write " + sequence + " is reported durable", () -> reports.persisted.contains(sequence));
    }

    private void await(String what, BooleanSupplier condition) {
        bench.await(() -> condition.getAsBoolean() || !reports.failures.isEmpty());
        SafetyChecker.require(reports.failures.isEmpty(), String.join("; ", reports.failures));
        SafetyChecker.require(condition.getAsBoolean(), "waited in vain until " + what);
    }

    /** Returns the id of the load, and does not wait for it. */
    long beginLoad(long from, long maxBytes) {
        storage().load(new Ready.Load(++loads, from, maxBytes));
        return loads;
    }

    List<Entry> load(long from, long maxBytes) {
        long id = beginLoad(from, maxBytes);
        await("a load is answered", () -> reports.loaded.stream().anyMatch(one -> one.id == id));
        return reports.loaded.stream()
                .filter(one -> one.id == id)
                .map(Loaded::entries)
                .findFirst()
                .orElseThrow();
    }

    void save(SnapshotMeta snapshot, String content) {
        reports.saved.clear();
        storage().save(snapshot, out -> out.write(content.getBytes(StandardCharsets.UTF_8)));
        await("the snapshot of " + snapshot.last() + " is saved", () -> reports.saved.contains(snapshot));
    }

    /** Saves a snapshot whose writing throws. */
    void failSave(SnapshotMeta snapshot) {
        storage().save(snapshot, out -> {
            out.write(1);
            throw new IOException("the state machine fails");
        });
        bench.await(() -> !reports.failures.isEmpty() || reports.saved.contains(snapshot));
        SafetyChecker.require(
                !reports.failures.isEmpty(), "a snapshot whose writing has thrown was not reported with saveFailed");
        reports.failures.clear();
    }

    String content(SnapshotMeta snapshot) throws IOException {
        try (InputStream in = storage().open(snapshot)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Checks that the recovered state has some of the newest entries in memory. */
    void requireTail(List<Entry> log) {
        List<Entry> tail = state().tail();
        boolean isTail = tail.size() <= log.size()
                && log.subList(log.size() - tail.size(), log.size()).equals(tail);
        SafetyChecker.require(isTail, "the newest entries are " + log + ", and not " + tail);
    }

    void requireEqual(String what, Object is, Object must) {
        SafetyChecker.require(
                is.equals(must),
                () -> what + ": it is " + is + ", and must be " + must
                        + FieldDifference.between(is, must)
                                .filter(field -> !field.path().isEmpty())
                                .map(field -> "; see " + field.path())
                                .orElse(""));
    }

    @Override
    public void close() throws IOException {
        bench.close();
    }
}
