package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.node.storage.SnapshotFormat.Verified;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Verifies the latest snapshot while the node runs, a part at a time. Otherwise its damage would show only when a peer or a restart
 * needs it. One thread at a time calls {@link #step}; the other methods are thread-safe.
 */
public final class SnapshotCheck {

    private static final long STEP_BYTES = 4 << 20;

    /** A peer may be waiting for a suspect snapshot, so that is read faster. */
    private static final long URGENT_STEP_BYTES = 32 << 20;

    private final Disk disk;
    private final Supplier<EntryId> latest;
    private final AtomicBoolean isSuspect = new AtomicBoolean();
    private Verified verified = Verified.NOTHING;
    private EntryId damaged = EntryId.ZERO;
    private long nextPassNanos = System.nanoTime() + LogCheck.PAUSE_NANOS;
    private volatile boolean isUrgent;
    private volatile Optional<String> damage = Optional.empty();

    SnapshotCheck(Disk disk, Supplier<EntryId> latest) {
        this.disk = disk;
        this.latest = latest;
    }

    /** Asks for a pass without delay. */
    public void suspect() {
        isSuspect.set(true);
    }

    /** Returns whether the next step should not wait for its turn. */
    public boolean isUrgent() {
        return isUrgent || isSuspect.get();
    }

    /** Returns what the last pass has found. It stays until a pass finds the file whole, or there is a later snapshot. */
    public Optional<String> damage() {
        return damage;
    }

    /** Verifies the next part, if a pass is due, and returns about how many bytes it has read. Blocks. */
    public long step() {
        boolean isBetweenPasses = verified.equals(Verified.NOTHING);
        isUrgent |= isBetweenPasses && isSuspect.getAndSet(false);
        EntryId last = latest.get();
        if (!last.equals(damaged)) {
            damage = Optional.empty();
        }
        if (last.index() == 0 || (!isUrgent && System.nanoTime() - nextPassNanos < 0)) {
            isUrgent = false;
            return 0;
        }
        String name = SnapshotFormat.fileName(last);
        long maxBytes = isUrgent() ? URGENT_STEP_BYTES : STEP_BYTES;
        try (Disk.File file = disk.open(name)) {
            verified = SnapshotFormat.verify(file, name, verified, maxBytes);
        } catch (DiskFullException noDescriptor) {
            return 0;
        } catch (IOException failure) {
            // A snapshot is deleted as soon as a later one has replaced it.
            if (last.equals(latest.get())) {
                damage = Optional.of(describe(name, failure));
                damaged = last;
                isSuspect.set(false);
                endPass();
            }
            return maxBytes;
        }
        long readBytes = Math.min(maxBytes, verified.position());
        if (verified.isWhole()) {
            damage = Optional.empty();
            endPass();
        }
        return readBytes;
    }

    private void endPass() {
        verified = Verified.NOTHING;
        isUrgent = false;
        nextPassNanos = System.nanoTime() + LogCheck.PAUSE_NANOS;
    }

    private static String describe(String name, IOException failure) {
        if (failure instanceof StorageException) {
            return String.valueOf(failure.getMessage());
        }
        return name + (failure instanceof NoSuchFileException ? " is missing" : " cannot be read: " + failure);
    }
}
