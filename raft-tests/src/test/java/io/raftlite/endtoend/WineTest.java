package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.endtoend.BankNode.Deposit;
import io.raftlite.endtoend.BankNode.Sum;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the jars on a JDK for Windows, with data on disk. */
@Tag("wine")
@ExtendWith(SkipReason.class)
class WineTest {
    private static final int NODES = 3;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(NODES);
    private final List<AutoCloseable> started = new ArrayList<>();
    private Readme readme;
    private Wine wine;

    @BeforeEach
    void startWine() throws IOException {
        readme = Readme.read().onPorts(ports);
        wine = Wine.start();
        started.add(wine);
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable process : started) {
            process.close();
        }
    }

    @Test
    void the_three_terminals_keep_their_data_through_kills() throws Exception {
        List<Readme.Line> lines = readme.section("Three terminals").shellLines();
        List<RunningProcess> nodes = new ArrayList<>();
        lines.subList(0, NODES).forEach(line -> nodes.add(java(line.words())));
        client("health", "--wait", "--all");
        for (Readme.Line line : lines) {
            if (line.starts("raft-client.jar")) {
                run(line);
            }
        }
        assertThat(client("lock", "jobs/nightly", "--", "echo", "backing", "up"))
                .isEqualTo("backing up");

        try (RaftClient client = connect()) {
            client.admin().transfer("A");
        }
        nodes.get(0).kill();
        client("SET y=200");
        nodes.set(0, java(lines.get(0).words()));
        client("health", "--wait", "--all");

        for (RunningProcess node : nodes) {
            node.kill();
        }
        lines.subList(0, NODES).forEach(line -> java(line.words()));
        assertThat(client("get", "y")).isEqualTo("200");
    }

    @Test
    void the_demo_kills_and_starts_a_node_and_refuses_to_pause_it() throws Exception {
        String port = String.valueOf(FreePorts.findRow(NODES + 1));
        node("demo", "--port", port).awaitLine("what to try", line -> line.contains("--log-level info"));

        output(node("demo", "kill", "A", "--port", port));
        output(node("demo", "start", "A", "--port", port));
        client("-e", "http://localhost:" + port, "health", "--wait", "--all");

        RunningProcess pause = node("demo", "pause", "A", "--port", port);
        assertThat(pause.awaitExit(RunningProcess.LIMIT)).isNotZero();
        assertThat(pause.text()).contains("Windows has no signal");
    }

    @Test
    void the_embedded_counter_continues_when_its_leader_is_killed() throws Exception {
        Readme own = readme.section("As a library");
        Files.writeString(directory.resolve("Counter.java"), own.blocks("java").get(0));

        try (RealCluster members = Counters.cluster(
                directory, ports, id -> java(Counters.command(own, id).words()))) {
            Counters.countThroughTheKillOfTheirLeader(members);
        }
    }

    @Test
    void a_node_with_the_name_of_a_device_replaces_its_log_by_snapshots_and_is_restored() throws Exception {
        String[] flags = {"--id", "con", "--port", String.valueOf(ports.get(0)), "--snapshot-bytes", "1MB"};
        RunningProcess node = node(flags);
        String value = "a\u001b[1m\nü";
        try (RaftClient client = connect()) {
            client.set("x", value).join();
            for (int i = 0; i < 100; i++) {
                client.set("large", "x".repeat(500_000)).join();
            }
        }
        Path data = directory.resolve("data/~con");
        await().atMost(RunningProcess.LIMIT).until(() -> !Files.exists(data.resolve("wal-0000000000000001.log")));

        RunningProcess second = launch("raft-node", "data verify data\\~con");
        assertThat(second.awaitExit(RunningProcess.LIMIT)).isNotZero();
        assertThat(second.text()).containsPattern("in use by process \\d+");

        client("backup", "b.raft");
        client("backup", "b.raft", "--force");
        client("set", "x", "later");
        client("restore", "b.raft", "--force", "--yes");
        node.kill();
        output(launch("raft-node", "data verify data\\~con"));
        node(flags);
        output(launch("raft-client", "--timeout=80s get x >x.txt"));
        assertThat(directory.resolve("x.txt"))
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(value);
        assertThat(launch("raft-client", "get nothing").awaitExit(RunningProcess.LIMIT))
                .isEqualTo(1);
    }

    @Test
    void a_group_with_the_name_of_a_device_is_saved_deleted_and_restored() throws Exception {
        String[] flags = {"--groups", "--id", "A", "--port", String.valueOf(ports.get(0))};
        RunningProcess node = node(flags);
        client("groups", "create", "aux");
        client("--group", "aux", "set", "x", "1");
        client("--group", "aux", "snapshot");
        client("backup", "all");
        assertThat(directory.resolve("all/~aux.raft")).isNotEmptyFile();

        client("groups", "delete", "aux", "--yes");
        await().atMost(RunningProcess.LIMIT).until(() -> !Files.exists(directory.resolve("data/A/groups/~aux")));
        client("restore", "all", "--yes");
        node.kill();
        node(flags);

        assertThat(client("--group", "aux", "get", "x")).isEqualTo("1");
    }

    @Test
    void the_command_under_a_lock_ends_when_the_client_is_killed() throws Exception {
        node("--id", "A", "--port", String.valueOf(ports.get(0)));
        String port = String.valueOf(ports.get(1));
        List<String> words = new ArrayList<>(List.of("java", "-jar", "raft-client/target/raft-client.jar"));
        words.addAll(List.of("lock", "job", "--", wine.javaExe(), "-jar", "raft-node/target/raft-node.jar"));
        words.addAll(List.of("--id", "job", "--in-memory", "--port", port));
        RunningProcess lock = java(words);
        client("-e", "http://localhost:" + port, "health", "--wait");
        ProcessHandle job = ProcessHandle.allProcesses()
                .filter(process -> process.pid() != lock.pid() && isJob(process, port))
                .findFirst()
                .orElseThrow();
        started.add(job::destroyForcibly);

        lock.signal("KILL");

        await().atMost(RunningProcess.LIMIT).until(() -> !isJob(job, port));
    }

    /** Under Wine, a process is not a child of ours, so only its arguments identify it. */
    private static boolean isJob(ProcessHandle process, String port) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                    .contains(String.join("\0", "--id", "job", "--in-memory", "--port", port));
        } catch (IOException ended) {
            return false;
        }
    }

    /** Not with RocksDB: under Wine 8 it hangs when it is closed, even in a program that does nothing else. */
    @Test
    void a_database_goes_to_a_new_member_and_is_restored() throws Exception {
        String machine = Banks.SQLITE;
        Banks banks = new Banks(directory);
        try (RealCluster cluster = banks.cluster().running(banks.node(machine, wine::java))) {
            var bank = Banks.bank(cluster.javaClient());
            cluster.startSettled();
            try (BankLoad load = new BankLoad(cluster.javaClient(), 1)) {
                load.awaitTransfers(1_000);
                load.stopAndAudit();
            }
            cluster.join("D", "A");
            cluster.awaitReady("D");
            long sum = bank.read(new Sum("")).join();
            cluster.requireClient("backup", "bank.raft");
            bank.submit(new Deposit("late", 5)).join();
            cluster.requireClient("restore", "bank.raft", "--force", "--yes");
            cluster.process("A").kill();
            cluster.start("A");
            cluster.awaitReady("A");

            assertThat(bank.read(new Sum("")).join()).isEqualTo(sum);
            RealCluster.requireSameData(cluster.javaClient(), 4);
            assertThat(cluster.lines()).noneMatch(line -> line.contains("cannot delete"));
        }
    }

    private List<URI> urls() {
        return ports.stream()
                .map(port -> URI.create("http://localhost:" + port))
                .toList();
    }

    private RaftClient connect() {
        return RaftClient.builder()
                .endpoints(urls())
                .timeout(RunningProcess.LIMIT)
                .build();
    }

    private RunningProcess node(String... arguments) {
        return java(Stream.concat(Stream.of("java", "-jar", "raft-node/target/raft-node.jar"), Stream.of(arguments))
                .toList());
    }

    private String client(String... arguments) throws InterruptedException {
        return output(java(
                Stream.concat(Stream.of("java", "-jar", "raft-client/target/raft-client.jar"), Stream.of(arguments))
                        .toList()));
    }

    private void run(Readme.Line line) throws InterruptedException {
        String text = output(java(line.words()));
        line.prints().ifPresent(expected -> assertThat(text).isEqualTo(expected));
    }

    /** Runs the launcher of a module in cmd. */
    private RunningProcess launch(String module, String arguments) {
        String launcher = Wine.path(Jars.root().resolve(module + "/bin/" + module + ".cmd"));
        return start(wine.command(List.of("cmd", "/c", launcher + " " + arguments)));
    }

    /** Starts a command of Java, with the jars of this build. */
    private RunningProcess java(List<String> words) {
        List<String> command = new ArrayList<>();
        for (String word : words) {
            command.add(
                    word.endsWith(".jar")
                            ? Jars.root().resolve(word.replace("../", "")).toString()
                            : word);
        }
        if (words.get(2).endsWith("raft-client.jar")) {
            // Nodes take long to start under Wine.
            command.add(3, "--timeout=80s");
        }
        return start(wine.java(command));
    }

    private RunningProcess start(List<String> command) {
        String endpoints = String.join(",", urls().stream().map(URI::toString).toList());
        RunningProcess process = RunningProcess.start(directory, command, Map.of("RAFT_ENDPOINTS", endpoints));
        started.add(process);
        return process;
    }

    private static String output(RunningProcess process) throws InterruptedException {
        assertThat(process.awaitExit(RunningProcess.LIMIT)).as(process.text()).isZero();
        return process.text();
    }
}
