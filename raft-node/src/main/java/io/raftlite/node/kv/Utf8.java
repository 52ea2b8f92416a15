package io.raftlite.node.kv;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes UTF-8 strictly, with a fast path for valid text. */
public final class Utf8 {
    private static final char REPLACEMENT = '\uFFFD';

    /** Up to this size, bytes are copied to a reused array of the thread. */
    private static final int SCRATCH_BYTES = 4_096;

    private static final ThreadLocal<byte[]> SCRATCH = ThreadLocal.withInitial(() -> new byte[SCRATCH_BYTES]);

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long HIGH_BITS = 0x8080808080808080L;

    private Utf8() {}

    /** Returns whether the bytes from {@code start} to {@code end} are ASCII. */
    static boolean isAscii(byte[] bytes, int start, int end) {
        long bits = 0;
        int position = start;
        for (; position <= end - Long.BYTES; position += Long.BYTES) {
            bits |= (long) LONG.get(bytes, position);
        }
        for (; position < end; position++) {
            bits |= bytes[position];
        }
        return (bits & HIGH_BITS) == 0;
    }

    /**
     * Returns the text of the remaining bytes, without changing the position.
     *
     * @throws CharacterCodingException if they are not valid UTF-8
     */
    public static String decode(ByteBuffer bytes) throws CharacterCodingException {
        return decode(bytes, bytes.position(), bytes.limit());
    }

    /**
     * Returns the text of the bytes from {@code start} to {@code end}, without changing the position.
     *
     * @throws CharacterCodingException if they are not valid UTF-8
     */
    static String decode(ByteBuffer bytes, int start, int end) throws CharacterCodingException {
        int length = end - start;
        byte[] copy = length <= SCRATCH_BYTES ? SCRATCH.get() : new byte[length];
        bytes.get(start, copy, 0, length);
        // This is the platform's fastest way, but it replaces invalid bytes: a text with the replacement character is
        // checked again.
        String text = new String(copy, 0, length, StandardCharsets.UTF_8);
        if (text.indexOf(REPLACEMENT) < 0) {
            return text;
        }
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(copy, 0, length))
                .toString();
    }
}
