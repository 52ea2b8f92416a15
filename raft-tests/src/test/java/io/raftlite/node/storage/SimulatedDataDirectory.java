package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Storage;
import io.raftlite.sim.ContractCheck;
import io.raftlite.sim.Lots;
import io.raftlite.sim.SimDisk;
import io.raftlite.sim.SimStorageBench;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The production data directory on an in-memory disk, with the same files and operations. The simulation does the work
 * of the {@link WriteAheadLog}'s threads.
 *
 * <p>Sometimes the disk runs full, which must not be noticed outside. A process may end during its writes, or because
 * of a failed one, with or without the machine. Unneeded snapshots must be deleted.
 */
public final class SimulatedDataDirectory implements SimDisk {
    private static final int START_POSITION = 28;

    /**
     * The sizes beyond which a log works in parts, and what happens to it.
     *
     * @param segmentBytes how large an ordinary segment is
     * @param tailBytes how much of the log a start loads
     * @param fullness how often the disk runs full at a write
     * @param isFast whether the state machine opens an installed snapshot before the log continues
     */
    record Limits(long segmentBytes, long tailBytes, double fullness, boolean isFast) {
        static final Limits PLAIN = new Limits(4_096, 500, 0, false);

        static Limits of(long seed) {
            Lots lots = new Lots(seed, "data directory");
            return new Limits(
                    lots.oneOf(List.of(400L, 1_000L, 4_096L, 4_096L, 20_000L)),
                    lots.oneOf(List.of(1L, 500L, 500L, 5_000L)),
                    lots.oneOf(List.of(0.0, 0.0, 0.02, 0.2)),
                    lots.happens(0.5));
        }
    }

    private final MemoryDisk disk = new MemoryDisk();
    private final Birth birth;
    private final Limits limits;
    private final Lots lots;
    private final List<LogWorker.Work> given = new ArrayList<>();
    private final Map<EntryId, Integer> pins = new HashMap<>();
    private final Set<EntryId> unopened = new HashSet<>();
    private final List<SnapshotMeta> installing = new ArrayList<>();
    private final Map<EntryId, byte[]> openedAtOnce = new HashMap<>();
    private EntryId latest = EntryId.ZERO;
    private LogRecovery.@Nullable Result open;
    private Facts facts = new Facts();
    private @Nullable LogWorker worker;

    SimulatedDataDirectory(NodeId self, Configuration initial) {
        this(self, initial, Limits.PLAIN, new Lots(1, "directory"));
    }

    private SimulatedDataDirectory(NodeId self, Configuration initial, Limits limits, Lots lots) {
        this.birth = new Birth("simulation", "simulation", self, initial);
        this.limits = limits;
        this.lots = lots;
    }

    /** Returns the checks of the contract of a storage for this directory. */
    public static List<ContractCheck> contract() {
        return SimStorageBench.checks(initial -> new SimulatedDataDirectory(NodeId.of("A"), initial));
    }

    /** Returns the factory for the directories of a run. */
    static BiFunction<NodeId, Configuration, SimDisk> of(long seed) {
        return (self, initial) ->
                new SimulatedDataDirectory(self, initial, Limits.of(seed), new Lots(seed, "directory of " + self));
    }

    @Override
    public RecoveredState recover() throws IOException {
        boolean isNew = !disk.list().contains(IdentityFile.NAME);
        IdentityFile identity =
                isNew ? DataDirectory.create(disk, birth, limits.segmentBytes) : DataDirectory.read(disk);
        LogRecovery.Result result =
                LogRecovery.recover(disk, identity, limits.segmentBytes, limits.tailBytes, Runnable::run);
        open = result;
        facts = new Facts();
        worker = new LogWorker(birth.self().value(), result.writer(), result.snapshots(), facts, this::pause);
        latest = result.state().base().last();
        unopened.add(latest);
        return result.state();
    }

    private boolean pause() {
        if (lots.happens(0.5)) {
            disk.repair();
        } else {
            disk.fill(lots.between(0, 10), new Random(lots.next()));
        }
        return true;
    }

    private SnapshotFiles snapshots() {
        if (open == null) {
            throw new IllegalStateException("recover() comes first");
        }
        return open.snapshots();
    }

    @Override
    public void append(Ready.Persist persist) {
        given.add(new LogWorker.Work.Write(persist));
        persist.install().ifPresent(installing::add);
    }

    @Override
    public void sync() throws IOException {
        if (lots.happens(limits.fullness)) {
            disk.fill(lots.between(0, 10), new Random(lots.next()));
        }
        execute();
        disk.repair();
        if (facts.failure != null) {
            throw new IOException("the log failed: " + facts.failure, facts.failure);
        }
    }

    private void execute() {
        if (worker == null) {
            throw new IllegalStateException("recover() comes first");
        }
        try {
            if (worker.begin(List.copyOf(given)).isPresent()) {
                worker.finish();
            }
        } catch (InterruptedException impossible) {
            throw new IllegalStateException(impossible);
        }
        given.clear();
    }

    @Override
    public List<Entry> load(long from, long maxBytes) throws IOException {
        given.add(new LogWorker.Work.Read(new Ready.Load(1, from, maxBytes)));
        sync();
        return facts.loaded;
    }

    @Override
    public void compact(long index) throws IOException {
        given.add(new LogWorker.Work.Compact(index));
        sync();
    }

