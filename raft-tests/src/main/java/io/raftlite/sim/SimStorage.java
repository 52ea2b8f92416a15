package io.raftlite.sim;

import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Outdated;
import io.raftlite.Ready;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import io.raftlite.sim.events.EventQueue;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a simulated server: a disk whose fsyncs and snapshots take time, can be stalled, and can fail. A crash
 * loses what was not synced.
 *
 * <p>It records independently what was issued and what was reported durable, which exposes a disk that loses or invents
 * a record at the next start.
 */
public final class SimStorage implements Storage {
    private static final long LOAD_NANOS = 200_000;
    private static final long RETRY_NANOS = 100_000_000;

    private final NodeId server;
    private final SimDisk disk;
    private final EventQueue eventQueue;
    private final Lots random;
    private final Limits limits;
    private final Observers observers;
    private final SimSnapshots snapshots;
    private final ArrayDeque<Ready.Persist> pending = new ArrayDeque<>();
    private final ExpectedStorage issued;
    private final ExpectedStorage durable;
    private Optional<SimDatabase> database = Optional.empty();
    private Optional<Outdated> outdated = Optional.empty();
    private Faults faults = Faults.NONE;
    private @Nullable Listener listener;
    private int syncing;
    private boolean inUse;
    private boolean held;
    private boolean failing;
    private boolean tearing;
    private boolean failed;
    private boolean damaged;
    private long freeRecords = Long.MAX_VALUE;
    private boolean awaitsSpace;
    private long nanosPerByte;
    private long run;
    private long fsyncsStarted;
    private long flushed;
    private long crashAfterFsyncs = Long.MAX_VALUE;
    private Runnable crash = () -> {};

    SimStorage(NodeId server, SimDisk disk, EventQueue eventQueue, Lots random, Limits limits, Observers observers) {
        this.server = server;
        this.disk = disk;
        this.eventQueue = eventQueue;
        this.random = random;
        this.limits = limits;
        this.observers = observers;
        this.snapshots = new SimSnapshots(disk, eventQueue, random, this::isKnown);
        durable = new ExpectedStorage(disk);
        issued = new ExpectedStorage(durable);
    }

    /** Returns another storage with what is durable now, or nothing if the disk cannot be copied. */
    Optional<SimStorage> copy() {
        return disk.copy().map(other -> {
            SimStorage copy = new SimStorage(server, other, eventQueue, random, limits, observers);
            copy.faults(faults);
            snapshots.copyTo(copy.snapshots);
            copy.database = database.map(SimDatabase::copy);
            copy.outdated = outdated;
            return copy;
        });
    }

    /** Returns the stored proof that this disk is outdated. */
    Optional<Outdated> outdated() {
        return outdated;
    }

    void storeOutdated(Optional<Outdated> proof) {
        outdated = proof;
    }

    void database(SimDatabase empty) {
        database = Optional.of(empty);
    }

    /** Returns the directories for a durable state machine. */
    SimDatabase database() {
        return database.orElseThrow(
                () -> new IllegalStateException("only some of the state machines are a DurableStateMachine"));
    }

    /** Changes the speed of this disk until the whole cluster gets other faults. */
    public void faults(Faults faults) {
        this.faults = faults;
        snapshots.faults(faults);
    }

    /** Lets each fsync also take time for the bytes of its entries. */
    void limitRate(long bytesPerSecond) {
        nanosPerByte = 1_000_000_000 / bytesPerSecond;
    }

    /** Opens the disk for a new process, and checks that it has kept all durable data. */
    RecoveredState recover() {
        RecoveredState state = ExpectedStorage.open(disk);
        recovered(state);
        snapshots.keepToOpen(state.base());
        snapshots.forgetOld();
        inUse = true;
        failed = false;
        return withShortTail(state);
    }

    /** Checks that a recovery has found all durable records, and otherwise only a prefix of those in flight. */
    void recovered(RecoveredState state) {
        boolean kept = durable.matches(state, snapshots.durable());
        while (!kept && !pending.isEmpty()) {
            durable.add(pending.remove());
            kept = durable.matches(state, snapshots.durable());
        }
        if (!kept) {
            throw new SimulationException("the disk came back with something else than was written: " + state);
        }
        pending.clear();
        issued.set(durable);
    }

    /**
     * Returns the state with only as much of the log as a server keeps in memory, so that it must load earlier entries
     * to apply them.
     */
    private RecoveredState withShortTail(RecoveredState state) {
        List<Entry> tail = state.tail();
        int first = tail.size();
        for (long bytes = 0;
                first > 0 && bytes < limits.logCacheBytes();
                bytes += tail.get(first).sizeBytes()) {
            first--;
        }
        return new RecoveredState(
                state.hardState(),
                state.commitHint(),
                state.base(),
                state.configurations(),
                state.termStarts(),
                state.lastIndex(),
                tail.subList(first, tail.size()));
    }

