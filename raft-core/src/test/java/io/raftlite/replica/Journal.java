package io.raftlite.replica;

import io.raftlite.RaftException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * A state machine that stores every command. Its result is their number, and the command. It fails on "explode",
 * refuses "bad", and queries "wrong" and "too much" fail.
 */
class Journal implements StateMachine {
    final List<String> commands = new ArrayList<>();

    @Override
    public final ByteBuffer apply(long index, ByteBuffer command) {
        String text = TestReplica.text(command);
        if (text.equals("explode")) {
            throw new IllegalStateException("boom");
        }
        commands.add(text);
        return result(text);
    }

    /** Returns the result of a command that is remembered already. */
    ByteBuffer result(String command) {
        return TestReplica.bytes(commands.size() + ":" + command);
    }

    @Override
    public final ByteBuffer query(ByteBuffer query) {
        if (TestReplica.text(query).equals("bad")) {
            throw new IllegalArgumentException("no such query");
        }
        if (TestReplica.text(query).equals("wrong")) {
            throw new AssertionError("this cannot be");
        }
        if (TestReplica.text(query).equals("too much")) {
            throw new RaftException.Overloaded("no room for an answer");
        }
        return TestReplica.bytes(commands.toString());
    }

    @Override
    public final void validate(ByteBuffer command) {
        if (TestReplica.text(command).equals("bad")) {
            throw new IllegalArgumentException("never that");
        }
        validated();
    }

    /** Called when a command was found valid. */
    void validated() {}

    @Override
    public final Snapshot snapshot() {
        return captured();
    }

    /** Returns all commands so far. */
    Snapshot captured() {
        byte[] all = String.join("\n", commands).getBytes(StandardCharsets.UTF_8);
        return Snapshot.of(all);
    }

    @Override
    public final void restore(InputStream snapshot) throws IOException {
        commands.clear();
        new String(snapshot.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(commands::add);
    }
}
