/**
 * A client for Raft Lite clusters.
 *
 * <p>picocli and HdrHistogram are optional, because only the command line needs them.
 */
@SuppressWarnings("requires-automatic")
module io.raftlite.client {
    requires com.google.gson;
    requires io.raftlite.common;
    requires okhttp3;
    requires org.slf4j;
    requires static com.fasterxml.jackson.annotation;
    requires static HdrHistogram;
    requires static info.picocli;
    requires static org.jspecify;

    exports io.raftlite.client;
    exports io.raftlite.client.recipes;

    opens io.raftlite.client.cli to
            com.google.gson,
            info.picocli;
}
