package io.raftlite.protocol;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes and reads the fields of the store's binary commands and results. A text is its length in 32 bits, then UTF-8. */
public final class BinaryFields {
    /** Begins each binary command of the store, before the byte for its kind. No text begins with these bytes. */
    public static final int MAGIC = 0xFF4C4F41;

    /** Writes the fields of one command or result. */
    @FunctionalInterface
    public interface Fields {
        void writeTo(DataOutputStream out) throws IOException;
    }

    /** Unlike a {@code ByteArrayOutputStream}, it takes no lock for each field. */
    private static final class Output extends OutputStream {
        private ByteBuffer buffer = ByteBuffer.allocate(64);

        @Override
        public void write(int value) {
            buffer = CommandFrames.withCapacity(buffer, 1).put((byte) value);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            buffer = CommandFrames.withCapacity(buffer, length).put(bytes, offset, length);
        }
    }

    private BinaryFields() {}

    public static ByteBuffer of(byte kind, Fields content) {
        return of(out -> {
            out.writeInt(MAGIC);
            out.writeByte(kind);
            content.writeTo(out);
        });
    }

    public static ByteBuffer of(Fields content) {
        Output bytes = new Output();
        try {
            content.writeTo(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException("memory takes every write", impossible);
        }
        return ByteBuffer.wrap(Arrays.copyOf(bytes.buffer.array(), bytes.buffer.position()));
    }

    public static void writeText(String text, DataOutputStream out) throws IOException {
        writeContent(Content.of(text), out);
    }

    public static void writeContent(Content value, DataOutputStream out) throws IOException {
        byte[] bytes = value.bytes();
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Reads a text, or throws {@link IllegalArgumentException} if the bytes are not UTF-8. */
    public static String readText(ByteBuffer in) {
        Content text = readContent(in);
        if (text.isBinary()) {
            throw new IllegalArgumentException("a key or value is not text in UTF-8");
        }
        return text.text();
    }

    public static Content readContent(ByteBuffer in) {
        byte[] bytes = new byte[readLength(in)];
        in.get(bytes);
        return Content.of(bytes);
    }

    private static int readLength(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }

    /** Throws {@link IllegalArgumentException} if bytes remain. */
    public static void requireEnd(ByteBuffer in) {
        if (in.hasRemaining()) {
            throw new IllegalArgumentException("there are more bytes after the end of the command");
        }
    }
}
