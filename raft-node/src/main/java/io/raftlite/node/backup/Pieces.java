package io.raftlite.node.backup;

import java.io.InputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;

/** Large content in memory, in pieces: it needs no large array, and each piece can be released after it was read. */
final class Pieces {
    private final Deque<byte[]> pieces = new ArrayDeque<>();
    private long bytes;

    /** Adds a piece without copying it. */
    void add(byte[] piece) {
        pieces.add(piece);
        bytes += piece.length;
    }

    /** Returns the total size. */
    long bytes() {
        return bytes;
    }

    /** Returns the current pieces, which must not be modified. */
    List<byte[]> list() {
        return new ArrayList<>(pieces);
    }

    /** Returns a stream of the content, which is released while it is read. */
    InputStream drain() {
        return new InputStream() {
            private byte[] piece = new byte[0];
            private int position;

            @Override
            public int read() {
                return hasMore() ? piece[position++] & 0xff : -1;
            }

            @Override
            public int read(byte[] into, int offset, int count) {
                Objects.checkFromIndexSize(offset, count, into.length);
                if (count == 0) {
                    return 0;
                }
                if (!hasMore()) {
                    return -1;
                }
                int part = Math.min(count, piece.length - position);
                System.arraycopy(piece, position, into, offset, part);
                position += part;
                return part;
            }

            /** More than 0 until the end, because many state machines take 0 for the end. */
            @Override
            public int available() {
                return hasMore() ? piece.length - position : 0;
            }

            private boolean hasMore() {
                while (position == piece.length && !pieces.isEmpty()) {
                    piece = pieces.remove();
                    bytes -= piece.length;
                    position = 0;
                }
                return position < piece.length;
            }
        };
    }
}
