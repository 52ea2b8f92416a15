package io.raftlite.node.backup;

import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Appends texts to one another; its snapshot is that text, and so is every result. It cannot read a state with a {@code ?},
 * which it notices only after half of the new state has replaced the old one.
 */
public final class Notes implements StateMachine {
    private byte[] text = new byte[0];

    /** Returns a machine that can restore backups; its short-lived copies are in the temporary directory. */
    static RestorableMachine restorable(StateMachine notes) {
        return new RestorableMachine("A", notes, Path.of(System.getProperty("java.io.tmpdir")), false);
    }

    public static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    public static String text(ByteBuffer bytes) {
        return StandardCharsets.ISO_8859_1.decode(bytes.duplicate()).toString();
    }

    @Override
    public void validate(ByteBuffer command) {
        if (text(command).contains("?")) {
            throw new IllegalArgumentException("it could not be read again");
        }
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        ByteBuffer longer =
                ByteBuffer.allocate(text.length + command.remaining()).put(text).put(command);
        text = longer.array();
        return ByteBuffer.wrap(text);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return ByteBuffer.wrap(text);
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = text;
        return out -> {
            out.write(now, 0, now.length / 2);
            for (int i = now.length / 2; i < now.length; i++) {
                out.write(now[i]);
            }
            out.close();
        };
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        text = new byte[0];
        byte[] read = snapshot.readAllBytes();
        for (int i = 0; i < read.length; i++) {
            if (read[i] == '?') {
                text = Arrays.copyOf(read, i);
                throw new IOException("there is a ? at " + i);
            }
        }
        text = read;
    }
}
