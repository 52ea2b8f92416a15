package io.raftlite.typed;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link ValueOutput} has written. One thread uses it. */
final class ValueInput {
    private static final int STREAM_BYTES = 8192;

    private final @Nullable InputStream stream;
    private final ByteBuffer buffer;
    private int position;

    /** Leaves the position of the buffer. */
    ValueInput(ByteBuffer buffer) {
        this.stream = null;
        this.buffer = buffer.order() == ByteOrder.BIG_ENDIAN ? buffer : buffer.duplicate();
        this.position = buffer.position();
    }

    ValueInput(InputStream stream) {
        this.stream = stream;
        this.buffer = ByteBuffer.allocate(STREAM_BYTES).limit(0);
    }

    int position() {
        return position;
    }

    private int buffered() {
        return buffer.limit() - position;
    }

    /** Returns whether that many bytes follow; at most those of a number. */
    boolean has(int sizeBytes) throws IOException {
        while (buffered() < sizeBytes) {
            if (stream == null) {
                return false;
            }
            buffer.position(position).compact();
            position = 0;
            int count = stream.read(buffer.array(), buffer.position(), buffer.remaining());
            buffer.position(buffer.position() + Math.max(count, 0)).flip();
            if (count <= 0) {
                return false;
            }
        }
        return true;
    }

    private void require(int sizeBytes) throws IOException {
        if (!has(sizeBytes)) {
            throw new EOFException("the bytes end too early");
        }
    }

    /** Returns the position of the next number, and moves behind it. */
    private int next(int sizeBytes) throws IOException {
        require(sizeBytes);
        position += sizeBytes;
        return position - sizeBytes;
    }

    long readLong() throws IOException {
        return buffer.getLong(next(Long.BYTES));
    }

    int readInt() throws IOException {
        return buffer.getInt(next(Integer.BYTES));
    }

    short readShort() throws IOException {
        return buffer.getShort(next(Short.BYTES));
    }

    boolean readBoolean() throws IOException {
        return readUnsignedByte() != 0;
    }

    int readUnsignedByte() throws IOException {
        return Byte.toUnsignedInt(buffer.get(next(Byte.BYTES)));
    }

    /** The array grows with the bytes that arrive, because a damaged length may be huge. */
    byte[] readBytes(int length) throws IOException {
        byte[] bytes = new byte[Math.min(length, Math.max(buffered(), STREAM_BYTES))];
        int done = 0;
        while (done < length) {
            require(1);
            if (done == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * done));
            }
            int count = Math.min(buffered(), bytes.length - done);
            buffer.get(position, bytes, done, count);
            position += count;
            done += count;
        }
        return bytes;
    }
}
