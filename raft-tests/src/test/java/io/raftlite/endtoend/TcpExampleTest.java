package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import io.raftlite.sim.SimulationException;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the example with the core over TCP, each member in a process that has no library for HTTP or JSON. */
@Tag("manual")
class TcpExampleTest {

    private static final List<String> IDS = List.of("A", "B", "C");
    private static final Pattern LOG_LINE = Pattern.compile("\\d\\d:\\d\\d:\\d\\d\\.\\d{3} .*");
    private static final int NOTES = 200;

    @TempDir
    Path directory;

    private final Map<String, RunningProcess> members = new TreeMap<>();

    /** How many commands each process has got. */
    private final Map<Long, Long> typed = new TreeMap<>();

    private void start(String id) {
        String libraries = JavaPrograms.path(JavaPrograms.jars(
                "raft-core", "raft-storage", "raft-common", "slf4j-api", "logback-classic", "logback-core"));
        Path resources = JavaPrograms.EXAMPLES.resolve("tcp-cluster/src/main/resources");
        String classPath = String.join(File.pathSeparator, directory.toString(), resources.toString(), libraries);
        members.put(
                id,
                RunningProcess.startWithInput(
                        directory, Jars.quickJava("-Xmx600m", "-cp", classPath, "notes.Main", id)));
    }

    @AfterEach
    void stop() {
        members.values().forEach(RunningProcess::close);
    }

    private List<String> output(String id) {
        return members.get(id).lines().stream()
                .filter(line -> !LOG_LINE.matcher(line).matches())
                .toList();
    }

    private String ask(String id, String command) throws IOException {
        members.get(id).type(command);
        long asked = typed.merge(members.get(id).pid(), 1L, Long::sum);
        // The first line names the leader.
        await().pollInterval(Duration.ofMillis(5))
                .atMost(RunningProcess.LIMIT)
                .until(() -> output(id).size() > asked);
        return output(id).get((int) asked);
    }

    private void put(String id, String name, String text) {
        await().pollDelay(Duration.ZERO)
                .atMost(RunningProcess.LIMIT)
                .until(() -> ask(id, "put " + name + " " + text).matches("\\d+"));
    }

    private void awaitResponse(String id, String command, String response) {
        await().atMost(RunningProcess.LIMIT).until(() -> ask(id, command).equals(response));
    }

    private void kill(String id) throws InterruptedException {
        members.remove(id).kill();
    }

    @Test
    void members_survive_kills_catch_up_by_a_snapshot_of_100_mb_and_found_nothing_after_a_wipe() throws Exception {
        JavaPrograms.compileExample("tcp-cluster", FreePorts.find(3), directory);
        IDS.forEach(this::start);
        put("A", "first", "k");
        // One of the two forwards its command.
        assertThat(ask("B", "add first e")).isEqualTo("1");
        assertThat(ask("C", "add first pt")).isEqualTo("1");
        awaitResponse("C", "get first", "kept");
        kill("C");
        String text = "x".repeat(500_000);
        // Notes are written again until both members have a snapshot with all of them.
        for (int i = 0; !hasFullSnapshot("A") || !hasFullSnapshot("B"); i++) {
            put("A", "note" + i % NOTES, text);
        }
        for (String id : List.of("A", "B")) {
            kill(id);
        }

        IDS.forEach(this::start);
        awaitResponse("C", "count", NOTES + 1 + " notes");
        assertThat(hasFullSnapshot("C")).isTrue();
        assertThat(members.get("C").text()).contains("[SNAPSHOT] install");
        assertThat(ask("C", "get first")).isEqualTo("kept");

        for (String id : List.of("A", "B")) {
            kill(id);
            SystemCommand.run("rm", "-r", directory.resolve("data").resolve(id).toString());
        }
        List.of("A", "B").forEach(this::start);
        for (String id : List.of("A", "B")) {
            members.get(id).awaitLine("the refusal", line -> line.contains("bootstraps no cluster"));
            assertThat(members.get(id).text()).doesNotContain("became leader");
        }
    }

    @Test
    void the_test_of_the_forwarder_finds_a_retry_without_a_key_and_names_the_seed() throws Exception {
        Path project = JavaPrograms.EXAMPLES.resolve("tcp-cluster/src");
        String forwarder = Files.readString(project.resolve("main/java/notes/Forwarder.java"));
        String withoutKey = forwarder.replace("request.command(), request.key())", "request.command())");
        assertThat(withoutKey).isNotEqualTo(forwarder);
        JavaPrograms.compile(
                List.of(
                        withoutKey,
                        Files.readString(project.resolve("main/java/notes/Notes.java")),
                        Files.readString(project.resolve("test/java/notes/ForwarderTest.java"))),
                directory);

        try (URLClassLoader programs = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> test = programs.loadClass("notes.ForwarderTest");
            Method method = test.getDeclaredMethod("each_word_is_added_once_under_partitions_and_restarts");

            assertThatThrownBy(() -> ReflectionSupport.invokeMethod(method, ReflectionSupport.newInstance(test)))
                    .isInstanceOf(SimulationException.class)
                    .hasMessageContainingAll("a word was added twice", "this seed alone: DriverCluster.forSeeds(");
        }
    }

    private boolean hasFullSnapshot(String id) throws IOException {
        try (var files = Files.list(directory.resolve("data").resolve(id))) {
            return files.anyMatch(
                    file -> file.toString().endsWith(".snap") && file.toFile().length() >= NOTES * 500_000L);
        }
    }
}
