package io.raftlite.endtoend;

import io.raftlite.Status;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Three nodes of the key-value store in this process, in memory, with quick elections. */
final class LocalCluster implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final LocalNodes<RaftNode> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();

    LocalCluster() throws NodeException {
        nodes.reserve("A", "B", "C");
        for (String name : members.keySet()) {
            nodes.put(
                    name,
                    RaftNode.start(NodeConfig.builder("local", name, members)
                            .inMemory()
                            .build()));
        }
        nodes.all().forEach(node -> node.ready().join());
    }

    RaftClient client() {
        return RaftClient.connect(List.copyOf(members.values()));
    }

    /** Returns the address of a member. */
    String address() {
        return members.get("A").toString();
    }

    List<Integer> ports() {
        return members.values().stream().map(URI::getPort).toList();
    }

    /** Stops the leader permanently, as a crash would. The other two nodes continue. */
    void stopLeader() {
        // On a busy machine, there may be no leader at the moment.
        CompletableFuture<Object> leader = CompletableFuture.anyOf(nodes.all().stream()
                .map(node -> node.await(Status::isLeader, LIMIT))
                .toArray(CompletableFuture[]::new));
        stop(((Status) leader.join()).self().value());
    }

    /** Leaves one node, which can do nothing alone. */
    void stopMajority() {
        stop("A");
        stop("B");
    }

    void stop(String name) {
        nodes.stop(name);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
