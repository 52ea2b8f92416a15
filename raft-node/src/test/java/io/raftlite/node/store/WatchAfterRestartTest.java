package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that restarts knows the changes that are in its log, but not those in its snapshot. */
class WatchAfterRestartTest {
    private final String port = String.valueOf(FreePorts.next());
    private final URI url = URI.create("http://localhost:" + port);

    @TempDir
    Path directory;

    private RaftNode start() throws Exception {
        RaftNode node = RaftNode.start(Flags.config("id", "A", "port", port, "data", directory.toString()));
        node.ready().get(60, TimeUnit.SECONDS);
        return node;
    }

    private static long submit(RaftNode node, String command) throws Exception {
        return node.submit(ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8)))
                .get(60, TimeUnit.SECONDS)
                .index();
    }

    @Test
    @Tag("long")
    void a_watch_continues_at_a_node_that_has_restarted() throws Exception {
        long first;
        long second;
        try (RaftNode node = start()) {
            first = submit(node, "SET a=1");
            second = submit(node, "SET a=2");
        }

        try (RaftNode node = start();
                WatchStream watch = WatchStream.open(url, "?key=a", "" + first)) {
            assertThat(watch.next()).isEqualTo(second + " a=2");
            long third = submit(node, "SET a=3");
            assertThat(watch.next()).isEqualTo(third + " a=3");
        }
    }

    @Test
    void an_outdated_copy_streams_none_of_its_history() throws Exception {
        try (RaftNode node = start()) {
            submit(node, "SET a=1");
            submit(node, "SET a=2");
        }
        Files.writeString(directory.resolve("outdated"), "SUPERSEDED index=0 term=0 recoveries=0 crc32c=551290f2\n");

        try (RaftNode node = RaftNode.start(Flags.config("id", "A", "port", port, "data", directory.toString()))) {
            assertThat(WatchStream.request(node.config().advertise(), "?key=a", "0")
                            .statusCode())
                    .isEqualTo(503);
        }
    }

    @Test
    @Tag("long")
    void what_was_before_its_snapshot_is_gone() throws Exception {
        long before;
        long snapshot;
        try (RaftNode node = start()) {
            before = submit(node, "SET a=1");
            snapshot = submit(node, "SET a=2");
            node.takeSnapshot().get(60, TimeUnit.SECONDS);
        }

        try (RaftNode node = start()) {
            assertThat(WatchStream.request(url, "?key=a", "" + before).statusCode())
                    .isEqualTo(410);
            try (WatchStream watch = WatchStream.open(url, "?key=a", "" + snapshot)) {
                long next = submit(node, "SET a=3");
                assertThat(watch.next()).isEqualTo(next + " a=3");
            }
        }
    }
}