    /** Flips a durable bit while no process is running, and returns whether there was one. */
    boolean flip() {
        damaged = disk.flip(random.next());
        return damaged;
    }

    /** Returns whether a durable bit was flipped. */
    boolean isDamaged() {
        return damaged;
    }

    /** Opens a damaged disk, which must fail, and returns its message. */
    String refusal() {
        return ExpectedStorage.refusal(disk);
    }

    @Override
    public void start(Listener listener) {
        this.listener = listener;
    }

    private Listener listener() {
        if (listener == null) {
            throw new IllegalStateException("start(listener) comes first");
        }
        return listener;
    }

    @Override
    public void persist(Ready.Persist persist) {
        persist.install().ifPresent(snapshot -> {
            SafetyChecker.require(
                    snapshots.isDurable(snapshot), "a snapshot is installed that is not durable: " + persist);
            observers.publish(one -> one.onSnapshot(snapshot));
            snapshots.keepToOpen(snapshot);
        });
        recordWrite(persist);
        startFsync();
    }

    /** Records a write, to this disk or to the separate disk of a {@link SimProcess.Host}. */
    void recordWrite(Ready.Persist persist) {
        issued.add(persist);
        observers.publish(one -> one.onWrite(server, this, persist));
        pending.add(persist);
    }

    /** Records that the disk of a {@link SimProcess.Host} has reported the writes up to {@code sequence} as durable. */
    void recordDurable(long sequence) {
        while (!pending.isEmpty() && pending.element().sequence() <= sequence) {
            durable.add(pending.remove());
        }
    }

    /** Records that the entries up to {@code index} may be dropped. */
    void recordCompaction(long index) {
        issued.log().compact(index);
        durable.log().compact(index);
    }

    /** Starts an fsync for some of the pending writes, unless one is in flight. */
    private void startFsync() {
        if (!inUse || failed || held || syncing > 0 || pending.isEmpty()) {
            return;
        }
        if (freeRecords == 0) {
            awaitSpace();
            return;
        }
        syncing = (int) Math.min(freeRecords, random.between(1, pending.size()));
        long nanos =
                random.between(faults.minFlush().toNanos(), faults.maxFlush().toNanos());
        if (nanosPerByte > 0) {
            nanos += nanosPerByte
                    * pending.stream()
                            .limit(syncing)
                            .flatMap(write -> write.entries().stream())
                            .mapToLong(Entry::sizeBytes)
                            .sum();
        }
        long thisFsync = ++fsyncsStarted;
        eventQueue.in(nanos, () -> {
            if (fsyncsStarted == thisFsync && syncing > 0) {
                finishFsync();
            }
        });
    }

    /** Retries the waiting writes ten times a second, like the write-ahead log; a full disk is not a failure. */
    private void awaitSpace() {
        if (!awaitsSpace) {
            awaitsSpace = true;
            eventQueue.in(RETRY_NANOS, () -> {
                awaitsSpace = false;
                startFsync();
            });
        }
    }

    private void finishFsync() {
        if (flushed == crashAfterFsyncs) {
            crash.run();
        } else if (failing) {
            fail();
        } else if (tearing) {
            syncing = (int) random.between(0, syncing - 1L);
            write();
            fail();
            pending.clear();
        } else {
            write();
            startFsync();
        }
    }

    private void fail() {
        failed = true;
        listener().persistFailed(pending.element().sequence(), new IOException("input/output error"));
    }

    private void write() {
        if (syncing == 0) {
            return;
        }
        try {
            long sequence = 0;
            for (; syncing > 0; syncing--) {
                Ready.Persist persist = pending.remove();
                disk.append(persist);
                durable.add(persist);
                sequence = persist.sequence();
                freeRecords -= freeRecords == Long.MAX_VALUE ? 0 : 1;
            }
            disk.sync();
            snapshots.forgetOld();
            flushed++;
            long last = sequence;
            observers.publish(one -> one.onPersisted(server, last));
            listener().persisted(last);
        } catch (IOException failure) {
            throw new SimulationException("the disk failed of its own: " + failure, failure);
        }
    }

    @Override
    public void load(Ready.Load load) {
        long thisRun = run;
        eventQueue.in(LOAD_NANOS, () -> {
            if (run == thisRun) {
                listener()
                        .loaded(
                                load.id(),
                                pending.isEmpty()
                                        ? issued.read(disk, load)
                                        : issued.log().load(load.from(), load.maxBytes()));
            }
        });
    }

    @Override
    public void save(SnapshotMeta snapshot, Snapshot content) {
        observers.publish(one -> one.onSnapshot(snapshot));
        snapshots.save(snapshot, content, failure -> {
            if (failure == null) {
                listener().saved(snapshot, snapshots.size(snapshot));
            } else {
                listener().saveFailed(snapshot, failure);
            }
        });
    }

    /** Stores a snapshot that was downloaded from a peer, and reports when it is durable, or why it failed. */
    void receive(SnapshotMeta snapshot, byte[] content, Consumer<@Nullable IOException> done) {
        snapshots.receive(snapshot, content, done);
    }

