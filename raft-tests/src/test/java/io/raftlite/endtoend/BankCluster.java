package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.DataCheck;
import io.raftlite.client.RaftClient;
import io.raftlite.client.TypedClient;
import io.raftlite.endtoend.BankNode.Request;
import io.raftlite.ports.FreePorts;
import io.raftlite.typed.Codec;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Processes of {@link BankNode} with the machines of the page about state on disk. A, B and C found the cluster; D joins it. */
final class BankCluster implements AutoCloseable {
    static final List<String> FOUNDERS = List.of("A", "B", "C");
    static final String SQLITE = "Bank";
    static final String ROCKSDB = "RocksBank";
    static final String IN_MEMORY = BankNode.InMemory.class.getName();

    private final Path directory;
    private final JavaPrograms programs;
    private final Map<String, URI> addresses = new TreeMap<>();
    private final Map<String, RunningProcess> running = new TreeMap<>();
    private final List<RunningProcess> started = new ArrayList<>();
    private final RaftClient client;

    private final UnaryOperator<List<String>> launcher;

    BankCluster(Path directory) throws IOException {
        this(directory, command -> command);
    }

    /** @param launcher changes the command that starts a member */
    BankCluster(Path directory, UnaryOperator<List<String>> launcher) throws IOException {
        this.launcher = launcher;
        this.directory = directory;
        List<Integer> ports = FreePorts.find(FOUNDERS.size() + 1);
        for (int port : ports) {
            addresses.put(String.valueOf((char) ('A' + addresses.size())), URI.create("http://localhost:" + port));
        }
        this.programs = JavaPrograms.compile(
                Readme.read("raft-node/docs/state-on-disk.md").onPorts(ports).blocks("java"), directory);
        this.client = RaftClient.builder()
                .endpoints(FOUNDERS.stream().map(addresses::get).toList())
                .timeout(RunningProcess.LIMIT)
                .build();
    }

    static TypedClient<Request, Long> bank(RaftClient client) {
        return client.typed(Codec.of(Request.class)::encode, Codec.of(Long.class)::decode);
    }

    RaftClient client() {
        return client;
    }

    URI address(String id) {
        return addresses.get(id);
    }

    Path data(String id) {
        return directory.resolve("data").resolve(id);
    }

    /** Starts the example program of the page, with the settings shown there. */
    RunningProcess startAsShown(String id) {
        return keep(id, programs.run(SQLITE, id));
    }

    RunningProcess start(String id, String machine) {
        List<String> arguments = new ArrayList<>(List.of(id, address(id).toString(), machine));
        FOUNDERS.forEach(founder -> arguments.add(founder + "=" + address(founder)));
        List<String> command = programs.command(BankNode.class.getName(), arguments.toArray(String[]::new));
        return keep(id, RunningProcess.start(directory, launcher.apply(command)));
    }

    private RunningProcess keep(String id, RunningProcess process) {
        running.put(id, process);
        started.add(process);
        return process;
    }

    void startFounders(String machine) throws InterruptedException {
        FOUNDERS.forEach(id -> start(id, machine));
        for (String id : FOUNDERS) {
            awaitReady(id);
        }
    }

    void awaitReady(String id) throws InterruptedException {
        process(id).awaitLine("ready", "ready"::equals);
    }

    RunningProcess process(String id) {
        RunningProcess process = running.get(id);
        if (process == null) {
            throw new IllegalStateException(id + " was never started");
        }
        return process;
    }

    /** Returns the lines of all processes, also of those that have ended. */
    List<String> lines() {
        return started.stream().flatMap(process -> process.lines().stream()).toList();
    }

    /** Waits until this many members have applied the log, and asserts that they have the same data. */
    void requireSameData(RaftClient group, int members) {
        DataCheck check = await().atMost(RunningProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> group.admin().checkData(), found -> found.compared() == members);
        assertThat(check.differing()).isEmpty();
    }

    /** Runs {@code raft-client}, which must succeed, and returns its output. */
    String raftClient(String... arguments) throws InterruptedException {
        List<String> command = RealCluster.clientCommand();
        command.addAll(List.of(
                "-e", FOUNDERS.stream().map(id -> address(id).toString()).collect(Collectors.joining(","))));
        return run(command, arguments);
    }

    /** Runs a tool of {@code raft-node}, which must succeed, and returns its output. */
    String raftNode(String... arguments) throws InterruptedException {
        return run(RealCluster.nodeCommand(), arguments);
    }

    private String run(List<String> command, String... arguments) throws InterruptedException {
        command.addAll(List.of(arguments));
        try (RunningProcess process = RunningProcess.start(directory, command)) {
            int exit = process.awaitExit(RunningProcess.LIMIT);
            assertThat(exit).as(process.text()).isZero();
            return process.text();
        }
    }

    @Override
    public void close() {
        client.close();
        started.forEach(RunningProcess::close);
    }
}
