package io.raftlite.sim;

import io.raftlite.SnapshotMeta;
import io.raftlite.replica.Snapshot;
import io.raftlite.sim.events.EventQueue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a simulated server. Saving takes time, can be held, and can fail; a crash during it leaves nothing
 * or the complete snapshot.
 *
 * <p>It remembers what it gave to the disk, which exposes a disk that loses or changes a snapshot.
 */
public final class SimSnapshots {
    private static final int MAX_FSYNCS_PER_SAVE = 4;

    private record Saving(SnapshotMeta snapshot, boolean own, Snapshot content, Consumer<@Nullable IOException> done) {}

    private final SimDisk disk;
    private final EventQueue eventQueue;
    private final Lots random;
    private final Predicate<SnapshotMeta> isNeeded;
    private final List<Saving> saving = new ArrayList<>();
    private final List<Saving> finished = new ArrayList<>();
    private final Map<SnapshotMeta, byte[]> known = new HashMap<>();
    private final List<SnapshotMeta> durable = new ArrayList<>();
    private final Set<SnapshotMeta> pinned = new HashSet<>();
    private final Set<SnapshotMeta> toOpen = new HashSet<>();
    /**
     * Snapshots that the disk may have dropped for a newer one that the server does not know yet. {@link #open} checks
     * that a snapshot still needed by the state machine was not dropped.
     */
    private final Set<SnapshotMeta> superseded = new HashSet<>();

    private long newestOwn;
    private Faults faults = Faults.NONE;
    private boolean held;
    private boolean failing;
    private boolean full;
    private long saved;

    SimSnapshots(SimDisk disk, EventQueue eventQueue, Lots random, Predicate<SnapshotMeta> isNeeded) {
        this.disk = disk;
        this.eventQueue = eventQueue;
        this.random = random;
        this.isNeeded = isNeeded;
    }

    void faults(Faults faults) {
        this.faults = faults;
    }

    void save(SnapshotMeta snapshot, Snapshot content, Consumer<@Nullable IOException> done) {
        save(new Saving(snapshot, true, content, done));
    }

    void receive(SnapshotMeta snapshot, byte[] content, Consumer<@Nullable IOException> done) {
        save(new Saving(snapshot, false, out -> out.write(content), done));
    }

    /** Makes the snapshot of a peer durable at once, for a caller that would block meanwhile. */
    void receiveNow(SnapshotMeta snapshot, byte[] content) {
        keep(new Saving(snapshot, false, out -> out.write(content), failure -> {}));
    }

    private void save(Saving one) {
        saving.add(one);
        long min = faults.minFlush().toNanos();
        long max = faults.maxFlush().toNanos() * MAX_FSYNCS_PER_SAVE;
        eventQueue.in(random.between(min, max), () -> {
            if (saving.contains(one)) {
                finished.add(one);
                finish();
            }
        });
    }

    private void finish() {
        while (!held && !finished.isEmpty()) {
            Saving one = finished.remove(0);
            saving.remove(one);
            if (failing || full) {
                failing = false;
                one.done.accept(new IOException("no space left on device"));
            } else {
                keep(one);
                one.done.accept(null);
            }
        }
    }

