package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Starts a real process with the wrong {@code --peers}, and does what its errors say. */
@Tag("operations")
class WrongPeersTest {
    private static final Pattern MOVE = Pattern.compile("move (\\S+) (aside|out of --data)");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    void a_fourth_node_that_was_started_with_peers_joins(boolean hasGroups, boolean isKilled) throws Exception {
        String[] options = hasGroups ? new String[] {"--groups"} : new String[0];
        try (RealCluster cluster = new RealCluster(directory, 3, options)) {
            cluster.startSettled();
            String founders = cluster.urls();
            cluster.prepare("D", "A");
            try (RunningProcess wrong = start(cluster, "D", founders, options)) {
                wrong.awaitLine("the refusal", line -> line.contains("--join instead of --peers"));
                if (isKilled) {
                    wrong.kill();
                } else {
                    wrong.terminate();
                }
            }

            moveAsTold(cluster.start("D"));
            cluster.start("D");

            cluster.awaitReady("D");
        }
    }

    @Test
    void a_founder_with_a_corrected_typo_becomes_a_member() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.useIds();
            cluster.start("A");
            cluster.start("B");
            cluster.awaitLeader();
            try (RunningProcess wrong = start(cluster, "C", "A=" + cluster.url("A") + ",V=" + cluster.url("B"))) {
                wrong.awaitLine("the refusal", line -> line.contains("the same members in --peers"));
                wrong.terminate();
            }

            moveAsTold(cluster.start("C"));
            cluster.start("C");

            cluster.awaitSettled();
        }
    }

    private RunningProcess start(RealCluster cluster, String name, String peers, String... options) {
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of("--id", name, "--port", String.valueOf(cluster.port(name)), "--peers", peers));
        command.addAll(List.of(options));
        return RunningProcess.start(directory, command);
    }

    private void moveAsTold(RunningProcess refused) throws Exception {
        assertThat(refused.awaitExit(RunningProcess.LIMIT)).isNotZero();
        Matcher advice = MOVE.matcher(refused.text());
        assertThat(advice.find()).as(refused.text()).isTrue();
        Files.move(directory.resolve(advice.group(1)), directory.resolve("aside"));
    }
}
