/**
 * A client for Raft Lite clusters. It finds the leader, and retries each call safely through a failover.
 *
 * <pre>{@code
 * try (RaftClient client = RaftClient.connect("http://localhost:5000")) {
 *     client.set("x", "100").join();
 *     try (Lock lock = Lock.acquire(client, "jobs/nightly", Duration.ofSeconds(30))) {
 *         lock.transaction().set("report", "ready").submit().join();
 *     }
 * }
 * }</pre>
 *
 * <p>Begin with these five types:
 *
 * <ul>
 *   <li>{@link io.raftlite.client.RaftClient}: keys, transactions and watches. Use one for each cluster.
 *   <li>{@link io.raftlite.client.RaftClientException}: why a call has failed, and whether it may have been applied.
 *   <li>{@link io.raftlite.client.recipes.Lock}: a distributed lock with a fencing token.
 *   <li>{@link io.raftlite.client.recipes.LeaderElection}: runs a task in one process at a time.
 *   <li>{@link io.raftlite.client.recipes.CachedKeys}: a local copy of settings or addresses that follows the cluster.
 * </ul>
 *
 * <p>picocli is optional, because only the command line needs it.
 */
@SuppressWarnings("requires-automatic")
module io.raftlite.client {
    requires com.google.gson;
    requires io.raftlite.common;
    requires okhttp3;
    requires org.slf4j;
    requires static com.fasterxml.jackson.annotation;
    requires static info.picocli;
    requires static org.jspecify;

    exports io.raftlite.client;
    exports io.raftlite.client.recipes;

    opens io.raftlite.client.cli to
            com.google.gson,
            info.picocli;
}
