package io.raftlite.endtoend;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real processes with their own network addresses, while packets are lost and processes are killed; see {@link
 * NemesisRun}. Run with the profile {@code namespaces}, as root.
 */
@Tag("namespaces")
@ExtendWith(SkipReason.class)
@Timeout(7_200)
class NamespaceNemesisTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void what_clients_see_of_a_cluster_whose_packets_are_lost_is_linearizable() throws Exception {
        NamespaceNetwork.assumePossible();
        NemesisRun trial = new NemesisRun(directory);
        try (RealCluster cluster = trial.cluster("--insecure");
                NamespaceNetwork network = new NamespaceNetwork(cluster.names())) {
            for (String name : cluster.names()) {
                cluster.runOn(name, network.host(name));
                // Beyond loopback, a node does not create its default directory.
                Files.createDirectories(cluster.data(name));
            }
            trial.run(cluster, network);
        }
    }
}
