package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link SmallDisksScenario} in a user namespace, in which it may mount file systems without root. */
@Tag("faults")
@ExtendWith(SkipReason.class)
class SmallDisksTest {
    @TempDir
    Path directory;

    @Test
    void nodes_with_databases_refuse_survive_and_restart_at_60_90_and_100_percent() throws Exception {
        try {
            SystemCommand.run("unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", directory.toString());
        } catch (IOException refused) {
            Assumptions.abort("skipped, for it takes Linux with user namespaces: " + refused.getMessage());
        }
        List<String> command = List.of(
                "unshare",
                "-rm",
                Jars.java(),
                "-Xmx512m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                SmallDisksScenario.class.getName(),
                directory.toString());

        RunningProcess scenario = RunningProcess.start(directory, command);

        try {
            assertThat(scenario.awaitExit(Duration.ofMinutes(10)))
                    .as(scenario::text)
                    .isZero();
        } finally {
            scenario.kill();
        }
    }
}
