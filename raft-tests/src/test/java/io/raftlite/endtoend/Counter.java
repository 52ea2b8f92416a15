package io.raftlite.endtoend;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** An application without the key-value store: a member of a cluster that counts. */
public final class Counter implements StateMachine {
    private long value;

    static ByteBuffer number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    /**
     * Runs a member. The first argument is its id; each further one is an id and an address, such as {@code
     * A=http://…}.
     */
    public static void main(String[] words) throws Exception {
        Map<String, URI> members = new TreeMap<>();
        for (int i = 1; i < words.length; i++) {
            String[] member = words[i].split("=", 2);
            members.put(member[0], URI.create(member[1]));
        }
        NodeConfig config = NodeConfig.builder("counters", words[0], members).build();
        try (RaftNode node = RaftNode.start(config, new Counter())) {
            node.stopped().join();
        }
    }

    @Override
    public void validate(ByteBuffer command) {
        if (command.remaining() != Long.BYTES) {
            throw new IllegalArgumentException("send 8 bytes");
        }
    }

    @Override
    public ByteBuffer apply(long index, ByteBuffer command) {
        value += command.getLong();
        return number(value);
    }

    @Override
    public ByteBuffer query(ByteBuffer query) {
        return number(value);
    }

    @Override
    public Snapshot snapshot() {
        byte[] now = number(value).array();
        return Snapshot.of(now);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
        value = new DataInputStream(snapshot).readLong();
    }
}
