package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The script {@code raft-node}, as someone installs it: beside the jar. */
@Tag("packaging")
class LauncherTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @TempDir
    Path programs;

    /** At its low priority, the archive would get no processor time beside other tests. */
    @BeforeEach
    void keepPriority() throws IOException {
        Path nice = Files.writeString(programs.resolve("nice"), "#!/bin/sh\nshift 2\nexec \"$@\"\n");
        assertThat(nice.toFile().setExecutable(true)).isTrue();
    }

    private RunningProcess start(List<String> command, Map<String, String> environment) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("PATH", programs + ":" + System.getenv("PATH"));
        return RunningProcess.start(directory, command, all);
    }

    private Path script() throws IOException {
        return Files.copy(Jars.root().resolve("raft-node/bin/raft-node"), directory.resolve("raft-node"));
    }

    private Path jar() throws IOException {
        return Files.copy(Jars.nodeJar(), directory.resolve("raft-node.jar"));
    }

    private int run(Path script, Map<String, String> environment, StringBuilder output) throws InterruptedException {
        try (RunningProcess process = start(List.of("sh", script.toString(), "--version"), environment)) {
            int exit = process.awaitExit(LIMIT);
            output.append(process.text());
            return exit;
        }
    }

    private RunningProcess node(Path script, Map<String, String> environment) {
        return start(
                List.of("sh", script.toString(), "--id=A", "--in-memory", "--port=" + FreePorts.next()), environment);
    }

    private static void stopOnceItListens(RunningProcess node) throws InterruptedException {
        try (node) {
            node.awaitLine("its port", line -> line.contains("listening on"));
            assertThat(node.terminate()).as(node.text()).isZero();
        }
    }

    /** Collects the names of new files, until the folder holds only one archive, and that is not {@code old}. */
    private static List<String> awaitArchive(Path folder, WatchService changes, Path old) throws Exception {
        List<String> created = new ArrayList<>();
        while (!created.contains(archive(folder))
                || !files(folder).equals(List.of("raft-node", archive(folder), "raft-node.jar"))
                || Files.exists(old)) {
            WatchKey key = changes.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(key).as("changes of %s", files(folder)).isNotNull();
            key.pollEvents().stream()
                    .filter(event -> event.kind().equals(StandardWatchEventKinds.ENTRY_CREATE))
                    .forEach(event -> created.add(String.valueOf(event.context())));
            key.reset();
        }
        return created;
    }

    private static WatchService watch(Path folder) throws IOException {
        WatchService changes = folder.getFileSystem().newWatchService();
        folder.register(changes, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
        return changes;
    }

    private static List<String> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String archive(Path folder) throws IOException {
        return files(folder).stream()
                .filter(name -> name.endsWith(".jsa"))
                .findFirst()
                .orElse("");
    }

    @Test
    void archive_of_classes_is_made_once_behind_the_first_starts_and_used_from_then_on() throws Exception {
        Path script = script();
        Path jar = jar();
        StringBuilder output = new StringBuilder();
        try (WatchService changes = watch(directory)) {
            assertThat(run(script, Map.of(), output)).as(output.toString()).isZero();
            try (RunningProcess first = node(script, Map.of());
                    RunningProcess second = node(Path.of("raft-node"), Map.of())) {
                stopOnceItListens(first);
                stopOnceItListens(second);
            }
            List<String> created = awaitArchive(directory, changes, directory.resolve("none"));
            String archive = archive(directory);
            assertThat(created).containsExactly(archive + ".loaded", archive + ".list", archive + ".new", archive);

            // With this option Java does not start at all unless it can use the archive.
            Map<String, String> withArchive = Map.of("JAVA_OPTS", "-Xshare:on");
            assertThat(run(script, withArchive, output)).as(output.toString()).isZero();
            run(script, Map.of("JAVA_OPTS", "-XX:+PrintSharedArchiveAndExit"), output);
            assertThat(output).contains("io.raftlite.RaftLog").doesNotContain("io.raftlite.client.RaftClient");

            // A replaced jar may be older, and the process that created its archive may have been killed.
            Files.setLastModifiedTime(jar, FileTime.from(Instant.now().minusSeconds(60)));
            Files.createFile(directory.resolve(archive + ".new"));
            stopOnceItListens(node(script, Map.of()));
            awaitArchive(directory, changes, directory.resolve(archive));
            assertThat(run(script, withArchive, output)).as(output.toString()).isZero();
        }
    }

    @Test
    void collector_and_heap_may_be_chosen_wherever_java_looks_for_options() throws Exception {
        Path apps = Files.createDirectory(directory.resolve("my apps"));
        Path script = Files.move(script(), apps.resolve("raft-node"));
        Files.move(jar(), apps.resolve("raft-node.jar"));
        Path link = Files.createSymbolicLink(directory.resolve("raft"), script);
        StringBuilder output = new StringBuilder();

        try (WatchService changes = watch(apps)) {
            stopOnceItListens(node(link, Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC")));
            awaitArchive(apps, changes, apps.resolve("none"));
        }
        assertThat(run(link, Map.of("JDK_JAVA_OPTIONS", "-Xmx32m"), output))
                .as(output.toString())
                .isZero();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        JAVA_OPTS         | -Xmx512m                               | +UseSerialGC InitialHeapSize=67108864
        JAVA_OPTS         | -Xmx1g                                 | +UseG1GC InitialHeapSize=67108864 G1HeapRegionSize=4194304
        JAVA_OPTS         | -Xmx1g -XX:ParallelGCThreads=0         | +UseSerialGC
        JAVA_OPTS         | -Xmx1g -XX:+IgnoreUnrecognizedVMOptions -XX:MaxRAMGone=2 | +UseG1GC
        JAVA_OPTS         | -Xmx2g -XX:MaxHeapSize=48M             | +UseSerialGC
        JAVA_OPTS         | -Xmx2g -XX:+UseSerialGC                | +UseSerialGC
        JAVA_OPTS         | -Xmx2g @options                        | +UseParallelGC
        JDK_JAVA_OPTIONS  | -Xmx1g -Xms128m                        | +UseG1GC InitialHeapSize=134217728
        JAVA_TOOL_OPTIONS | -Xmx512m -Xmn128m                      | +UseSerialGC MaxNewSize=134217728
        JAVA_TOOL_OPTIONS | -Xmx256m -XX:MaxHeapFreeRatio=50       | +UseSerialGC MaxHeapFreeRatio=50
        JAVA_TOOL_OPTIONS | -XX:InlineSmallCode=2000               | InlineSmallCode=2000 FreqInlineSize=100
        JDK_JAVA_OPTIONS  | -XX:FreqInlineSize=300                 | InlineSmallCode=500 FreqInlineSize=300
        JAVA_TOOL_OPTIONS | -XX:MaxRAM=1g                          | +UseSerialGC
        JAVA_TOOL_OPTIONS | -XX:MaxRAM=1g -XX:MaxRAMPercentage=75  | +UseG1GC
        """)
    void the_size_of_the_heap_chooses_the_collector_and_the_options_of_the_user_win(
            String variable, String options, String flags) throws Exception {
        jar();
        Files.writeString(directory.resolve("options"), "# for throughput\r\n-XX:+UseParallelGC");
        StringBuilder output = new StringBuilder();

        int exit = run(script(), Map.of(variable, options + " -XX:+PrintCommandLineFlags"), output);

        assertThat(exit).as(output.toString()).isZero();
        assertThat(output).contains(flags.split(" ", -1));
    }

    @Test
    void only_a_node_gets_its_own_options_and_those_for_all_programs_win() throws Exception {
        jar();
        Path script = script();
        Map<String, String> own = Map.of("RAFT_NODE_JAVA_OPTS", "-Xmx1g -XX:+PrintCommandLineFlags");
        Map<String, String> both = new HashMap<>(own);
        both.put("JAVA_OPTS", "-Xmx128m");

        assertThat(output(own, "sh", script.toString(), "--id=A", "--print-config"))
                .contains("MaxHeapSize=1073741824", "+UseG1GC")
                .doesNotContain("unknown environment variable");
        assertThat(output(both, "sh", script.toString(), "--id=A", "--print-config"))
                .contains("MaxHeapSize=134217728", "+UseSerialGC");
        assertThat(output(own, "sh", script.toString(), "token", "--name=ops", "--role=admin"))
                .startsWith("raft_");
        assertThat(output(
                        own, Jars.root().resolve("raft-client/bin/raft-client").toString(), "--version"))
                .doesNotContain("MaxHeapSize");
    }

    private String output(Map<String, String> environment, String... command) throws InterruptedException {
        try (RunningProcess process = start(List.of(command), environment)) {
            assertThat(process.awaitExit(LIMIT)).as(process::text).isZero();
            return process.text();
        }
    }

    @Test
    void what_is_missing_is_named() throws Exception {
        Path script = script();
        StringBuilder output = new StringBuilder();

        assertThat(run(script, Map.of(), output)).isEqualTo(2);
        jar();
        assertThat(run(script, Map.of("JAVA_HOME", directory.toString()), output))
                .isEqualTo(2);

        assertThat(output)
                .contains("there is no raft-node.jar in " + directory)
                .contains("there is no java in JAVA_HOME=" + directory);
    }
}
