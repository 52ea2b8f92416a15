package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stops a program that has a node, a client and an election. */
@Tag("jvm")
class OwnCoordinatorTest {
    /** Longer than any wait of these tests, so that neither a lease nor a call ends by itself. */
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final Map<String, String> variables = Map.of("RAFT_ID", "A", "RAFT_PORT", String.valueOf(FreePorts.next()));

    /** Leads, and at its exit uses the cluster under a lock. With an argument, it first loses its node. */
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws Exception {
            RaftNode node = RaftNode.start(NodeConfig.fromEnvironment().build());
            node.closeAtExit();
            RaftClient client = RaftClient.builder()
                    .endpoints(List.of(node.config().advertise()))
                    .timeout(DAY)
                    .build();
            client.closeAtExit(DAY);
            // A client that is closed before the exit must not keep the node waiting.
            try (RaftClient earlier = RaftClient.connect(List.of(node.config().advertise()))) {
                earlier.closeAtExit();
            }
            CountDownLatch leads = new CountDownLatch(1);
            CountDownLatch exits = new CountDownLatch(1);
            LeaderElection election =
                    LeaderElection.withCallbacks(client, "job", "A", token -> leads.countDown(), exits::countDown, DAY);
            leads.await();
            if (arguments.length > 0) {
                LeaderElection second = new LeaderElection(client, "job", "B", token -> {}, DAY);
                client.lease(DAY).opened().join();
                node.close();
                election.close();
                second.close();
                System.exit(0);
            }
            try (Lock lock = Lock.acquire(client, "work", DAY, DAY)) {
                System.out.println("works with " + lock.token());
                exits.await();
                for (int step = 1; step <= 100; step++) {
                    client.set("step", String.valueOf(step)).join();
                }
            }
        }
    }

    private RunningProcess start(String argument) {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        List<String> command = Jars.quickJava("-cp", classPath, Program.class.getName(), argument);
        return RunningProcess.start(
                directory, argument.isEmpty() ? command.subList(0, command.size() - 1) : command, variables);
    }

    @Test
    void the_node_serves_until_the_client_has_finished_its_work_and_released_everything() throws Exception {
        try (RunningProcess program = start("")) {
            program.awaitLine("its lock", line -> line.startsWith("works with"));
            program.terminate();
        }

        NodeConfig config = NodeConfig.fromEnvironment(variables)
                .data(directory.resolve("data/A"))
                .build();
        try (RaftNode node = RaftNode.start(config);
                RaftClient client = RaftClient.connect(List.of(node.config().advertise()))) {
            node.ready().join();
            assertThat(client.get("step").join()).contains("100");
            assertThat(LeaderElection.leader(client, "job")).isEmpty();
            assertThat(Lock.holder(client, "work")).isEmpty();
        }
    }

    @Test
    void without_a_quorum_neither_an_election_nor_the_exit_waits_for_the_timeout_of_the_client() throws Exception {
        try (RunningProcess program = start("alone")) {
            assertThat(program.awaitExit(RunningProcess.LIMIT))
                    .as(program::text)
                    .isZero();
        }
    }
}
