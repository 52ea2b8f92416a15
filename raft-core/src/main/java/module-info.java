/** The Raft protocol and the replica that drives a state machine with it. */
module io.raftlite.core {
    requires org.slf4j;
    requires static com.fasterxml.jackson.annotation;
    requires static org.jspecify;

    exports io.raftlite;
    // Not only to named modules, because the HTTP transport and the node are automatic ones.
    exports io.raftlite.bootstrap;
    exports io.raftlite.driver;
    exports io.raftlite.replica;
    exports io.raftlite.typed;
    exports io.raftlite.version;
    exports io.raftlite.wire;
    exports io.raftlite.wrapper;
}
