package io.raftlite.node.storage;

import java.nio.ByteBuffer;

/**
 * The bytes after the last intact record of the log's last segment: nothing, the remains of a crash, or old content of
 * a reused file.
 *
 * @param clearFrom the offset from which it must be overwritten with zeroes, up to {@code end}. An end mark stays, so
 *     that another crash meanwhile does not make an intact log look damaged
 * @param end the offset after the last byte that is not zero
 * @param tornBytes the size of the remains of a crash; 0 if the log just ends here
 * @param provesDamage whether these bytes prove that more of the log was durable
 */
record LogTail(int clearFrom, int end, int tornBytes, boolean provesDamage) {
    private static final ByteBuffer ZEROES = ByteBuffer.allocate(4096).asReadOnlyBuffer();

    /** Checks the bytes after the record that ends at {@code offset}, which is {@code position} in the whole log. */
    static LogTail of(ByteBuffer segment, int offset, long position, SegmentHeader header) {
        int end = end(segment, offset);
        int written = offset;
        boolean provesDamage = false;
        // A record contains its position, which is not 0 here. So no record begins among the trailing zeroes.
        for (int at = offset + WalFormat.ALIGNMENT; at < end; at += WalFormat.ALIGNMENT) {
            if (WalFormat.isWritten(segment, at, position + at - offset)) {
                written = at + WalFormat.sizeBytes(segment, at);
                provesDamage |= WalFormat.durable(segment, at) > position;
            }
        }
        boolean fits = segment.limit() - offset >= WalFormat.HEADER_BYTES;
        boolean isMarked = written == offset && WalFormat.isEnd(segment, offset, position);
        boolean isTorn = end > offset && fits && !isMarked;
        return new LogTail(
                isMarked ? offset + WalFormat.HEADER_BYTES : offset,
                end,
                isTorn ? staleContentOffset(segment, written, end, header.startPosition()) - offset : 0,
                provesDamage);
    }

    /**
     * Returns the offset after the last byte that is not zero. It compares whole blocks, because most of a new segment
     * is empty, and the code is not compiled yet when a node starts.
     */
    private static int end(ByteBuffer segment, int offset) {
        int end = segment.limit();
        while (end > offset) {
            int size = Math.min(ZEROES.capacity(), end - offset);
            if (segment.slice(end - size, size).mismatch(ZEROES.slice(0, size)) >= 0) {
                break;
            }
            end -= size;
        }
        while (end > offset && segment.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** Returns where old content of a reused file seems to begin, judging by a header; else {@code end}. */
    private static int staleContentOffset(ByteBuffer segment, int from, int end, long startPosition) {
        for (int at = from; at < end; at += WalFormat.ALIGNMENT) {
            if (WalFormat.hasPositionBefore(segment, at, startPosition)) {
                return at;
            }
        }
        return end;
    }
}
