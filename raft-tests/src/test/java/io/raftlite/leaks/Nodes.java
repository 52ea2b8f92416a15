package io.raftlite.leaks;

import io.raftlite.client.RaftClient;
import io.raftlite.client.isolation.Counter;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.ports.FreePorts;
import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A store and a counter on the nodes A, B and C, on disk and with tokens. Without groups, these are two clusters. With groups, C is a
 * member of neither, and forwards their requests.
 */
final class Nodes implements AutoCloseable {
    static final Duration WAIT = Duration.ofMinutes(1);
    static final String STORE = "orders";
    static final String COUNTER = "sums";

    private static final AtomicLong NAMES = new AtomicLong();

    final boolean hasGroups;
    final Path directory;
    final String token = TokenLine.newToken();
    final RaftClient client;
    final RaftClient store;
    final RaftClient counter;

    /** A backup of the store. */
    final Path backup;

    private final LocalNodes<AutoCloseable> stores = new LocalNodes<>();
    private final LocalNodes<AutoCloseable> counters = new LocalNodes<>();

    Nodes(Path directory, boolean hasGroups) throws Exception {
        this.directory = directory;
        this.hasGroups = hasGroups;
        AccessRights admin = new AccessRights("admin", TokenLine.rules("admin"));
        Files.writeString(
                directory.resolve("tokens"),
                TokenLine.of(admin, token, Optional.empty()).text());
        stores.reserve("A", "B", "C");
        counters.reserve("A", "B", "C");
        for (String id : stores.addresses().keySet()) {
            if (hasGroups) {
                stores.put(
                        id,
                        RaftGroups.builder(config(id, stores))
                                .stores()
                                .kind("counter", name -> new Counter())
                                .start());
            } else {
                stores.put(id, RaftNode.start(config(id, stores)));
                counters.put(id, RaftNode.start(config(id, counters), new Counter()));
            }
        }
        client = builder().build();
        if (hasGroups) {
            client.admin().createGroup(STORE, "store", List.of("A", "B"), WAIT);
            client.admin().createGroup(COUNTER, "counter", List.of("A", "B"), WAIT);
        }
        store = storeOf(client);
        counter = hasGroups
                ? client.group(COUNTER)
                : builder().endpoints(urls(COUNTER)).build();
        store.set("other", "1").join();
        counter.submit(ByteBuffer.allocate(1)).join();
        store.admin().raiseVersion();
        backup = directory.resolve("backup");
        store.admin().backup(backup);
    }

    private NodeConfig config(String id, LocalNodes<?> cluster) {
        return NodeConfig.builder("test", id, cluster.addresses())
                .data(directory.resolve(unique()))
                .tokens(directory.resolve("tokens"))
                // A heap dump stops all nodes.
                .electionTimeout(Duration.ofSeconds(2))
                .build();
    }

    /** Returns a new name, so that a map by name grows. */
    static String unique() {
        return "u" + NAMES.incrementAndGet() + "x";
    }

    /** Returns a new address at which nobody listens. */
    static URI unusedUrl() {
        return URI.create("http://localhost:" + FreePorts.next());
    }

    /** Returns the addresses of the nodes that serve {@link #STORE} or {@link #COUNTER}, without a path. */
    List<URI> urls(String machine) {
        return List.copyOf((hasGroups || machine.equals(STORE) ? stores : counters)
                .addresses()
                .values());
    }

    /** The timeout is long, so that a timer that nobody cancels counts as a leak. */
    RaftClient.Builder builder() {
        return RaftClient.builder().endpoints(urls(STORE)).token(token).timeout(Duration.ofMinutes(10));
    }

    RaftClient storeOf(RaftClient parent) {
        return hasGroups ? parent.group(STORE) : parent;
    }

    @Override
    public void close() {
        counter.close();
        client.close();
        stores.close();
        counters.close();
    }
}
