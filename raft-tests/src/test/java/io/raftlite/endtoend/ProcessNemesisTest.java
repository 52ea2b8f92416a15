package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes that are killed, paused and disconnected while clients use them; see {@link NemesisRun}. Ten minutes
 * with the profile {@code chaos}.
 */
@Tag("long")
@Tag("search")
@Tag("nemesis")
@ExtendWith(SkipReason.class)
@Timeout(2 * 60 * 60)
class ProcessNemesisTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void what_clients_see_of_a_cluster_that_is_broken_all_the_time_is_linearizable() throws Exception {
        assumeTrue(SocketOwners.isSupported(), "skipped: only Linux tells which node a connection comes from");
        NemesisRun trial = new NemesisRun(directory);
        RealCluster cluster = trial.cluster();
        cluster.useIds();
        try (cluster;
                ProxyNetwork network = new ProxyNetwork(cluster)) {
            trial.run(cluster, network);
            requireThatAllCameThrough(cluster, network);
        }
    }

    /**
     * Asserts that the nodes used the proxies and were identified there; otherwise a cut would have had no effect. Only
     * connections between the leader and each follower are required.
     */
    private static void requireThatAllCameThrough(RealCluster cluster, ProxyNetwork network) {
        TreeSet<String> callers = new TreeSet<>();
        for (String name : cluster.names()) {
            assertThat(network.callers(name)).as("who called " + name).containsAnyElementsOf(cluster.names());
            callers.addAll(network.callers(name));
        }
        assertThat(callers).containsAll(cluster.names()).contains(NodeProxy.CLIENT);
    }
}
