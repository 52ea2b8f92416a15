package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs all commands of the guides to running and securing a cluster. */
@Tag("jvm")
class MaintenanceGuideTest {
    private static final Pattern NODE = Pattern.compile("raft-node --id (\\w+) .*");

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(4);
    private final Map<String, RunningProcess> nodes = new TreeMap<>();

    @AfterEach
    void stop() {
        nodes.values().forEach(RunningProcess::close);
    }

    @Test
    void a_cluster_is_started_restarted_replaced_restored_and_recovered() throws Exception {
        follow("raft-node/docs/reference/maintenance.md", "http");
    }

    @Test
    void a_cluster_is_secured() throws Exception {
        follow("raft-node/docs/reference/security.md", "https");
    }

    private void follow(String page, String scheme) throws Exception {
        Path programs = Files.createDirectory(directory.resolve("bin"));
        program(programs.resolve("raft-node"), Jars.nodeCommand());
        List<String> client = Jars.clientCommand();
        // The page uses the default timeout of ten seconds, which a busy machine may need just to connect by TLS.
        client.addAll(List.of("--timeout", "60s"));
        program(programs.resolve("raft-client"), client);
        Map<String, String> common = Map.of(
                "PATH",
                programs + ":" + System.getenv("PATH"),
                "RAFT_ENDPOINTS",
                ports.stream()
                        .limit(3)
                        .map(port -> scheme + "://localhost:" + port)
                        .collect(Collectors.joining(",")));
        for (String block : Readme.read(page).onPorts(ports).blocks("sh")) {
            // Each block may be typed in another terminal.
            follow(block.lines().toList(), new TreeMap<>(common));
        }
    }

    private void follow(List<String> lines, Map<String, String> environment) throws Exception {
        for (String line : lines) {
            Matcher node = NODE.matcher(line);
            if (line.startsWith("export ")) {
                Stream.of(line.split(" ", -1))
                        .filter(word -> word.startsWith("RAFT_"))
                        .map(variable -> variable.split("=", 2))
                        .forEach(variable -> environment.put(variable[0], variable[1]));
            } else if (node.matches()) {
                restart(node.group(1), line, environment);
            } else {
                if (line.startsWith("raft-node recover")) {
                    nodes.values().forEach(RunningProcess::close);
                }
                RunningProcess command = RunningProcess.start(directory, List.of("sh", "-c", line), environment);
                assertThat(command.awaitExit(Duration.ofSeconds(60)))
                        .as("%s: %s", line, command.text())
                        .isZero();
                if (line.contains("# prints ")) {
                    assertThat(line).endsWith("# prints " + command.text());
                }
            }
        }
    }

    private static void program(Path file, List<String> command) throws IOException {
        Files.writeString(file, "#!/bin/sh\nexec " + SystemCommand.quoted(command) + " \"$@\"\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private void restart(String id, String line, Map<String, String> environment) throws InterruptedException {
        RunningProcess before = nodes.get(id);
        if (before != null && before.isAlive()) {
            assertThat(before.terminate()).as(before.text()).isZero();
        }
        nodes.put(id, RunningProcess.start(directory, List.of("sh", "-c", "exec " + line), environment));
    }
}