    @Override
    public void pin(SnapshotMeta snapshot, boolean pinned) {
        snapshots.pin(snapshot, pinned);
    }

    @Override
    public void compact(long index) {
        SafetyChecker.require(
                index <= durable.base(snapshots.durable()).index(),
                "entries up to " + index + " are dropped, and no durable snapshot stands for them");
        recordCompaction(index);
        try {
            disk.compact(index);
        } catch (IOException failure) {
            throw new SimulationException("the disk failed of its own: " + failure, failure);
        }
    }

    @Override
    public InputStream open(SnapshotMeta snapshot) throws IOException {
        return new ByteArrayInputStream(snapshots.open(snapshot));
    }

    private boolean isKnown(SnapshotMeta snapshot) {
        return durable.base(snapshots.durable()).index() <= snapshot.index();
    }

    /** Returns the snapshots of this server. */
    public SimSnapshots snapshots() {
        return snapshots;
    }

    /** Stalls the disk: no fsync finishes until {@link #release}. */
    public void hold() {
        held = true;
        syncing = 0;
    }

    /** Ends the stall that {@link #hold} began. */
    public void release() {
        held = false;
        startFsync();
    }

    /** Fills the disk until {@link #free}: {@code records} more records fit, and no snapshot; later writes wait. */
    public void fill(long records) {
        freeRecords = records;
        snapshots.full(true);
    }

    /** Frees the space that {@link #fill} took; waiting writes resume within 100 ms. */
    public void free() {
        freeRecords = Long.MAX_VALUE;
        snapshots.full(false);
    }

    /** Ends all faults. */
    void endFaults() {
        failing = false;
        tearing = false;
        free();
        crashAfterFsyncs = Long.MAX_VALUE;
        release();
        snapshots.endFaults();
    }

    /** Makes the next fsync fail, so that the server must halt; of its writes, any prefix survives. */
    public void failNextFlush() {
        failing = true;
    }

    /** Makes one of the next writes fail in the middle; earlier ones become durable, and the server must halt. */
    public void failNextWrite() {
        tearing = true;
    }

    /** Returns whether a write is issued and not yet durable. */
    boolean isWriting() {
        return !pending.isEmpty();
    }

    /** Returns the term and vote that were issued, durable or not. */
    HardState issuedState() {
        return issued.hardState();
    }

    /** Returns whether the disk is full. */
    boolean isFull() {
        return freeRecords == 0;
    }

    /** Returns whether a write or an fsync of the current process has failed. */
    boolean isFailed() {
        return failed;
    }

    /** Crashes the server when it is about to finish an fsync, after {@code more} have succeeded. */
    void crashAfter(long more, Runnable crash) {
        this.crashAfterFsyncs = flushed + more;
        this.crash = crash;
    }

    /** Returns the number of finished fsyncs. */
    public long flushed() {
        return flushed;
    }

    /** Ends the process. Of the writes that were not synced, any prefix survives. */
    void crash() {
        inUse = false;
        run++;
        syncing = 0;
        failing = false;
        tearing = false;
        crashAfterFsyncs = Long.MAX_VALUE;
        try {
            for (Ready.Persist persist : pending) {
                disk.append(persist);
            }
        } catch (IOException failure) {
            throw new SimulationException("the disk failed of its own: " + failure, failure);
        }
        snapshots.crash();
        disk.crash(random.next());
    }

    /** Ends the process, and loses all writes that were not synced. */
    void cutPower() {
        pending.clear();
        crash();
    }

    /** Returns the term and vote that are durable. */
    public HardState durableState() {
        return durable.hardState();
    }

    /** Returns the last entry of the log, durable or not. */
    public EntryId last() {
        return issued.log().last();
    }

    /** Returns the last entry that a snapshot has replaced. */
    public EntryId cut() {
        return issued.log().cut();
    }

    /** Returns the term of an entry in the log, durable or not; -1 if there is none. */
    public long term(long index) {
        return issued.log().term(index);
    }

    /** Returns the term of a durable entry; -1 if there is none. */
    public long durableTerm(long index) {
        return durable.log().term(index);
    }

    /** Returns the index of the latest configuration that is durable, in log or snapshot. */
    long durableConfigurationIndex() {
        return durable.configurationIndex(snapshots.durable());
    }

    /** Returns up to which index a restart would know the log as committed. */
    long durableCommitIndex() {
        return Math.max(
                durable.log().cut().index(),
                Math.min(durable.commitHint(), durable.log().lastIndex()));
    }

    /** Returns the log as the server has it. */
    ModelLog log() {
        return issued.log();
    }

    /** Returns the part of the log that is durable. */
    ModelLog durableLog() {
        return durable.log();
    }

    /** Returns the terms of the entries in the log. */
    public List<Long> terms() {
        return issued.log().entries().stream().map(Entry::term).toList();
    }
}