    private void keep(Saving one) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            one.content.writeTo(out);
            if (one.own) {
                disk.save(one.snapshot, out.toByteArray());
            } else {
                disk.receive(one.snapshot, out.toByteArray());
            }
        } catch (IOException failure) {
            throw new SimulationException("a snapshot could not be written: " + failure, failure);
        }
        saved++;
        newestOwn = one.own ? Math.max(newestOwn, one.snapshot.index()) : newestOwn;
        known.put(one.snapshot, out.toByteArray());
        recordDurable(one.snapshot);
        forgetOld();
    }

    /** Records that a snapshot is durable on the separate disk of a {@link SimProcess.Host}. */
    void recordDurable(SnapshotMeta snapshot) {
        if (!durable.contains(snapshot)) {
            durable.add(snapshot);
        }
    }

    /** Records that {@code copy} belongs to a copy of the disk, which has the same snapshots. */
    void copyTo(SimSnapshots copy) {
        copy.known.putAll(known);
        copy.durable.addAll(durable);
        copy.newestOwn = newestOwn;
        copy.forgetOld();
    }

    /** Keeps the snapshot at the base of the log until the process ends, because its state machine may open it late. */
    void keepToOpen(SnapshotMeta snapshot) {
        toOpen.add(snapshot);
    }

    /**
     * Forgets the snapshots that the disk may drop: older than the base of the log, not pinned, and not yet to be
     * opened.
     */
    void forgetOld() {
        durable.removeIf(
                snapshot -> !pinned.contains(snapshot) && !toOpen.contains(snapshot) && !isNeeded.test(snapshot));
        known.keySet().removeIf(snapshot -> !durable.contains(snapshot));
        superseded.removeIf(snapshot -> !durable.contains(snapshot));
        for (SnapshotMeta snapshot : durable) {
            if (snapshot.index() < newestOwn && !pinned.contains(snapshot)) {
                superseded.add(snapshot);
            }
        }
    }

    void pin(SnapshotMeta snapshot, boolean isPinned) {
        if (isPinned) {
            SafetyChecker.require(durable.contains(snapshot), "a snapshot is offered that is not durable: " + snapshot);
            pinned.add(snapshot);
        } else {
            pinned.remove(snapshot);
        }
        try {
            disk.pin(snapshot, isPinned);
        } catch (IOException failure) {
            throw new SimulationException("the disk failed of its own: " + failure, failure);
        }
        forgetOld();
    }

    /** Returns the content of a snapshot, which must exist. */
    byte[] open(SnapshotMeta snapshot) throws IOException {
        byte[] content = disk.open(snapshot);
        SafetyChecker.require(
                Arrays.equals(content, known.get(snapshot)), "a snapshot is not what was written: " + snapshot.last());
        return content;
    }

    /** Returns the content of a snapshot for a peer; empty if it was dropped. */
    Optional<byte[]> pull(SnapshotMeta snapshot) {
        try {
            return durable.contains(snapshot) ? Optional.of(open(snapshot)) : Optional.empty();
        } catch (IOException failure) {
            if (superseded.contains(snapshot)) {
                return Optional.empty();
            }
            throw new SimulationException("a snapshot was lost: " + snapshot.last() + ": " + failure, failure);
        }
    }

    long size(SnapshotMeta snapshot) {
        byte[] content = known.get(snapshot);
        return content == null ? 0 : content.length;
    }

    boolean isDurable(SnapshotMeta snapshot) {
        return durable.contains(snapshot);
    }

    List<SnapshotMeta> durable() {
        return durable;
    }

    /** Returns whether a snapshot is being written. */
    public boolean isSaving() {
        return !saving.isEmpty();
    }

    /** Returns how many snapshots were written, own ones and those of peers. */
    public long saved() {
        return saved;
    }

    /** Stops snapshots from becoming durable until {@link #release}. */
    public void hold() {
        held = true;
    }

    /** Lets snapshots become durable again. */
    public void release() {
        held = false;
        finish();
    }

    /** Makes the next snapshot fail, as on a full disk; the server continues without it. */
    public void failNext() {
        failing = true;
    }

    /** Sets whether every snapshot fails because the disk is full. */
    void full(boolean isFull) {
        full = isFull;
    }

    void endFaults() {
        failing = false;
        release();
    }

    /** Ends the process. A snapshot that was being written exists completely, or not at all. */
    void crash() {
        for (Saving one : saving) {
            if (!full && random.happens(0.3)) {
                keep(one);
            }
        }
        saving.clear();
        finished.clear();
        pinned.clear();
        toOpen.clear();
        failing = false;
        forgetOld();
    }
}
