package io.raftlite.bench;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.StateMachine;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Processes with {@link ValueCommands} and a heap of 128 MiB. A, B and C bootstrap the cluster; D joins it. */
final class BenchmarkCluster implements AutoCloseable {
    static final List<String> FOUNDERS = List.of("A", "B", "C");
    static final Duration TIMEOUT = Duration.ofHours(1);

    enum Machine {
        MEMORY,
        ROCKSDB,
        SQLITE
    }

    private record Member(Process process, CompletableFuture<Void> ready) {}

    private final Path directory;
    private final Machine machine;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final RaftClient client;

    /** Starts nothing yet. Its directory is a new one in {@code parent}, and is deleted at the end. */
    BenchmarkCluster(Path parent, Machine machine) throws IOException {
        this.directory = Files.createTempDirectory(parent, "state-on-disk-");
        this.machine = machine;
        FreePorts.find(FOUNDERS.size() + 1)
                .forEach(port -> ports.put(String.valueOf((char) ('A' + ports.size())), port));
        this.client = RaftClient.builder()
                .endpoints(FOUNDERS.stream().map(id -> address(port(id))).toList())
                .timeout(TIMEOUT)
                // With a shorter timeout, the client would give up the slow query, and retry it at another node.
                .attemptTimeout(ValueCommands.QUERY_TIME.multipliedBy(3))
                .build();
        Runtime.getRuntime().addShutdownHook(new Thread(this::killAll));
    }

    private static URI address(int port) {
        return URI.create("http://127.0.0.1:" + port);
    }

    /** Runs a member. Takes the machine, its id, the port on which it listens, and the advertised ports of A to D. */
    public static void main(String[] args) throws Exception {
        String id = args[1];
        Map<String, URI> founders = new TreeMap<>();
        FOUNDERS.forEach(founder -> founders.put(founder, address(Integer.parseInt(args[3 + founders.size()]))));
        NodeConfig.Builder config = founders.containsKey(id)
                ? NodeConfig.builder("values", id, founders)
                : NodeConfig.joining(id, address(Integer.parseInt(args[6])), address(Integer.parseInt(args[3])));
        StateMachine machine =
                switch (Machine.valueOf(args[0])) {
                    case MEMORY -> new ValueCommands.InMemory();
                    case ROCKSDB -> new RocksDbMachine();
                    case SQLITE -> new SqliteMachine();
                };
        try (RaftNode node = RaftNode.start(
                config.listen("127.0.0.1", Integer.parseInt(args[2])).build(), machine)) {
            node.closeAtExit();
            node.ready().join();
            System.out.println("ready");
            node.stopped().join();
        }
    }

    RaftClient client() {
        return client;
    }

    Path directory() {
        return directory;
    }

    int port(String id) {
        return Objects.requireNonNull(ports.get(id));
    }

    /** Starts the founders, and lets A lead. */
    void startFounders() throws Exception {
        for (String id : FOUNDERS) {
            start(id, port(id));
        }
        for (String id : FOUNDERS) {
            awaitReady(id);
        }
        client.admin().transfer("A");
    }

    /** @param listenPort the port to bind; it differs from the advertised one if a proxy listens there */
    void start(String id, int listenPort) throws IOException {
        List<String> command = javaCommand(
                "-Xmx128m",
                "-Djava.io.tmpdir=" + directory.toAbsolutePath(),
                BenchmarkCluster.class.getName(),
                machine.name(),
                id,
                String.valueOf(listenPort));
        ports.values().forEach(port -> command.add(String.valueOf(port)));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        Member member = new Member(process, new CompletableFuture<>());
        members.put(id, member);
        Thread reader = new Thread(() -> readOutput(id, member));
        reader.setDaemon(true);
        reader.start();
    }

    /** Returns a mutable command that runs this Java with this class path. */
    static List<String> javaCommand(String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(arguments));
        return command;
    }

    private static void readOutput(String id, Member member) {
        try (BufferedReader output = member.process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.equals("ready")) {
                    member.ready.complete(null);
                } else {
                    System.err.println(id + ": " + line);
                }
            }
        } catch (IOException stopped) {
            // Stopping a process closes its output.
        }
        member.ready.completeExceptionally(new IllegalStateException(id + " has ended"));
    }

    private Member member(String id) {
        return Objects.requireNonNull(members.get(id), id);
    }

    /** Waits until a member has applied what was committed when it found its leader. */
    void awaitReady(String id) throws Exception {
        member(id).ready.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    void stop(String id) {
        Process process = member(id).process;
        process.destroy();
        process.onExit().join();
    }

    ProcessIo io(String id) throws IOException {
        return ProcessIo.of(member(id).process.pid());
    }

    void deleteData(String id) throws IOException {
        delete(directory.resolve("data").resolve(id));
    }

    static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private void killAll() {
        members.values()
                .forEach(member -> member.process.destroyForcibly().onExit().join());
    }

    @Override
    public void close() throws IOException {
        client.close();
        killAll();
        delete(directory);
    }
}
