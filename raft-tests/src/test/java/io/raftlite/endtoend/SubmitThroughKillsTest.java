package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.Applied;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program submits commands at its own node, a follower, while the leaders' processes are killed. */
class SubmitThroughKillsTest {
    private static final int KILLS = 2;

    @TempDir
    Path data;

    private final Map<String, URI> members = new TreeMap<>();
    private final Map<String, RunningProcess> others = new TreeMap<>();

    private void chooseAddresses() {
        for (int port : FreePorts.find(3)) {
            members.put(String.valueOf((char) ('A' + members.size())), URI.create("http://127.0.0.1:" + port));
        }
    }

    private void start(String id) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                CountingNode.class.getName(),
                id,
                data.toString()));
        members.forEach((member, url) -> command.add(member + "=" + url));
        others.put(id, RunningProcess.start(data, command));
    }

    @Test
    @Tag("faults")
    @Tag("smoke")
    void each_command_is_counted_once() throws Exception {
        chooseAddresses();
        start("B");
        start("C");
        List<CompletableFuture<Applied>> results = new ArrayList<>();
        try (RaftNode follower = CountingNode.start("A", members, data, 0)) {
            for (int kill = 0; kill < KILLS; kill++) {
                for (int i = 0; i < 50; i++) {
                    results.add(follower.submit(ByteBuffer.allocate(1)));
                    results.get(results.size() - 1).get(60, TimeUnit.SECONDS);
                }
                for (int i = 0; i < 500; i++) {
                    results.add(follower.submit(ByteBuffer.allocate(1)));
                }
                NodeId leader = follower.status().leader();
                others.remove(leader.value()).kill();
                start(leader.value());
            }
            for (CompletableFuture<Applied> result : results) {
                result.get(60, TimeUnit.SECONDS);
            }

            Applied read = follower.read(ByteBuffer.allocate(0)).get(60, TimeUnit.SECONDS);

            assertThat(read.result().getLong()).isEqualTo(results.size());
        } finally {
            others.values().forEach(RunningProcess::close);
        }
    }
}
