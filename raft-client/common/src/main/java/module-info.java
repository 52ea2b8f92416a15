/** What the client, the transport and the node share. No other module may use it. */
// The modules that use this one are built after it, so the compiler cannot find them.
@SuppressWarnings("module")
module io.raftlite.common {
    requires transitive com.google.gson;
    requires transitive okhttp3;
    requires org.slf4j;
    requires static info.picocli;
    requires static org.jspecify;

    exports io.raftlite.cli to
            io.raftlite.client,
            io.raftlite.node;
    // Not only to named modules, because raft-storage may be on the class path.
    exports io.raftlite.common;
    exports io.raftlite.health to
            io.raftlite.client,
            io.raftlite.node;
    exports io.raftlite.placement to
            io.raftlite.client,
            io.raftlite.node;
    exports io.raftlite.protocol to
            io.raftlite.client,
            io.raftlite.http,
            io.raftlite.node;
    exports io.raftlite.tls to
            io.raftlite.client,
            io.raftlite.http,
            io.raftlite.node,
            io.raftlite.sim;
}
