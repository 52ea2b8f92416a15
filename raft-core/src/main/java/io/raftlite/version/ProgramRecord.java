package io.raftlite.version;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * How the last release that has run reads a member's data.
 *
 * @param existing the version that it declares for data without a rise; 0 if it declares none
 * @param foundedWith the latest version of the release that founded this log with the empty state; 0 if none did so here
 */
public record ProgramRecord(Schema schema, int existing, int foundedWith) {
    /** The record of a machine on bytes without versions, which need not be stored. */
    public static final ProgramRecord NONE = new ProgramRecord(Schema.NONE, 0, 0);

    public void writeTo(DataOutputStream out) throws IOException {
        schema.writeTo(out);
        out.writeInt(existing);
        out.writeInt(foundedWith);
    }

    public static ProgramRecord readFrom(DataInputStream in) throws IOException {
        return new ProgramRecord(Schema.readFrom(in), in.readInt(), in.readInt());
    }
}
