package io.raftlite.version;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The names and types of what a typed machine stores. Its bytes have only positions, so only a comparison of two schemas shows that a release
 * would read a value as another one.
 *
 * <p>A record, an enum constant or a last component that only one side has is no misreading. The codec refuses such bytes if there are any, and
 * a rollback must work if there are none.
 *
 * @param name the simple name of the type
 * @hidden
 */
public record Schema(Kind kind, String name, List<Part> parts) {
    /** The schema of a machine on bytes, which agrees with every other one. */
    public static final Schema NONE = new Schema(Kind.CHOICE, "", List.of());

    private static final String COMMAND = "the command";
    private static final String RESULT = "the result";
    private static final String STATE = "the state";
    private static final Set<String> BIG_NUMBERS = Set.of("BigInteger", "BigDecimal");

    /**
     * How a type is encoded. The names are stored.
     *
     * @hidden
     */
    public enum Kind {
        BINARY,
        TEXT,
        ENUM,
        OPTIONAL,
        LIST,
        SET,
        MAP,
        ENTRY,
        RECORD,
        /** Its parts are found by their names: the records of a sealed interface, or the three types of a machine. */
        CHOICE
    }

    /**
     * A component, an alternative, or an element, which has no name.
     *
     * @hidden
     */
    public record Part(String name, Schema type) {}

    public Schema {
        parts = List.copyOf(parts);
    }

    /** Returns the schema of a type whose parts have no names. */
    public static Schema of(Kind kind, String name, Schema... elements) {
        return new Schema(
                kind,
                name,
                List.of(elements).stream().map(type -> new Part("", type)).toList());
    }

    /** Returns the schema of a typed machine. */
    public static Schema ofMachine(Schema command, Schema result, Schema state) {
        return new Schema(
                Kind.CHOICE, "", List.of(new Part(COMMAND, command), new Part(RESULT, result), new Part(STATE, state)));
    }

    /** Returns the type of a machine's commands; {@link #NONE} for a machine on bytes. */
    public Schema commandType() {
        return typeOf(COMMAND);
    }

    /** Returns the type of a machine's results. */
    public Schema resultType() {
        return typeOf(RESULT);
    }

    Schema stateType() {
        return typeOf(STATE);
    }

    /** Returns a sentence for each place where this schema would misread what was written with the other one. */
    public List<String> misreadings(Schema written) {
        List<String> found = new ArrayList<>();
        compare(written, name, found);
        return found.stream().distinct().toList();
    }

    private void compare(Schema written, String place, List<String> found) {
        if (!reads(written)) {
            found.add(place + " was written as " + written.describe() + ", and would be read as " + describe());
            return;
        }
        for (int i = 0; i < written.parts.size(); i++) {
            Part old = written.parts.get(i);
            int now = partNames().indexOf(old.name);
            if (kind == Kind.CHOICE) {
                if (now >= 0) {
                    parts.get(now).type.compare(old.type, old.name, found);
                }
            } else if (kind == Kind.RECORD && now >= 0 && now != i) {
                found.add(name + "." + old.name + " was written as component " + (i + 1) + ", and is now component "
                        + (now + 1));
            } else if (i < parts.size()) {
                Part part = parts.get(i);
                part.type.compare(old.type, kind == Kind.RECORD ? name + "." + part.name : place, found);
            }
        }
    }

    private boolean reads(Schema written) {
        if (isText() && written.isText()) {
            return name.equals(written.name)
                    || name.equals("String")
                    || written.name.equals("String")
                    || (kind == Kind.ENUM && written.kind == Kind.ENUM)
                    || (BIG_NUMBERS.contains(name) && BIG_NUMBERS.contains(written.name));
        }
        // A set would drop the duplicates of a list.
        return (kind == written.kind && (kind != Kind.BINARY || name.equals(written.name)))
                || (kind == Kind.LIST && written.kind == Kind.SET);
    }

    /**
     * Returns whether a value of the other schema keeps its canonical bytes in this one. A set that becomes a list is no longer sorted, and
     * two types of text may differ in their empty value. New last components have no bytes while they are empty.
     */
    boolean keepsBytesOf(Schema written) {
        if (kind != written.kind || ((kind == Kind.TEXT || kind == Kind.BINARY) && !name.equals(written.name))) {
            return false;
        }
        for (int i = 0; i < written.parts.size(); i++) {
            Part old = written.parts.get(i);
            int now = kind == Kind.CHOICE ? partNames().indexOf(old.name) : i;
            if (now >= 0 && now < parts.size() && !parts.get(now).type.keepsBytesOf(old.type)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the type of the elements of a collection, or of the content of an {@code Optional}. */
    public Schema element() {
        return parts.getFirst().type;
    }

    /** Returns a record of a sealed interface, or throws an {@link IllegalArgumentException}. */
    public Schema alternative(String record) {
        if (!partNames().contains(record)) {
            throw new IllegalArgumentException("there is no " + name + " '" + record + "'");
        }
        return typeOf(record);
    }

    /** Returns whether this is a number that is stored as text. */
    public boolean isBigNumber() {
        return kind == Kind.TEXT && BIG_NUMBERS.contains(name);
    }

    /** Returns the names of the components or alternatives. */
    public List<String> partNames() {
        return parts.stream().map(Part::name).toList();
    }

    /** Returns the type of a part; {@link #NONE} if there is no such part. */
    private Schema typeOf(String part) {
        int position = partNames().indexOf(part);
        return position < 0 ? NONE : parts.get(position).type;
    }

    private boolean isText() {
        return kind == Kind.TEXT || kind == Kind.ENUM;
    }

    private String describe() {
        return kind == Kind.CHOICE ? "the sealed interface " + name : name;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeUTF(kind.name());
        out.writeUTF(name);
        out.writeInt(parts.size());
        for (Part part : parts) {
            out.writeUTF(part.name);
            part.type.writeTo(out);
        }
    }

    static Schema readFrom(DataInputStream in) throws IOException {
        Kind kind = Kind.valueOf(in.readUTF());
        String name = in.readUTF();
        List<Part> parts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            parts.add(new Part(in.readUTF(), readFrom(in)));
        }
        return new Schema(kind, name, parts);
    }
}
