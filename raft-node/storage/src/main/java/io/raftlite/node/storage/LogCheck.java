package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Verifies the identity and the records of a log while the node runs, a part at a time. Otherwise their damage would show only at the
 * next start, which may be that of all nodes. Runs on the thread of the log; only {@link #damage} and {@link #isDue} are thread-safe.
 *
 * <p>Damage does not halt the member. It still has its votes in memory, a restart refuses the directory, and its state may be the
 * only good copy.
 */
final class LogCheck {

    /** The time between two passes over a file. */
    static final long PAUSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Small, because writes wait meanwhile. */
    static final int STEP_BYTES = 256 << 10;

    private final Disk disk;

    /** Where the next step begins. It does not pass a damaged record, so that is reported until its segment is removed. */
    private long position;

    private volatile long nextPassNanos = System.nanoTime() + PAUSE_NANOS;
    private volatile Optional<String> damage = Optional.empty();

    LogCheck(Disk disk) {
        this.disk = disk;
    }

    Optional<String> damage() {
        return damage;
    }

    boolean isDue() {
        return System.nanoTime() - nextPassNanos >= 0;
    }

    /**
     * Verifies the next records.
     *
     * @param segments by their first positions
     * @param endPosition up to where the records are in their segments
     */
    void step(NavigableMap<Long, Segment> segments, long endPosition) {
        position = Math.max(position, segments.firstKey());
        Segment segment = segments.floorEntry(position).getValue();
        Long next = segments.higherKey(position);
        try {
            if (position == segment.header().startPosition()) {
                verifyHeaders(segment);
            }
            verifyRecords(segment, next == null ? endPosition : next);
            damage = Optional.empty();
        } catch (DiskFullException noDescriptor) {
            return;
        } catch (IOException failure) {
            damage = Optional.of(
                    failure instanceof StorageException
                            ? String.valueOf(failure.getMessage())
                            : segment.fileName() + " or the identity cannot be read: " + failure);
            return;
        }
        if (position >= endPosition) {
            position = 0;
            nextPassNanos = System.nanoTime() + PAUSE_NANOS;
        }
    }

    /** Verifies the records of one segment up to {@code endPosition} at once, and throws if one is missing or damaged. */
    void verifyAll(Segment segment, long endPosition) throws IOException {
        position = segment.header().startPosition();
        while (position < endPosition) {
            verifyRecords(segment, endPosition);
        }
    }

    private void verifyHeaders(Segment segment) throws IOException {
        SegmentHeader header = SegmentHeader.read(segment.fileName(), segment.file());
        if (DataDirectory.read(disk).incarnation() != header.logId()) {
            throw new StorageException("the file 'identity' belongs to another log than " + segment.fileName());
        }
    }

    private void verifyRecords(Segment segment, long end) throws IOException {
        if (position >= end) {
            return;
        }
        long offset = segment.offset(position);
        int firstBytes = WalFormat.sizeBytes(segment.file().read(offset, WalFormat.HEADER_BYTES), 0);
        ByteBuffer bytes = segment.file().read(offset, Math.min(end - position, Math.max(STEP_BYTES, firstBytes)));
        int at = 0;
        // A record that ends beyond these bytes is the first one of the next step.
        while (WalFormat.isRecord(bytes, at, position + at)) {
            at += WalFormat.sizeBytes(bytes, at);
        }
        if (at == 0) {
            throw new StorageException(segment.fileName() + " is damaged at offset " + offset);
        }
        position += at;
    }
}
