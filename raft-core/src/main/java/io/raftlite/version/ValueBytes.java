package io.raftlite.version;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Reads the parts of a typed value by their {@link Schema}. Bytes of another type end too early, or cause an {@link IllegalArgumentException}.
 *
 * @hidden
 */
public final class ValueBytes {
    /** The first byte of whatever a codec writes. */
    public static final byte FORMAT = 1;

    private ValueBytes() {}

    /** Reads a {@link Schema.Kind#BINARY} value, and returns it boxed; for a {@code byte[]}, a buffer. */
    public static Object binary(Schema type, ByteBuffer in) {
        return switch (type.name()) {
            case "Long" -> in.getLong();
            case "Integer" -> in.getInt();
            case "Short" -> in.getShort();
            case "Byte" -> in.get();
            case "Character" -> in.getChar();
            case "Double" -> in.getDouble();
            case "Float" -> in.getFloat();
            case "Boolean" -> in.get() != 0;
            default -> bytes(in);
        };
    }

    /** Reads a length, and returns so many bytes without a copy. */
    public static ByteBuffer bytes(ByteBuffer in) {
        int length = in.getInt();
        ByteBuffer bytes = in.slice().limit(length);
        in.position(in.position() + length);
        return bytes;
    }

    /** Returns the bytes of the value that a component has if it is left out; empty if its type has no such value. */
    public static Optional<ByteBuffer> ofOmitted(Schema type) {
        int zeros = switch (type.kind()) {
            case OPTIONAL -> 1;
            case LIST, SET, MAP -> 4;
            case ENUM, ENTRY, RECORD, CHOICE -> 0;
            case BINARY, TEXT ->
                switch (type.name()) {
                    case "Byte", "Boolean" -> 1;
                    case "Short", "Character" -> 2;
                    case "Integer", "Float", "String", "byte[]" -> 4;
                    case "Long", "Double" -> 8;
                    default -> 0;
                };
        };
        return type.isBigNumber()
                ? Optional.of(ByteBuffer.wrap(new byte[] {0, 0, 0, 1, '0'}))
                : Optional.of(ByteBuffer.allocate(zeros)).filter(_ -> zeros > 0);
    }
}
