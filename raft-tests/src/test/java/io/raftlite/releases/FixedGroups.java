package io.raftlite.releases;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;

/** The program of the recorded directories {@code fixed}. It must compile with every release since 1.1. */
final class FixedGroups {
    private FixedGroups() {}

    public static void main(String[] directory) throws Exception {
        RaftGroups node =
                RaftGroups.start(NodeConfig.builder("raft", "A", Map.of("A", URI.create("http://localhost:1")))
                        .data(Path.of(directory[0]))
                        .build());
        node.store("orders");
        node.store("users");
        new CountDownLatch(1).await();
    }
}
