package io.raftlite.node.memory;

import io.raftlite.replica.SessionMemory.Result;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the stored results of one group: on the heap while the node's budget for them lasts, and else in its {@link ResultFile}. If
 * that takes nothing, a large result is dropped, and any other exceeds the budget. Thread-safe.
 */
final class GroupResults {
    private final AtomicLong freeHeapBytes;
    private final ResultFile file;

    /** The results that take memory or space in the file. */
    private final Set<Kept> all = new LinkedHashSet<>();
    /** The results that were freed while a snapshot may still read them. */
    private final List<Kept> deferred = new ArrayList<>();

    private long lastNumber;
    private int holds;
    /** The number of the last result that a hold covers. Later ones are freed at once, so a slow snapshot keeps no more than it needs. */
    private long heldNumber;

    private boolean isClosed;

    GroupResults(AtomicLong freeHeapBytes, ResultFile file) {
        this.freeHeapBytes = freeHeapBytes;
        this.file = file;
    }

    synchronized Optional<Result> keep(ByteBuffer result, boolean mayDrop) {
        int length = result.remaining();
        ResultFile.Extent extent = isClosed || freeHeapBytes.get() >= length
                ? null
                : file.write(result).orElse(null);
        if (extent == null && mayDrop && freeHeapBytes.get() < length) {
            return Optional.empty();
        }
        byte[] bytes = null;
        if (extent == null) {
            bytes = new byte[length];
            result.get(result.position(), bytes);
        }
        Kept kept = new Kept(++lastNumber, bytes, extent);
        // The state machine of a group that has halted may still finish its batch.
        if (!isClosed) {
            all.add(kept);
            freeHeapBytes.addAndGet(extent == null ? -length : 0);
        }
        return Optional.of(kept);
    }

    synchronized Runnable hold() {
        holds++;
        heldNumber = lastNumber;
        return this::endHold;
    }

    private synchronized void endHold() {
        if (--holds == 0) {
            deferred.forEach(this::release);
            deferred.clear();
        }
    }

    private synchronized void free(Kept kept) {
        if (holds > 0 && kept.number <= heldNumber) {
            deferred.add(kept);
        } else {
            release(kept);
        }
    }

    private void release(Kept kept) {
        if (!all.remove(kept)) {
            return;
        }
        if (kept.bytes != null) {
            freeHeapBytes.addAndGet(kept.bytes.length);
        } else if (kept.extent != null) {
            file.free(kept.extent);
        }
    }

    private synchronized byte[] readFile(Kept kept) throws IOException {
        if (kept.extent == null || !all.contains(kept)) {
            // Another group may have written to that place since.
            throw new IOException("a stored result was freed, because its group has stopped");
        }
        return file.read(kept.extent);
    }

    synchronized void close() {
        isClosed = true;
        List.copyOf(all).forEach(this::release);
    }

    /** A result on the heap or in the file. */
    private final class Kept implements Result {
        private final long number;
        private final byte @Nullable [] bytes;
        private final ResultFile.@Nullable Extent extent;

        private Kept(long number, byte @Nullable [] bytes, ResultFile.@Nullable Extent extent) {
            this.number = number;
            this.bytes = bytes;
            this.extent = extent;
        }

        @Override
        public byte[] read() throws IOException {
            return bytes == null ? readFile(this) : bytes;
        }

        @Override
        public void free() {
            GroupResults.this.free(this);
        }
    }
}
