package io.raftlite.endtoend;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A program with an embedded node that counts its commands, and so shows any that is applied twice. */
final class CountingNode {
    private static final class CountingMachine implements StateMachine {
        private long count;

        @Override
        public void validate(ByteBuffer command) {}

        @Override
        public ByteBuffer apply(long index, ByteBuffer command) {
            count++;
            return number();
        }

        @Override
        public ByteBuffer query(ByteBuffer query) {
            return number();
        }

        private ByteBuffer number() {
            return ByteBuffer.allocate(Long.BYTES).putLong(0, count);
        }

        @Override
        public Snapshot snapshot() {
            byte[] now = number().array();
            return Snapshot.of(now);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }

    private CountingNode() {}

    /** @param priority 0 for a node that never leads */
    static RaftNode start(String id, Map<String, URI> members, Path data, int priority) throws NodeException {
        NodeConfig config = NodeConfig.builder("tally", id, members)
                .data(data.resolve(id))
                .priority(priority)
                // A busy machine may need longer than usual to start a process.
                .retryTimeout(Duration.ofMinutes(1))
                .build();
        return RaftNode.start(config, new CountingMachine());
    }

    /**
     * Runs a member until its process ends. Arguments: its id, the parent of all data directories, and ID=URL for each
     * member.
     */
    public static void main(String[] args) throws Exception {
        Map<String, URI> members = new TreeMap<>();
        for (int i = 2; i < args.length; i++) {
            String[] member = args[i].split("=", 2);
            members.put(member[0], URI.create(member[1]));
        }
        try (RaftNode node = start(args[0], members, Path.of(args[1]), 100)) {
            System.out.println("started " + args[0]);
            node.stopped().join();
        }
    }
}
