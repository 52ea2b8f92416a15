package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import io.raftlite.sim.SimulationException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the commands of the README, with other ports. */
@Tag("jvm")
class ReadmeTest {
    private static final int NODES = 3;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(NODES);
    private Readme readme;

    @BeforeEach
    void read() throws Exception {
        readme = Readme.read().onPorts(ports);
    }

    /** Runs a line in the directory of this test; its jars are those of the build. */
    private RunningProcess start(Readme.Line line, String... more) {
        List<String> command = new ArrayList<>();
        for (String word : line.words()) {
            boolean isJar = word.endsWith(".jar");
            command.add(isJar ? Jars.root().resolve(word.replace("../", "")).toString() : word);
        }
        assertThat(command.remove(0)).isEqualTo("java");
        boolean isNode = line.starts("raft-node.jar") || line.starts(Counters.SOURCE);
        command.addAll(0, isNode ? Jars.nodeJava(Jars.nodeJar()) : Jars.quickJava());
        if (line.starts("raft-client.jar")) {
            command.addAll(1, ClassDataArchive.options(Jars.clientJar()));
            // A busy machine may need more than the default timeout.
            command.add(command.indexOf("-jar") + 2, "--timeout=50s");
        }
        command.addAll(List.of(more));
        String endpoints = String.join(
                ",", ports.stream().map(port -> "http://localhost:" + port).toList());
        return RunningProcess.start(directory, command, Map.of("RAFT_ENDPOINTS", endpoints));
    }

    private static void assertSucceeds(RunningProcess process, String what) throws InterruptedException {
        assertThat(process.awaitExit(Duration.ofSeconds(60)))
                .as("%s: %s", what, process.text())
                .isZero();
    }

    @Test
    void the_three_terminals_do_what_the_readme_says() throws Exception {
        Readme terminals = readme.section("Three terminals");
        List<Readme.Line> lines = terminals.shellLines();
        // The time, the node, its role and the numbers differ from run to run.
        String commit = terminals
                .blocks("text")
                .get(0)
                .strip()
                .replaceFirst(" B ", " [ABC] ")
                .replace("LEADER [COMMIT]", "[A-Z]+ \\[COMMIT]")
                .replaceAll("\\d+", "\\\\d+");
        List<RunningProcess> nodes = new ArrayList<>();
        try {
            lines.subList(0, NODES).forEach(line -> nodes.add(start(line)));
            awaitLeader();

            assertPrintsWhatItSays(lines.get(NODES));
            for (RunningProcess node : nodes) {
                node.awaitLine(commit, line -> line.matches(commit));
            }

            RunningProcess leader = nodes.stream()
                    .filter(node ->
                            node.lines().stream().anyMatch(line -> line.matches(commit) && line.contains("LEADER")))
                    .findFirst()
                    .orElseThrow();
            assertThat(leader.text()).containsPattern("became leader .*votes from \\[[ABC], [ABC]");
            assertThat(leader.text())
                    .containsPattern("\\[COMMIT].*voters=\\[.*\\b[ABC]\\b")
                    .doesNotContain("[ADMIN]");
            leader.kill();
            assertPrintsWhatItSays(lines.get(NODES + 1));

            RunningProcess restarted = start(lines.get(nodes.indexOf(leader)));
            nodes.add(restarted);
            restarted.awaitLine("its new leader", line -> line.matches(".* first of term \\d+ from [ABC]"));
        } finally {
            nodes.forEach(RunningProcess::close);
        }
    }

    private void assertPrintsWhatItSays(Readme.Line line) throws InterruptedException {
        RunningProcess client = start(line);
        assertSucceeds(client, line.toString());
        assertThat(client.text()).isEqualTo(line.prints().orElseThrow());
    }

    /** Waits for a leader, which a reader has by the time a fourth terminal is open. */
    private void awaitLeader() throws InterruptedException {
        Readme.Line health = new Readme.Line(
                List.of("java", "-jar", "raft-client/target/raft-client.jar", "health", "--wait"), Optional.empty());
        assertSucceeds(start(health), "a leader");
    }

    @Test
    void the_test_of_the_counter_passes_and_finds_the_bug_that_the_readme_names() throws Exception {
        List<String> sources = readme.blocks("java");
        String deleted = "value = state;";
        assertThat(readme.text()).contains("Delete `" + deleted + "`");

        runCounterTest(sources, "right");

        List<String> broken =
                sources.stream().map(source -> source.replace(deleted, "")).toList();
        assertThatThrownBy(() -> runCounterTest(broken, "broken"))
                .isInstanceOf(SimulationException.class)
                .hasMessageContaining("seed");
    }

    private void runCounterTest(List<String> sources, String name) throws Exception {
        Path classes = directory.resolve(name);
        JavaPrograms.compile(sources, classes);
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> test = loader.loadClass("CounterTest");
            ReflectionSupport.invokeMethod(
                    test.getDeclaredMethod("all_members_count_alike"), ReflectionSupport.newInstance(test));
        }
    }

    @Test
    void the_counter_continues_when_its_leader_is_killed() throws Exception {
        String counter = readme.blocks("java").stream()
                .filter(block -> block.contains("class Counter "))
                .findFirst()
                .orElseThrow();
        Files.writeString(directory.resolve(Counters.SOURCE), counter);

        List<RunningProcess> started = new ArrayList<>();
        try (RealCluster members = Counters.cluster(directory, ports, id -> {
            started.add(start(Counters.command(readme, id)));
            return started.get(started.size() - 1);
        })) {
            Counters.countThroughTheKillOfTheirLeader(members);
        }
        assertThat(started).allSatisfy(member -> assertThat(member.text()).doesNotContain(" DEBUG "));
    }

    @Test
    void the_demo_elects_a_leader_and_its_instructions_stay_on_the_screen() throws Exception {
        Readme.Line demo = readme.shellLines().stream()
                .filter(line -> line.words().contains("demo"))
                .findFirst()
                .orElseThrow();
        int port = FreePorts.findRow(NODES);

        try (RunningProcess process = start(demo, "--port", String.valueOf(port))) {
            process.awaitLine("a leader", line -> line.contains("(leader)"));
            process.awaitLine("what to try", line -> line.contains("--log-level info"));
            assertThat(process.text())
                    .contains("http://localhost:" + port)
                    .contains(Jars.clientJar().toRealPath().toString())
                    .contains(directory.resolve("data").resolve("demo").toString());
            assertThat(process.terminate()).isZero();
            assertThat(process.text()).doesNotContain("[HEARTBEAT]", "became leader", "recover", "firewall");
        }
    }
}
