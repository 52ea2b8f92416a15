package io.raftlite.replica;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A storage in memory, which is lost when the process ends: for tests, and for in-memory nodes.
 *
 * <p>Results are reported during the call, except that of a snapshot if it has an executor. Within one process, a server
 * can restart with {@link #recover}. A server that restarts with a new storage has lost its votes, and needs a new identity.
 * It keeps the latest snapshot and those that are pinned. Single-threaded, except for {@link #open}.
 */
public final class MemoryStorage implements Storage {
    /**
     * @param awaited whether it was installed, and the state machine has not opened it yet
     * @param isBase whether a restart can begin with it. One of a peer, or of a jump, must be installed first
     */
    private record Stored(SnapshotMeta snapshot, ByteBuffer content, boolean pinned, boolean awaited, boolean isBase) {
        Stored pinned(boolean isPinned) {
            return new Stored(snapshot, content, isPinned, awaited, isBase);
        }

        Stored opened() {
            return new Stored(snapshot, content, pinned, false, isBase);
        }

        Stored installed() {
            return new Stored(snapshot, content, pinned, true, true);
        }

        boolean isUnusedUpTo(long index) {
            return !pinned && !awaited && snapshot.index() <= index;
        }
    }

    private final Executor saver;
    private final PackedEntries entries = new PackedEntries();
    private final CopyOnWriteArrayList<Stored> snapshots = new CopyOnWriteArrayList<>();

    private HardState hardState = HardState.INITIAL;
    private long commitHint;
    private @Nullable Listener listener;

    /** Starts with an empty log. Writes snapshots during the call. */
    public MemoryStorage() {
        this(Runnable::run);
    }

    /** Starts with an empty log. Writes snapshots with {@code saver}, so that commands need not wait for that. */
    public MemoryStorage(Executor saver) {
        this.saver = saver;
    }

    /**
     * Returns the term, the vote, the latest snapshot and the log after it, for a new {@link Replica} with this storage and a new
     * state machine. The replica that had the storage must not be used any more, and the saver must not be running a task.
     *
     * @param initial the configuration with which the server first started, as for {@link RecoveredState#fresh}
     */
    public RecoveredState recover(Configuration initial) {
        SnapshotMeta snapshot = snapshots.stream()
                .filter(Stored::isBase)
                .map(Stored::snapshot)
                .max(Comparator.comparingLong(SnapshotMeta::index))
                .orElseGet(() -> SnapshotMeta.birth(initial));
        snapshots.replaceAll(stored -> stored.pinned(false).opened());
        change(snapshot, Stored::installed);
        compact(snapshot.index());
        List<RecoveredState.ConfigurationAt> configurations = new ArrayList<>();
        List<EntryId> termStarts = new ArrayList<>();
        List<Entry> all = entries.all();
        for (Entry entry : all) {
            if (entry.type() == Entry.Type.CONFIGURATION) {
                configurations.add(
                        new RecoveredState.ConfigurationAt(entry.index(), Configuration.decode(entry.payload())));
            }
            if (termStarts.isEmpty() || termStarts.get(termStarts.size() - 1).term() != entry.term()) {
                termStarts.add(entry.id());
            }
        }
        return new RecoveredState(
                hardState, commitHint, snapshot, configurations, termStarts, entries.lastIndex(), all);
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
    }

    @Override
    public void persist(Ready.Persist persist) {
        hardState = persist.hardState();
        commitHint = persist.commitHint();
        persist.install().ifPresent(snapshot -> {
            entries.dropTo(snapshot.index());
            change(snapshot, Stored::installed);
            snapshots.removeIf(other -> other.isUnusedUpTo(snapshot.index()));
        });
        if (persist.truncateFrom() > 0) {
            entries.truncateFrom(persist.truncateFrom());
        }
        persist.entries().forEach(entries::add);
        listener().persisted(persist.sequence());
    }

    @Override
    public void load(Ready.Load load) {
        listener().loaded(load.id(), entries.from(load.from(), load.maxBytes()));
    }

    @Override
    public void save(SnapshotMeta snapshot, Snapshot content) {
        boolean isInLog = snapshot.index() <= entries.lastIndex();
        // The result is not for a replica that starts meanwhile.
        Listener requester = listener();
        saver.execute(() -> write(snapshot, content, isInLog, requester));
    }

    private void write(SnapshotMeta snapshot, Snapshot content, boolean isInLog, Listener requester) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            content.writeTo(out);
            add(snapshot, ByteBuffer.wrap(out.toByteArray()), isInLog);
        } catch (Throwable failure) {
            requester.saveFailed(snapshot, failure);
            return;
        }
        requester.saved(snapshot, out.size());
    }

    /** Adds a snapshot that a peer sent, so that it can be installed. */
    public void put(SnapshotMeta snapshot, ByteBuffer content) {
        add(snapshot, content, false);
    }

    private void add(SnapshotMeta snapshot, ByteBuffer content, boolean isBase) {
        // An own snapshot may be finished after a later one has come from the leader; both are kept.
        snapshots.removeIf(other -> other.isUnusedUpTo(snapshot.index()) && (isBase || !other.isBase));
        snapshots.add(new Stored(snapshot, content, false, false, isBase));
    }

    @Override
    public void pin(SnapshotMeta snapshot, boolean pinned) {
        change(snapshot, stored -> stored.pinned(pinned));
    }

    private void change(SnapshotMeta snapshot, UnaryOperator<Stored> change) {
        snapshots.replaceAll(stored -> stored.snapshot.equals(snapshot) ? change.apply(stored) : stored);
    }

    @Override
    public void compact(long index) {
        entries.dropTo(index);
    }

    @Override
    public InputStream open(SnapshotMeta snapshot) throws IOException {
        for (Stored stored : snapshots) {
            if (stored.snapshot.equals(snapshot)) {
                change(snapshot, Stored::opened);
                return new ByteArrayInputStream(StoredResult.copy(stored.content));
            }
        }
        throw new IOException("there is no snapshot of " + snapshot.last());
    }

    /** Returns the content of the snapshot that ends with {@code last}, for sending it to a peer. Thread-safe. */
    public Optional<ByteBuffer> content(EntryId last) {
        return snapshots.stream()
                .filter(stored -> stored.snapshot.last().equals(last))
                .findFirst()
                .map(stored -> stored.content.asReadOnlyBuffer());
    }

    private Listener listener() {
        if (listener == null) {
            throw new IllegalStateException("call start(listener) before any other method");
        }
        return listener;
    }
}
