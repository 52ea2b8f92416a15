package io.raftlite.node.json;

import io.raftlite.RaftException;
import io.raftlite.common.BoundedJson;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import io.raftlite.version.Schema;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Set;

/** The JSON of one typed machine. Only requests and responses have it; the log keeps the bytes of the {@link Codec}. Thread-safe. */
public final class TypedJson {
    private final Codec<?> commands;
    private final Schema schema;
    private final Set<String> laterParts;

    public TypedJson(TypedMachine<?, ?, ?> machine) {
        this.commands = machine.commands();
        this.schema = TypedMachine.schemaOf(machine);
        this.laterParts = TypedMachine.laterPartsOf(machine);
    }

    /** Returns whether a body is meant as JSON: no text begins with the number of a format. So curl needs no header. */
    public static boolean isJson(ByteBuffer body) {
        return body.hasRemaining() && Byte.toUnsignedInt(body.get(body.position())) >= '\t';
    }

    /**
     * Returns the bytes that a Java client would send for a command or a query, so that a retry is recognised in either form.
     *
     * @throws IllegalArgumentException saying what is wrong
     */
    public ByteBuffer command(ByteBuffer json) {
        try {
            return canonical(
                    commands, new JsonEncoder(BoundedJson.reader(json), laterParts).encode(schema.commandType()));
        } catch (IOException malformed) {
            // Gson's further lines, and its advice to be lenient, are for programmers.
            String reason =
                    String.valueOf(malformed.getMessage()).lines().findFirst().orElse("");
            throw new IllegalArgumentException(
                    "this is no valid JSON in UTF-8: " + reason.replaceFirst("^Use JsonReader.* to accept ", ""));
        }
    }

    private static <T> ByteBuffer canonical(Codec<T> codec, ByteBuffer bytes) {
        return codec.encode(codec.decode(bytes));
    }

    /**
     * Returns the JSON of a result.
     *
     * @throws RaftException.OutcomeUnknown if this release of the program cannot read it
     */
    public ByteBuffer result(ByteBuffer bytes) {
        try {
            return JsonDecoder.decode(schema.resultType(), bytes.duplicate());
        } catch (IOException | IllegalArgumentException | BufferUnderflowException unreadable) {
            throw new RaftException.OutcomeUnknown(
                    "the state machine has responded, but this node cannot read the result: it has a null, or is of a later release");
        }
    }

    /** Returns whether a type has no parts. A map with such keys is a JSON object, and any other one a list of pairs. */
    static boolean isScalar(Schema type) {
        return type.kind() == Schema.Kind.BINARY || type.kind() == Schema.Kind.TEXT || type.kind() == Schema.Kind.ENUM;
    }
}
