package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("operations")
class WipedMajorityTest {
    @TempDir
    Path directory;

    @Test
    void empty_nodes_found_no_cluster_beside_a_member_with_data() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            WipedMajority loss = new WipedMajority(cluster);

            loss.wipe();
            List<RunningProcess> empty = List.of(cluster.start("A"), cluster.start("B"));

            for (RunningProcess node : empty) {
                node.awaitLine(
                        "its reason",
                        line -> line.contains("bootstraps no cluster") && line.contains("recover the cluster"));
            }
            // A node may learn that before it listens.
            cluster.await("A to listen", () -> cluster.status("A").isPresent());
            cluster.await("B to listen", () -> cluster.status("B").isPresent());
            assertThat(cluster.submit("A", "SET new=1").statusCode()).isEqualTo(503);
            assertThat(loss.number("A", "lastLogIndex")).isZero();
            assertThat(cluster.client("doctor").text())
                    .contains(
                            "the data there is lost",
                            "raft-client recover --lost ",
                            cluster.url("A").toString());
        }
    }

    @Test
    void a_member_keeps_its_log_from_a_cluster_that_was_founded_again() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            WipedMajority loss = new WipedMajority(cluster);
            long oldLog = loss.number("C", "logId");

            loss.foundAgain();

            assertThat(loss.number("C", "logId")).isEqualTo(oldLog).isNotEqualTo(loss.number("A", "logId"));
            cluster.process("C").awaitLine("the cause", line -> line.contains("have different logs"));
            assertThat(cluster.client("status").text()).containsPattern("(?m)^C .* refused ");
            for (String command : List.of("status", "doctor")) {
                assertThat(cluster.client(command).text().replaceAll("\\s+", " "))
                        .contains("have different logs", "raft-client recover");
            }

            cluster.process("C").kill();
            cluster.wipe("C");
            cluster.start("C");
            cluster.awaitSettled();
            assertThat(loss.number("C", "logId")).isEqualTo(loss.number("A", "logId"));
        }
    }
}
