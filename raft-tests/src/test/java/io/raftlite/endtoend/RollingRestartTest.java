package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * All nodes are restarted one by one, while clients write and read: no request fails, and each command is applied once.
 * {@code -Draft.restart.rounds=N} restarts each node N times.
 */
@Tag("operations")
@ExtendWith(SkipReason.class)
class RollingRestartTest {
    private static final int ROUNDS = Integer.getInteger("raft.restart.rounds", 1);
    private static final int RESPONSES = 20;

    @TempDir
    Path directory;

    private final List<RestartLoad> loads = new ArrayList<>();
    private RealCluster cluster;
    private List<URI> nodes;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private void start(String... options) throws InterruptedException {
        List<String> all = new ArrayList<>(List.of(options));
        // Nodes wait half an election timeout for a former leader's last responses, and this machine may be busy.
        all.addAll(List.of("--election-timeout", "2s"));
        cluster = new RealCluster(directory, 3, all.toArray(String[]::new));
        cluster.startSettled();
        nodes = cluster.names().stream().map(cluster::url).map(URI::create).toList();
    }

    private void restartAll() throws InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            for (String name : cluster.names()) {
                for (RestartLoad load : loads) {
                    load.awaitResponses(RESPONSES);
                }
                assertThat(cluster.process(name).terminate()).isZero();
                cluster.start(name);
                RestartLoad.awaitReady(nodes);
            }
        }
        for (RestartLoad load : loads) {
            load.awaitResponses(RESPONSES);
            load.end();
        }
        assertThat(loads).flatExtracting(RestartLoad::failures).isEmpty();
    }

    @Test
    void clients_that_know_all_nodes_notice_nothing() throws Exception {
        start();
        try (RaftClient client = RaftClient.builder().endpoints(nodes).build()) {
            loads.add(RestartLoad.of(
                    "library", command -> client.submit(command).join().result()));
            loads.add(RestartLoad.of("new-connections", new FailoverClient(nodes, 0)));
            loads.add(RestartLoad.of("idle-connections", new FailoverClient(nodes, 8)));

            restartAll();
        }
    }

    /** The configuration of HAProxy is that of the guide. */
    @Test
    @Tag("deploy")
    void clients_of_a_load_balancer_notice_nothing() throws Exception {
        DeployFilesTest.require("haproxy", "it is a package of most systems");
        start("--drain", "5s");
        int port = FreePorts.next();
        List<Integer> ports = cluster.names().stream().map(cluster::port).toList();
        List<URI> balancer = List.of(URI.create("http://localhost:" + port));
        try (RunningProcess process = BalancerOfManual.start("haproxy", directory, port, ports, false)) {
            RestartLoad.awaitReady(balancer);
            loads.add(RestartLoad.of("new-connections", new FailoverClient(balancer, 0)));
            loads.add(RestartLoad.of("idle-connections", new FailoverClient(balancer, 8)));

            restartAll();

            assertThat(process.isAlive()).as(process.text()).isTrue();
        }
    }
}
