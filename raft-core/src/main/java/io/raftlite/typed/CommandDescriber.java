package io.raftlite.typed;

import io.raftlite.version.Schema;
import io.raftlite.version.ValueFormatter;
import java.io.IOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;

/** Describes typed commands for the log. It decodes only the values with their own {@code toString()}, which may hide a secret. Thread-safe. */
final class CommandDescriber {
    private final Schema schema;

    /** Compares by identity, because an adapted password and any other string have equal schemas. */
    private final IdentityHashMap<Schema, ValueFormat> withOwnText = new IdentityHashMap<>();

    CommandDescriber(Type type, List<Adapter<?, ?>> adapters) {
        FormatResolver formats = new FormatResolver(EncodingPurpose.MESSAGE, adapters);
        this.schema = formats.of(type).schema();
        for (FormatResolver.ProgramType part : formats.programTypes()) {
            // The generated text of an adapted record counts too: its stored form may expose what a component hides.
            boolean hasOwnText = part.format() instanceof RecordFormat
                    ? !ToStringMethods.isGenerated(part.type())
                    : !ToStringMethods.isInheritedFromObject(part.type());
            if (hasOwnText) {
                withOwnText.put(part.format().schema(), part.format());
            }
        }
    }

    /** Returns only the size of unreadable bytes, because they may be a command of a later release with a secret. */
    String describe(ByteBuffer command) {
        return ValueFormatter.format(schema, command, ValueFormatter.MAX_LOGGED_CHARS, this::readOwnText)
                .orElseGet(() -> "(" + command.remaining() + " bytes)");
    }

    private Optional<String> readOwnText(Schema type, ByteBuffer in) {
        ValueFormat format = withOwnText.get(type);
        if (format == null) {
            return Optional.empty();
        }
        try {
            ValueInput input = new ValueInput(in);
            Object value = format.read(input);
            in.position(input.position());
            return Optional.of(value.toString());
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(unreadable);
        }
    }
}
