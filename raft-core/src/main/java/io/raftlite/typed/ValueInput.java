package io.raftlite.typed;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads what a {@link ValueOutput} has written. One thread uses it. */
final class ValueInput {
    private static final int STREAM_BYTES = 8192;

    private final @Nullable InputStream stream;
    private final ByteBuffer buffer;

    /** Advances the position of the buffer, which must be big-endian. */
    ValueInput(ByteBuffer buffer) {
        this.stream = null;
        this.buffer = buffer;
    }

    ValueInput(InputStream stream) {
        this.stream = stream;
        this.buffer = ByteBuffer.allocate(STREAM_BYTES).limit(0);
    }

    /** Returns whether that many bytes follow; at most those of a number. */
    boolean has(int sizeBytes) throws IOException {
        while (buffer.remaining() < sizeBytes) {
            if (stream == null) {
                return false;
            }
            buffer.compact();
            int count = stream.read(buffer.array(), buffer.position(), buffer.remaining());
            buffer.position(buffer.position() + Math.max(count, 0)).flip();
            if (count <= 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the buffer, from which the caller reads a number of this size. */
    ByteBuffer next(int sizeBytes) throws IOException {
        if (!has(sizeBytes)) {
            throw new EOFException("the bytes end too early");
        }
        return buffer;
    }

    boolean readBoolean() throws IOException {
        return readUnsignedByte() != 0;
    }

    int readUnsignedByte() throws IOException {
        return Byte.toUnsignedInt(next(Byte.BYTES).get());
    }

    /** The array grows with the bytes that arrive, because a damaged length may be huge. */
    byte[] readBytes(int length) throws IOException {
        byte[] bytes = new byte[Math.min(length, Math.max(buffer.remaining(), STREAM_BYTES))];
        int done = 0;
        while (done < length) {
            int available = next(1).remaining();
            if (done == bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.min(length, 2L * done));
            }
            int count = Math.min(available, bytes.length - done);
            buffer.get(bytes, done, count);
            done += count;
        }
        return bytes;
    }
}
