package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.client.Usage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many services keep their locks and see every change while the nodes restart. {@code -Draft.fleet.clients=1000} makes the fleet larger. */
@Tag("faults")
class FleetTest {
    private static final int CLIENTS = Integer.getInteger("raft.fleet.clients", 60);

    /** The clients of one JVM share the locks of OkHttp's task runner, which those of a real fleet do not. */
    private static final int PROCESSES = Math.max(2, CLIENTS / 250);

    @TempDir
    Path directory;

    private final List<RunningProcess> fleet = new ArrayList<>();

    @AfterEach
    void stop() {
        fleet.forEach(RunningProcess::close);
    }

    @Test
    void a_fleet_loses_nothing_in_a_rolling_restart_and_a_kill_of_the_leader() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3, "--election-timeout", "2s")) {
            cluster.heap("512m");
            cluster.startSettled();
            RaftClient operator = cluster.javaClient();
            for (int i = 0; i < PROCESSES; i++) {
                fleet.add(RunningProcess.startWithInput(
                        directory,
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java")
                                        .toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                FleetProgram.class.getName(),
                                cluster.urls(),
                                "p" + i,
                                String.valueOf(CLIENTS / PROCESSES))));
                fleet.get(i).awaitLine("the services", line -> line.startsWith("joined"));
            }
            assertThat(operator.admin().usage().nodes().stream()
                            .mapToLong(Usage.Node::requests)
                            .sum())
                    .as("open streams")
                    .isLessThan(2L * CLIENTS);

            for (String name : cluster.names()) {
                assertThat(cluster.process(name).terminate()).isZero();
                count(operator);
                cluster.start(name);
                cluster.awaitSettled();
            }
            cluster.await(
                    "watches at two nodes",
                    () -> operator.admin().usage().nodes().stream()
                                    .filter(node -> node.watches() >= CLIENTS)
                                    .count()
                            >= 2);
            cluster.process(cluster.awaitLeader()).kill();
            long counter = count(operator);

            for (RunningProcess services : fleet) {
                services.type(String.valueOf(counter));
                assertThat(services.awaitLine("the result", line -> line.startsWith("lost")))
                        .isEqualTo("lost locks 0, lost events 0");
            }
        }
    }

    /** Changes the counter twice, because a watch that only reads its key again would miss the first change. */
    private static long count(RaftClient operator) {
        operator.increment(FleetProgram.COUNTER, 1).join();
        return operator.increment(FleetProgram.COUNTER, 1).join();
    }
}
