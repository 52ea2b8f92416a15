package io.raftlite.version;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * Turns the bytes of a typed value into text by its {@link Schema}, as in {@code Put[item="nail", count=5]}. Apart from the
 * {@link OwnTexts}, it needs no class of the program, and the limit of the text also limits the work.
 * @hidden
 */
public final class ValueFormatter {
    /** The longest description of a command in a line of the log output. */
    public static final int MAX_LOGGED_CHARS = 200;

    /**
     * Describes the values of the types that have a text of their own.
     *
     * @hidden
     */
    public interface OwnTexts {
        /** Reads one value, and returns its text; reads nothing and returns empty if the type has no text of its own. */
        Optional<String> read(Schema type, ByteBuffer in);
    }

    private final OwnTexts ownTexts;
    private final ByteBuffer in;
    private final int maxChars;
    private final StringBuilder text = new StringBuilder();

    private ValueFormatter(ByteBuffer in, int maxChars, OwnTexts ownTexts) {
        this.ownTexts = ownTexts;
        this.in = in;
        this.maxChars = maxChars;
    }

    /** Returns the text, which ends with "…" if it is cut; empty if the bytes are no value of the type. It leaves their position. */
    public static Optional<String> format(Schema type, ByteBuffer bytes, int maxChars) {
        return format(type, bytes, maxChars, (part, in) -> Optional.empty());
    }

    /** Like {@link #format(Schema, ByteBuffer, int)}, but a value with a text of its own shows only that text, at any depth. */
    public static Optional<String> format(Schema type, ByteBuffer bytes, int maxChars, OwnTexts ownTexts) {
        try {
            return new ValueFormatter(bytes.slice(), maxChars, ownTexts).format(type);
        } catch (BufferUnderflowException | IllegalArgumentException otherType) {
            return Optional.empty();
        }
    }

    private Optional<String> format(Schema type) {
        if (in.get() != ValueBytes.FORMAT) {
            return Optional.empty();
        }
        value(type);
        if (isFull()) {
            int end = Character.isHighSurrogate(text.charAt(maxChars - 1)) ? maxChars - 1 : maxChars;
            return Optional.of(text.substring(0, end) + "…");
        }
        return in.hasRemaining() ? Optional.empty() : Optional.of(text.toString());
    }

    private boolean isFull() {
        return text.length() > maxChars;
    }

    private void value(Schema type) {
        if (isFull()) {
            return;
        }
        Optional<String> own = ownTexts.read(type, in);
        if (own.isPresent()) {
            text.append(own.get());
            return;
        }
        List<Schema.Part> parts = type.parts();
        switch (type.kind()) {
            case BINARY -> {
                Object value = ValueBytes.binary(type, in);
                text.append(value instanceof ByteBuffer bytes ? "(" + bytes.remaining() + " bytes)" : value);
            }
            case TEXT, ENUM -> text.append(type.name().equals("String") ? '"' + string() + '"' : string());
            case OPTIONAL -> {
                if (in.get() == 0) {
                    text.append("empty");
                } else {
                    value(type.element());
                }
            }
            case LIST, SET -> elements('[', type.element(), ']');
            case MAP -> elements('{', type.element(), '}');
            case ENTRY -> {
                value(parts.get(0).type());
                text.append('=');
                value(parts.get(1).type());
            }
            case RECORD -> components(type);
            case CHOICE -> value(type.alternative(string()));
        }
    }

    private String string() {
        ByteBuffer bytes = ValueBytes.bytes(in);
        // A character has at most four bytes, so a text that is cut here is cut again at the limit.
        return StandardCharsets.UTF_8
                .decode(bytes.limit((int) Math.min(bytes.limit(), 4L * maxChars + 4)))
                .toString();
    }

    private void elements(char open, Schema element, char close) {
        int count = in.getInt();
        text.append(open);
        for (int i = 0; i < count && !isFull(); i++) {
            text.append(i == 0 ? "" : ", ");
            value(element);
        }
        text.append(close);
    }

    private void components(Schema type) {
        int written = Byte.toUnsignedInt(in.get());
        text.append(type.name()).append('[');
        for (int i = 0; i < type.parts().size(); i++) {
            Schema.Part component = type.parts().get(i);
            text.append(i == 0 ? "" : ", ").append(component.name()).append('=');
            if (i < written) {
                value(component.type());
            } else {
                text.append(omitted(component.type()));
            }
        }
        text.append(']');
    }

    /** The codec leaves out the last components of a record if they are empty. */
    private static String omitted(Schema type) {
        return switch (type.kind()) {
            case LIST, SET -> "[]";
            case MAP -> "{}";
            case BINARY, TEXT ->
                switch (type.name()) {
                    case "String" -> "\"\"";
                    case "Boolean" -> "false";
                    case "byte[]" -> "(0 bytes)";
                    default -> "0";
                };
            default -> "empty";
        };
    }
}
