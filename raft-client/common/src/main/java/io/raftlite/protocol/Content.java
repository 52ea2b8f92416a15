package io.raftlite.protocol;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * The bytes of a value in the store. They are text if they are valid UTF-8, and else binary, however they were written.
 *
 * <p>JSON has a text in the field {@code value}, and binary content in the field {@code base64}.
 */
public final class Content {
    public static final String TEXT_FIELD = "value";
    public static final String BASE64_FIELD = "base64";
    public static final Content EMPTY = of("");

    /** The text, or one character for each byte. Most values are text, and are not converted on their way. */
    private final String characters;

    private final boolean isBinary;

    private Content(String characters, boolean isBinary) {
        this.characters = characters;
        this.isBinary = isBinary;
    }

    public static Content of(String text) {
        return new Content(text, false);
    }

    public static Content of(byte[] bytes) {
        return of(bytes, 0, bytes.length);
    }

    public static Content of(byte[] bytes, int offset, int length) {
        if (beginsAsBinary(bytes, offset, length)) {
            return binary(bytes, offset, length);
        }
        // Decoding replaces invalid bytes, so only a text with the replacement character needs a second check.
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0) {
            byte[] again = text.getBytes(StandardCharsets.UTF_8);
            if (!Arrays.equals(again, 0, again.length, bytes, offset, offset + length)) {
                return binary(bytes, offset, length);
            }
        }
        return of(text);
    }

    /** Recognizes most binary values by their first bytes, because decoding invalid UTF-8 is slow. False decides nothing. */
    private static boolean beginsAsBinary(byte[] bytes, int offset, int length) {
        boolean followsAscii = true;
        for (int i = offset; i < offset + Math.min(length, 32); i++) {
            int next = Byte.toUnsignedInt(bytes[i]);
            // UTF-8 has no byte above F4, and no character begins with 80 to C1.
            if (next > 0xF4 || (followsAscii && next >= 0x80 && next <= 0xC1)) {
                return true;
            }
            followsAscii = next < 0x80;
        }
        return false;
    }

    private static Content binary(byte[] bytes, int offset, int length) {
        return new Content(new String(bytes, offset, length, StandardCharsets.ISO_8859_1), true);
    }

    /** Decodes base64, or throws {@link IllegalArgumentException}. */
    public static Content ofBase64(String base64) {
        return of(Base64.getDecoder().decode(base64));
    }

    public boolean isBinary() {
        return isBinary;
    }

    /** Returns the text; throws {@link IllegalStateException} if the content is binary. */
    public String text() {
        if (isBinary) {
            throw new IllegalStateException("broken invariant: a binary value is not read as text");
        }
        return characters;
    }

    public byte[] bytes() {
        return characters.getBytes(isBinary ? StandardCharsets.ISO_8859_1 : StandardCharsets.UTF_8);
    }

    public String base64() {
        return Base64.getEncoder().encodeToString(bytes());
    }

    /** Returns the number of characters of a text, or else of bytes. */
    public int length() {
        return characters.length();
    }

    /** Returns the name of the field that has {@link #toString}. */
    public String field() {
        return isBinary ? BASE64_FIELD : TEXT_FIELD;
    }

    /** Writes the field into an open object. */
    public void writeField(JsonWriter json) throws IOException {
        json.name(field()).value(toString());
    }

    /** Returns the text, or base64. */
    @Override
    public String toString() {
        return isBinary ? base64() : characters;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Content that && isBinary == that.isBinary && characters.equals(that.characters);
    }

    @Override
    public int hashCode() {
        return characters.hashCode();
    }
}
