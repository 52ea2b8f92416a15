package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.WAIT;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Three clusters of one node each, which the tests of a class share. */
final class Clusters implements AutoCloseable {
    /** The key that {@link #tick} changes. */
    static final String TICK = "tick";

    private static final AtomicLong NAMES = new AtomicLong();

    final URI store = address();

    /** A second store, which can replace the first behind a proxy. */
    final URI spare = address();

    /** A node with the groups {@code store} and {@code counter}. */
    final URI groups = address();

    /** A client of {@link #store} in which no test blocks a callback. */
    final RaftClient other = client(store).build();

    private final RaftClient ofGroups = client(groups).build();
    private final List<RaftNode> stores;
    private final RaftGroups host;

    Clusters(Path directory) throws NodeException {
        stores = List.of(RaftNode.start(config(store, directory)), RaftNode.start(config(spare, directory)));
        host = RaftGroups.builder(config(groups, directory))
                .stores()
                .kind("counter", name -> new Counter())
                .start();
        Stream.of("store", "counter")
                .map(kind -> host.create(kind, kind, 1, WAIT))
                .toList()
                .forEach(CompletableFuture::join);
        stores.forEach(node -> node.ready().join());
        tick();
    }

    private static URI address() {
        return URI.create("http://localhost:" + FreePorts.next());
    }

    private static NodeConfig config(URI url, Path directory) {
        return NodeConfig.builder("test", "A", Map.of("A", url))
                .data(directory.resolve(unique()))
                .heartbeat(Duration.ofMillis(30))
                .electionTimeout(Duration.ofMillis(300))
                .build();
    }

    static RaftClient.Builder client(URI url) {
        return RaftClient.builder().endpoints(List.of(url)).onlyEndpoints(true).timeout(NEVER);
    }

    /** Returns a new name, which is no prefix of another. */
    static String unique() {
        return "n" + NAMES.incrementAndGet() + "x";
    }

    static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    /** Changes {@link #store} and the counter, for watches and for queries that wait. */
    void tick() {
        other.increment(TICK, 1).join();
        ofGroups.group("counter").submit(bytes(1)).join();
    }

    @Override
    public void close() {
        other.close();
        ofGroups.close();
        stores.forEach(RaftNode::close);
        host.close();
    }
}
