package io.raftlite.node.store;

import io.raftlite.node.RaftNode;
import io.raftlite.node.StableLeader;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An in-memory cluster of the store with a {@link StableLeader}. */
record TwoNodes(RaftNode leader, RaftNode follower) implements AutoCloseable {
    static TwoNodes start() throws Exception {
        int portA = FreePorts.next();
        int portB = FreePorts.next();
        TwoNodes nodes = new TwoNodes(start("A", portA, portB), start("B", portB, portA));
        StableLeader.elect(nodes.leader);
        nodes.follower.ready().get(1, TimeUnit.MINUTES);
        return nodes;
    }

    private static RaftNode start(String id, int port, int peer) throws Exception {
        return RaftNode.start(Flags.config(
                "id",
                id,
                "port",
                "" + port,
                "peers",
                "http://localhost:" + peer,
                "in-memory",
                "true",
                "election-timeout",
                StableLeader.ELECTION_TIMEOUT_FLAG));
    }

    @Override
    public void close() {
        StableLeader.close(List.of(leader, follower));
    }
}
