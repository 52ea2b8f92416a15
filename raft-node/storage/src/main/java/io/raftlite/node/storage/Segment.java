package io.raftlite.node.storage;

/**
 * An open file of the log, with records from {@code header.startPosition()} on, in {@code sizeBytes} of reserved space.
 *
 * @param fileName is kept, because each fsync checks that the file still has it
 */
record Segment(SegmentHeader header, Disk.File file, long sizeBytes, String fileName) {
    Segment(SegmentHeader header, Disk.File file, long sizeBytes) {
        this(header, file, sizeBytes, SegmentHeader.fileName(header.number()));
    }

    /** Returns the offset in the file for a position in the log. */
    long offset(long position) {
        return SegmentHeader.BYTES + position - header.startPosition();
    }

    /** Returns whether {@code bytes} more fit after {@code position}. */
    boolean fits(long position, long bytes) {
        return offset(position) + bytes <= sizeBytes;
    }
}
