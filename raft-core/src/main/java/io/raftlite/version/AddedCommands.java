package io.raftlite.version;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The records that releases with a higher version have added to the sealed interface of commands, as far as this member has seen.
 *
 * @hidden
 */
public record AddedCommands(List<Command> commands) {
    public static final AddedCommands NONE = new AddedCommands(List.of());

    /** A command begins with the format of the codec, and the length of its name. */
    private static final int NAME_POSITION = 1 + Integer.BYTES;

    /**
     * A record that a member lacks if its latest version is below {@code version}.
     *
     * @hidden
     */
    public record Command(String name, int version) {}

    /** Returns the added commands of a program that follows a release with the latest version {@code latestBefore}. */
    static AddedCommands of(Program program, ProgramRecord before, int latestBefore) {
        List<String> known = names(before.schema());
        List<Command> added = new ArrayList<>(before.added().commands);
        for (String name : names(program.schema())) {
            if (!known.isEmpty() && !known.contains(name)) {
                added.add(new Command(name, Math.max(latestBefore, program.existing()) + 1));
            }
        }
        added.removeIf(command -> command.version > program.latest());
        return new AddedCommands(List.copyOf(added));
    }

    private static List<String> names(Schema machine) {
        Schema type = machine.commandType();
        return type.kind() == Schema.Kind.CHOICE ? type.partNames() : List.of();
    }

    /** Returns the record of these bytes, if it was added after a version. It leaves their position. */
    public Optional<Command> find(ByteBuffer bytes, int after) {
        for (Command command : commands) {
            if (command.version > after && hasName(bytes.slice(), command.name)) {
                return Optional.of(command);
            }
        }
        return Optional.empty();
    }

    private static boolean hasName(ByteBuffer bytes, String name) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        return bytes.remaining() >= NAME_POSITION + text.length
                && bytes.getInt(1) == text.length
                && bytes.slice(NAME_POSITION, text.length).equals(ByteBuffer.wrap(text));
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(commands.size());
        for (Command command : commands) {
            out.writeUTF(command.name);
            out.writeInt(command.version);
        }
    }

    static AddedCommands readFrom(DataInputStream in) throws IOException {
        List<Command> commands = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            commands.add(new Command(in.readUTF(), in.readInt()));
        }
        return new AddedCommands(List.copyOf(commands));
    }
}
