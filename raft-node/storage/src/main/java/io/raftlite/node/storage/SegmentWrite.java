package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Optional;

/**
 * An entry of the {@link SharedLog}: whole records of a group's log, and the segment and offset where they belong.
 *
 * <pre>
 *   u16  length of the group's name, then the name in UTF-8
 *   u64  id of the group's log
 *   u64  number of the segment
 *   u64  offset in the segment
 *        the bytes
 * </pre>
 */
record SegmentWrite(SegmentId segmentId, long offset, ByteBuffer bytes) {
    /** A segment of a group's log. A group that is deleted and started again has a log with another id. */
    record SegmentId(String group, long logId, long number) {
        String fileName() {
            return SegmentHeader.fileName(number);
        }

        // Each write looks up its segment, and the generated methods are slow until they are compiled.
        @Override
        public boolean equals(Object other) {
            return other instanceof SegmentId segmentId
                    && logId == segmentId.logId
                    && number == segmentId.number
                    && group.equals(segmentId.group);
        }

        @Override
        public int hashCode() {
            return Long.hashCode(logId + number);
        }
    }

    ByteBuffer encode() {
        byte[] group = segmentId.group.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(Short.BYTES + group.length + 3 * Long.BYTES + bytes.remaining())
                .putShort((short) group.length)
                .put(group)
                .putLong(segmentId.logId)
                .putLong(segmentId.number)
                .putLong(offset)
                .put(bytes.duplicate())
                .flip();
    }

    static SegmentWrite decode(ByteBuffer in) {
        byte[] group = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(group);
        SegmentId segmentId = new SegmentId(new String(group, StandardCharsets.UTF_8), in.getLong(), in.getLong());
        return new SegmentWrite(segmentId, in.getLong(), in.slice());
    }

    private long end() {
        return offset + bytes.remaining();
    }

    /** Copies the overlap of this write into {@code part}, which is the content of its file from {@code partOffset} on. */
    void copyInto(long partOffset, ByteBuffer part) {
        long from = Math.max(offset, partOffset);
        long to = Math.min(end(), partOffset + part.limit());
        if (from < to) {
            part.put((int) (from - partOffset), bytes, bytes.position() + (int) (from - offset), (int) (to - from));
        }
    }

    /**
     * Makes the pending writes of one segment durable in its file. It repeats them even if the file may have them: after a
     * failed fsync, the system may have bytes that never reach the disk.
     *
     * @return false if their directory is gone, or now belongs to another log
     */
    static boolean checkpoint(Disk disk, SegmentId segmentId, List<SegmentWrite> writes) throws IOException {
        try (Disk.File file = disk.open(segmentId.fileName())) {
            if (SegmentHeader.read(segmentId.fileName(), file).logId() != segmentId.logId) {
                return false;
            }
            writeAll(file, writes);
            file.fsync();
            return true;
        } catch (NoSuchFileException missing) {
            return isReplacedBySnapshot(disk, segmentId);
        }
    }

    /** Returns whether the log continues in later segments, so that this one was removed by compaction. */
    private static boolean isReplacedBySnapshot(Disk disk, SegmentId segmentId) throws IOException {
        Optional<String> last;
        try {
            last = disk.list().stream().filter(SegmentHeader::isFileName).max(String::compareTo);
            // Else a crash could bring the file back without these writes.
            disk.fsyncDirectory();
        } catch (NoSuchFileException gone) {
            return false;
        }
        if (last.isEmpty() || last.get().compareTo(segmentId.fileName()) <= 0) {
            return false;
        }
        // If the log has just removed this segment too, the writes stay pending until the next attempt.
        try (Disk.File later = disk.open(last.get())) {
            return SegmentHeader.read(last.get(), later).logId() == segmentId.logId;
        }
    }

    /** Applies writes to their file; adjacent ones take one system call. */
    static void writeAll(Disk.File file, List<SegmentWrite> writes) throws IOException {
        int next = 0;
        while (next < writes.size()) {
            int first = next++;
            while (next < writes.size()
                    && writes.get(next).offset == writes.get(next - 1).end()) {
                next++;
            }
            long start = writes.get(first).offset;
            ByteBuffer run = ByteBuffer.allocate((int) (writes.get(next - 1).end() - start));
            writes.subList(first, next).forEach(write -> write.copyInto(start, run));
            file.write(start, run);
        }
    }
}