    @Override
    public void save(SnapshotMeta snapshot, byte[] content) throws IOException {
        snapshots().save(snapshot, out -> out.write(content));
        latest = snapshot.index() > latest.index() ? snapshot.last() : latest;
        requireNoneLeft();
    }

    /** Fails if a snapshot is still there that nobody needs. */
    private void requireNoneLeft() throws IOException {
        for (EntryId last : SnapshotFiles.lastEntryIds(disk)) {
            if (last.index() < latest.index() && !pins.containsKey(last) && !unopened.contains(last)) {
                throw new IOException("the snapshot of " + last + " stays, and nobody needs it");
            }
        }
    }

    /** The sender's file comes as it is, in portions. */
    @Override
    public void receive(SnapshotMeta snapshot, byte[] content) throws IOException {
        MemoryDisk sender = new MemoryDisk();
        new SnapshotFiles(sender, snapshot.last()).save(snapshot, out -> out.write(content));
        ByteBuffer file = ByteBuffer.wrap(sender.bytes(SnapshotFormat.fileName(snapshot.last())));
        SnapshotFiles.Incoming incoming = snapshots().incoming(snapshot);
        while (file.hasRemaining()) {
            int portion = Math.min(file.remaining(), 700);
            incoming.write(file.slice(file.position(), portion));
            file.position(file.position() + portion);
        }
        incoming.finish();
    }

    @Override
    public void pin(SnapshotMeta snapshot, boolean isPinned) throws IOException {
        snapshots().pin(snapshot.last(), isPinned);
        pins.merge(snapshot.last(), isPinned ? 1 : -1, Integer::sum);
        pins.remove(snapshot.last(), 0);
        if (!isPinned) {
            snapshots().deleteUnneeded();
        }
    }

    @Override
    public byte[] open(SnapshotMeta snapshot) throws IOException {
        byte[] early = openedAtOnce.remove(snapshot.last());
        byte[] content = early == null ? read(snapshot) : early;
        snapshots().deleteUnneeded();
        return content;
    }

    private byte[] read(SnapshotMeta snapshot) throws IOException {
        try (InputStream content = snapshots().open(snapshot)) {
            unopened.remove(snapshot.last());
            return content.readAllBytes();
        }
    }

    /** Ends the process while it does what it was given, or at a write that fails there; the machine may crash too. */
    @Override
    public void crash(long lot) {
        Random random = new Random(lot);
        boolean isFailure = random.nextBoolean();
        if (isFailure) {
            disk.fail(random.nextInt(random.nextBoolean() ? 3 : 20), random);
        }
        if (open != null && facts.failure == null) {
            execute();
        }
        disk.repair();
        given.clear();
        pins.clear();
        unopened.clear();
        installing.clear();
        openedAtOnce.clear();
        open = null;
        worker = null;
        if (random.nextBoolean()) {
            disk.crash(random);
        }
    }

    /** Receives the reports of the log. */
    private final class Facts implements Storage.Listener {
        private List<Entry> loaded = List.of();
        private @Nullable Throwable failure;

        /** The loop may run on the reporting thread, and the state machine be as fast. */
        @Override
        public void persisted(long sequence) {
            for (SnapshotMeta snapshot : installing) {
                latest = snapshot.last();
                unopened.add(latest);
                if (limits.isFast) {
                    try {
                        openedAtOnce.put(latest, read(snapshot));
                    } catch (IOException lost) {
                        throw new UncheckedIOException(lost);
                    }
                }
            }
            installing.clear();
        }

        @Override
        public void persistFailed(long sequence, Throwable cause) {
            failure = cause;
        }

        @Override
        public void loaded(long id, List<Entry> entries) {
            loaded = entries;
        }

        @Override
        public void loadFailed(long id, Throwable cause) {
            failure = cause;
        }

        @Override
        public void saved(SnapshotMeta snapshot, long sizeBytes) {}

        @Override
        public void saveFailed(SnapshotMeta snapshot, Throwable cause) {}
    }

    /** The location of an intact record. */
    private record Place(String file, int offset, int sizeBytes, long position) {}

    /** Flips a bit of a record that a later one proves to have been durable. */
    @Override
    public boolean flip(long lot) {
        List<Place> places = new ArrayList<>();
        long durable = 0;
        for (String name : disk.list()) {
            if (!SegmentHeader.isFileName(name)) {
                continue;
            }
            ByteBuffer segment = ByteBuffer.wrap(disk.bytes(name));
            long position = segment.getLong(START_POSITION);
            for (int offset = SegmentHeader.BYTES; WalFormat.isRecord(segment, offset, position); ) {
                int size = WalFormat.sizeBytes(segment, offset);
                durable = Math.max(durable, WalFormat.durable(segment, offset));
                places.add(new Place(name, offset, WalFormat.HEADER_BYTES + segment.getInt(offset), position));
                offset += size;
                position += size;
            }
        }
        long proven = durable;
        places.removeIf(context -> context.position >= proven);
        if (places.isEmpty()) {
            return false;
        }
        Random random = new Random(lot);
        Place context = places.get(random.nextInt(places.size()));
        disk.flip(context.file, context.offset + random.nextInt(context.sizeBytes), random.nextInt(Byte.SIZE));
        return true;
    }
}
