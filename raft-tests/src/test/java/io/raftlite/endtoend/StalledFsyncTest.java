package io.raftlite.endtoend;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.memory.MemoryPlan;
import io.raftlite.ports.LocalNodes;
import java.nio.file.Path;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The followers of busy groups, whose fsync stalls, hold no more entries than the memory plan allows. */
@Tag("long")
class StalledFsyncTest {

    private static final int COMMAND_BYTES = 200_000;
    private static final int COMMANDS = 15;

    @TempDir
    Path directory;

    private static long entries(Collection<RaftNode> groups) {
        return groups.stream().mapToLong(group -> group.status().lastIndex()).sum();
    }

    @Test
    void a_node_drops_the_appends_beyond_its_budget_and_catches_up_afterwards() throws Exception {
        long limitBytes = MemoryPlan.ofProcess().bytes(MemoryPlan.Part.DISK_QUEUE);
        long groups = 3 * limitBytes / (COMMANDS * COMMAND_BYTES) + 1;
        CompletableFuture<Void> thaw = new CompletableFuture<>();
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A", "B", "C");
            for (String id : nodes.addresses().keySet()) {
                NodeConfig.Builder config =
                        NodeConfig.builder("stall", id, nodes.addresses()).data(directory.resolve(id));
                RaftGroups node =
                        nodes.put(id, RaftGroups.start((id.equals("C") ? config.priority(0) : config).build()));
                for (int group = 0; group < groups; group++) {
                    node.group("g" + group, new DriverOverHttpTest.Last());
                }
            }
            Collection<RaftNode> stalled = nodes.get("C").groups().values();
            for (RaftNode group : stalled) {
                group.ready().get(1, MINUTES);
                NodeInternals.data(group).log().beforeFlush(nanos -> thaw.join());
            }
            long before = entries(stalled);

            try {
                for (RaftNode group : nodes.get("A").groups().values()) {
                    for (int i = 0; i < COMMANDS; i++) {
                        group.submit(new DriverOverHttpTest.Last(), "x".repeat(COMMAND_BYTES))
                                .get(1, MINUTES);
                    }
                }
                // Each group may also have got the entries of a session and of an election.
                assertThat((entries(stalled) - before - 3 * groups) * COMMAND_BYTES)
                        .isLessThan(2 * limitBytes);
            } finally {
                thaw.complete(null);
            }

            await().atMost(RunningProcess.LIMIT).until(() -> entries(stalled) >= before + groups * COMMANDS);
        }
    }
}
