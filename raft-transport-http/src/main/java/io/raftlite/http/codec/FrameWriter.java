package io.raftlite.http.codec;

import io.raftlite.Message;
import io.raftlite.wire.BodyWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes messages and other frames into one growing buffer. Not thread-safe. */
public final class FrameWriter {
    private static final int FIRST_BYTES = 4 << 10;

    /** An array that grew beyond this size for a large entry is not reused. */
    private static final int KEEP_BYTES = 1 << 20;

    private final BodyWriter bodies = new BodyWriter(new BodyWriter.Target() {
        @Override
        public int reserve(int length) {
            begin(LinkFrame.MESSAGE.label(channel), length);
            size += length;
            return size - length;
        }

        @Override
        public byte[] array() {
            return bytes;
        }
    });

    private byte[] bytes = new byte[FIRST_BYTES];
    private int size;

    /** The channel of the message that is being written. */
    private long channel;

    /** Adds a message on a channel. */
    public void write(long on, Message message) {
        channel = on;
        bodies.write(message);
    }

    /** Adds another frame, with the remaining bytes of the parts of its content. */
    public void write(LinkFrame kind, long number, ByteBuffer... content) {
        int length = 0;
        for (ByteBuffer part : content) {
            length += part.remaining();
        }
        begin(kind.label(number), length);
        for (ByteBuffer part : content) {
            put(part);
        }
    }

    public int sizeBytes() {
        return size;
    }

    /** Returns the array that starts with the frames. */
    public byte[] array() {
        return bytes;
    }

    /** Drops the first {@code count} bytes, which were sent. */
    public void consumed(int count) {
        size -= count;
        if (size == 0 && bytes.length > KEEP_BYTES) {
            bytes = new byte[FIRST_BYTES];
        } else {
            System.arraycopy(bytes, count, bytes, 0, size);
        }
    }

    /** Allocates the whole frame first, so that a lack of memory leaves no part of it behind. */
    private void begin(long label, int length) {
        int end = Math.addExact(size + LinkFrame.LABEL_BYTES + LinkFrame.LENGTH_BYTES, length);
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, 2 * bytes.length));
        }
        put(label, LinkFrame.LABEL_BYTES);
        put(length, LinkFrame.LENGTH_BYTES);
    }

    private void put(long number, int width) {
        for (int shift = Byte.SIZE * (width - 1); shift >= 0; shift -= Byte.SIZE) {
            bytes[size++] = (byte) (number >>> shift);
        }
    }

    private void put(ByteBuffer part) {
        part.get(part.position(), bytes, size, part.remaining());
        size += part.remaining();
    }
}
