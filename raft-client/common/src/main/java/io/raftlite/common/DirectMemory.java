package io.raftlite.common;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Reads and writes large buffers in parts, so that a process needs little direct memory.
 *
 * <p>For a file or a socket, Java copies a heap buffer through a direct one of the same size, and the thread keeps that until it
 * ends. Container images may limit all direct buffers together to 10 MB.
 */
public final class DirectMemory {
    /** The largest part for a thread of the node. */
    public static final int PART_BYTES = 64 << 10;

    /** The largest part for a thread of the program, which may have hundreds. TLS writes records of this size anyway. */
    static final int CALLER_PART_BYTES = 16 << 10;

    /** One read or write of a channel. */
    public interface Transfer {
        /** Returns the number of bytes, or -1 at the end of the input. */
        int run(ByteBuffer part) throws IOException;
    }

    private DirectMemory() {}

    /** Runs a transfer for the next part of a buffer, whose position advances, and returns the transfer's result. */
    public static int transferPart(ByteBuffer buffer, Transfer transfer) throws IOException {
        if (buffer.isDirect() || buffer.remaining() <= PART_BYTES) {
            return transfer.run(buffer);
        }
        ByteBuffer part = buffer.slice(buffer.position(), PART_BYTES);
        int count = transfer.run(part);
        buffer.position(buffer.position() + part.position());
        return count;
    }

    /** Writes all bytes, on a thread that may be one of the program's. */
    public static void write(OutputStream out, byte[] bytes, int from, int count) throws IOException {
        for (int left = count; left > 0; left -= CALLER_PART_BYTES) {
            out.write(bytes, from + count - left, Math.min(left, CALLER_PART_BYTES));
        }
    }

    /** Buffers a stream. Unlike a plain {@link BufferedOutputStream}, the result passes no large array on as a whole. */
    public static OutputStream buffered(OutputStream out) {
        return new BufferedOutputStream(out, PART_BYTES) {
            @Override
            public synchronized void write(byte[] bytes, int from, int count) throws IOException {
                int left = count;
                for (; left > PART_BYTES; left -= PART_BYTES) {
                    super.write(bytes, from + count - left, PART_BYTES);
                }
                super.write(bytes, from + count - left, left);
            }
        };
    }

    /** Buffers a stream. Unlike a plain {@link BufferedInputStream}, the result passes no large array on as a whole. */
    public static InputStream buffered(InputStream in) {
        InputStream parts = new FilterInputStream(in) {
            @Override
            public int read(byte[] bytes, int from, int count) throws IOException {
                return super.read(bytes, from, Math.min(count, PART_BYTES));
            }
        };
        return new BufferedInputStream(parts, PART_BYTES);
    }
}
