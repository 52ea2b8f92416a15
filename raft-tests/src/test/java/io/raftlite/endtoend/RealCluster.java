package io.raftlite.endtoend;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** A cluster of real processes of the built jar, on free ports of this machine or on a {@link Host}. */
final class RealCluster implements AutoCloseable {
    /**
     * Where a node runs.
     *
     * @param address where it is reached
     * @param commandPrefix the words before a command that run it on this host
     */
    record Host(String address, List<String> commandPrefix) {
        static final Host HERE = new Host("localhost", List.of());
    }

    private static final HttpClient HTTP =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(1)).build();

    /** The JVM's optimizing compiler (C2) costs more than it gains in processes that run for seconds. */
    static final String C1_ONLY = "-XX:TieredStopAtLevel=1";

    private static final String HEAP = "-Xmx256m";

    private final Path directory;
    private List<String> options;
    private final TreeMap<String, Integer> ports = new TreeMap<>();
    private final TreeMap<String, Host> hosts = new TreeMap<>();
    private final TreeMap<String, RunningProcess> processes = new TreeMap<>();
    private final TreeMap<String, String> joined = new TreeMap<>();
    private final TreeMap<String, String> advertised = new TreeMap<>();
    private boolean hasIds;
    private boolean usesArchive = true;
    private String heap = HEAP;
    private final TreeMap<String, Supplier<Path>> versions = new TreeMap<>();

    RealCluster(Path directory, int size, String... options) {
        this.directory = directory;
        this.options = List.of(options);
        List<Integer> free = FreePorts.find(size);
        for (int i = 0; i < size; i++) {
            ports.put(String.valueOf((char) ('A' + i)), free.get(i));
        }
    }

    /** Gives each member its name as its id, so that its address may change. Call it before any node is started. */
    void useIds() {
        hasIds = true;
    }

    /** Returns whether members may change their address. */
    boolean hasIds() {
        return hasIds;
    }

    /** Runs a node from the jar that {@code nodeJar} returns, from its next start on. */
    void version(String name, Supplier<Path> nodeJar) {
        versions.put(name, nodeJar);
    }

    /** Starts the nodes without the {@link ClassDataArchive}. */
    void withoutArchive() {
        usesArchive = false;
    }

    /** Sets the options with which nodes are started from now on. */
    void options(String... options) {
        this.options = List.of(options);
    }

    /** Sets the heap of the nodes that are started from now on, such as {@code 128m}. */
    void heap(String size) {
        heap = "-Xmx" + size;
    }

    static Path root() {
        Path here = Path.of("").toAbsolutePath();
        return Files.exists(here.resolve("raft-node")) ? here : here.getParent();
    }

    static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /** Returns a command that starts a short program with little CPU time. Its collector is not the default one. */
    static List<String> quickJava(String... arguments) {
        List<String> command = new ArrayList<>(List.of(
                java(),
                C1_ONLY,
                // Most methods of a short program end before compiling them pays.
                "-XX:Tier3InvocationThreshold=2000",
                "-XX:Tier3MinInvocationThreshold=1000",
                "-XX:Tier3CompileThreshold=15000",
                "-XX:+UseSerialGC",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote"));
        command.addAll(List.of(arguments));
        return command;
    }

    static Path nodeJar() {
        return built("raft-node/target/raft-node.jar");
    }

    /** Returns the command that starts the JVM of a node. It has the default collector: a node's limits depend on it. */
    static List<String> nodeJava() {
        List<String> command = new ArrayList<>(List.of(java(), C1_ONLY, HEAP));
        command.addAll(ClassDataArchive.NODE.options());
        return command;
    }

    /** Returns the command that starts the node's jar as quickly as possible, without its arguments. */
    static List<String> nodeCommand() {
        List<String> command = nodeJava();
        command.addAll(List.of("-jar", nodeJar().toString()));
        return command;
    }

    static Path clientJar() {
        return built("raft-client/target/raft-client.jar");
    }

    private static Path built(String jar) {
        Path path = root().resolve(jar);
        if (!Files.exists(path)) {
            throw new IllegalStateException(jar + " is missing: these tests run the built jars, by mvn verify");
        }
        return path;
    }

    /** Returns the command that starts the client's jar as quickly as possible, without its arguments. */
    static List<String> clientCommand() {
        List<String> command = quickJava("-jar", clientJar().toString());
        command.addAll(1, ClassDataArchive.CLIENT.options());
        return command;
    }

    List<String> names() {
        return List.copyOf(ports.keySet());
    }

    /** Returns a node that is not {@code name}. */
    String otherThan(String name) {
        return names().stream().filter(other -> !other.equals(name)).findFirst().orElseThrow();
    }

    String url(String name) {
        return "http://" + host(name).address() + ":" + ports.get(name);
    }

    private Host host(String name) {
        return hosts.getOrDefault(name, Host.HERE);
    }

    /** Runs a node on another host. Call it before any node is started. */
    void runOn(String name, Host host) {
        hosts.put(name, host);
        advertise(name, url(name));
    }

    /** Sets the address that a node advertises to the others, from its next start on. */
    void advertise(String name, String url) {
        advertised.put(name, url);
    }

    /** Returns the advertised address of a node, which peers and redirected clients use. */
    String advertised(String name) {
        return advertised.getOrDefault(name, url(name));
    }

    /** Returns the pids of the running nodes, by name. */
    Map<String, Long> pids() {
        synchronized (processes) {
            return processes.entrySet().stream()
                    .filter(process -> process.getValue().isAlive())
                    .collect(Collectors.toMap(
                            Map.Entry::getKey, process -> process.getValue().pid()));
        }
    }

    int port(String name) {
        return ports.get(name);
    }

    String urls() {
        return names().stream().map(this::url).collect(Collectors.joining(","));
    }

    RunningProcess startAll() {
        names().forEach(this::start);
        return processes.firstEntry().getValue();
    }

    /** Starts a node with the same line as the first time, unless {@link #options} were given since. */
    RunningProcess start(String name) {
        List<String> command = new ArrayList<>(host(name).commandPrefix());
        Path jar = versions.getOrDefault(name, RealCluster::nodeJar).get();
        if (!jar.equals(nodeJar())) {
            command.addAll(quickJava(HEAP, "-jar", jar.toString()));
        } else {
            command.addAll(usesArchive ? nodeCommand() : List.of(java(), C1_ONLY, HEAP, "-jar", jar.toString()));
        }
        command.replaceAll(option -> option.equals(HEAP) ? heap : option);
        command.addAll(List.of("--id", name, "--port", String.valueOf(ports.get(name))));
        String peers = names().stream()
                .filter(peer -> !peer.equals(name) && !joined.containsKey(peer))
                .map(peer -> (hasIds ? peer + "=" : "") + advertised(peer))
                .collect(Collectors.joining(","));
        if (advertised.containsKey(name)) {
            command.addAll(List.of("--advertise", advertised(name)));
        }
        if (joined.containsKey(name)) {
            command.addAll(List.of("--join", url(joined.get(name))));
        } else if (!peers.isEmpty()) {
            command.addAll(List.of("--peers", peers));
        }
        command.addAll(options);
        RunningProcess process = RunningProcess.start(directory, command);
        // A proxy may look up the new pid at once, to identify its caller.
        synchronized (processes) {
            processes.put(name, process);
        }
        return process;
    }

    /** Starts a new node that asks the node {@code via} to become a member. */
    RunningProcess join(String name, String via) {
        prepare(name, via);
        return start(name);
    }

    /** Gives a new node its address; once it is started, it asks the node {@code via} to become a member. */
    void prepare(String name, String via) {
        ports.put(name, FreePorts.next());
        joined.put(name, via);
    }

    /** Forgets a node that has stopped permanently. */
    void forget(String name) {
        ports.remove(name);
        processes.remove(name);
    }

    /** Returns where a node keeps its data. */
    Path data(String name) {
        return directory.resolve("data").resolve(name);
    }

    /** Deletes all that a node keeps, as the loss of its disk does. */
    void wipe(String name) throws IOException {
        try (Stream<Path> files = Files.walk(data(name))) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    RunningProcess process(String name) {
        RunningProcess process = processes.get(name);
        if (process == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return process;
    }

    /** Runs the command line client to its end. */
    RunningProcess client(String... arguments) throws InterruptedException {
        RunningProcess process = beginClient(arguments);
        process.awaitExit(RunningProcess.LIMIT);
        return process;
    }

    RunningProcess beginClient(String... arguments) {
        List<String> command = clientCommand();
        command.addAll(List.of("-e", urls()));
        command.addAll(List.of(arguments));
        return RunningProcess.start(directory, command);
    }

    /** Runs a subcommand of {@code raft-node}, and waits for its exit. */
    RunningProcess tool(String... arguments) throws InterruptedException {
        List<String> command = nodeCommand();
        command.addAll(List.of(arguments));
        RunningProcess process = RunningProcess.start(directory, command);
        process.awaitExit(RunningProcess.LIMIT);
        return process;
    }

    Optional<JsonObject> status(String name) {
        try {
            HttpRequest request = HttpRequest.newBuilder(URI.create(url(name) + "/api/v1/status"))
                    .timeout(Duration.ofSeconds(2))
                    .build();
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return Optional.of(JsonParser.parseString(response.body()).getAsJsonObject());
        } catch (IOException unreachable) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }

    HttpResponse<String> submit(String name, String command) throws IOException, InterruptedException {
        return submit(name, command, "");
    }

    /** Submits a command under an idempotency key, unless that is empty. */
    HttpResponse<String> submit(String name, String command, String key) throws IOException, InterruptedException {
        JsonObject body = new JsonObject();
        body.addProperty("command", command);
        return post(name, "/submit", HttpRequest.BodyPublishers.ofString(body.toString()), key);
    }

    HttpResponse<String> post(String name, String path, String body) throws IOException, InterruptedException {
        return post(name, path, HttpRequest.BodyPublishers.ofString(body), "");
    }

    HttpResponse<String> post(String name, String path, HttpRequest.BodyPublisher body, String key)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url(name) + path))
                .timeout(Duration.ofSeconds(20))
                .POST(body);
        if (!key.isEmpty()) {
            request.header("Idempotency-Key", key);
        }
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Saves the body of a response to a file. */
    Path download(String name, String path, Path file) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(name) + path))
                .timeout(Duration.ofSeconds(60))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofFile(file)).body();
    }

    /** Returns the value of a key as read at a node, empty if it has none. */
    String value(String name, String key) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url(name) + "/api/v1/kv/" + key + "?raw"))
                .timeout(Duration.ofSeconds(20))
                .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        return response.statusCode() == 200 ? response.body() : "";
    }

    /** Returns whether a node's configuration is committed, with no membership change in progress. */
    boolean hasStableConfiguration(String name) {
        return status(name)
                .filter(status -> status.get("configurationIndex").getAsLong()
                        <= status.get("commitIndex").getAsLong())
                .filter(status -> !members(name).containsValue("leaving")
                        && !members(name).containsValue("joining"))
                .isPresent();
    }

    /** Returns the kinds of the members by their URL, as a node sees them. */
    Map<String, String> members(String name) {
        TreeMap<String, String> kinds = new TreeMap<>();
        status(name).ifPresent(status -> status.getAsJsonArray("members")
                .forEach(member -> kinds.put(
                        member.getAsJsonObject().get("url").getAsString(),
                        member.getAsJsonObject().get("kind").getAsString())));
        return kinds;
    }

    /** Waits for a leader that all running nodes agree on, and returns its name. */
    String awaitLeader() throws InterruptedException {
        String[] leader = new String[1];
        await("a leader that every running node follows", () -> {
            List<String> leaders = new ArrayList<>();
            for (String name : names()) {
                RunningProcess process = processes.get(name);
                if (process != null && process.isAlive()) {
                    leaders.add(status(name).map(RealCluster::leaderUrl).orElse(""));
                }
            }
            if (leaders.isEmpty()) {
                throw new AssertionError("no node runs any more; they said:\n" + logs());
            }
            String first = leaders.get(0);
            leader[0] = names().stream()
                    .filter(name -> advertised(name).equals(first))
                    .findFirst()
                    .orElse("");
            return !first.isEmpty() && leaders.stream().allMatch(first::equals);
        });
        return leader[0];
    }

    private static String leaderUrl(JsonObject status) {
        return status.has("leader") && status.get("leader").isJsonObject()
                ? status.getAsJsonObject("leader").get("url").getAsString()
                : "";
    }

    /** Waits until {@code name} has applied at least {@code index}. */
    void awaitApplied(String name, long index) throws InterruptedException {
        await(name + " to apply index " + index, () -> status(name)
                .map(status -> status.get("appliedIndex").getAsLong() >= index)
                .orElse(false));
    }

    void await(String what, BooleanSupplier condition) {
        try {
            Awaitility.await(what).atMost(RunningProcess.LIMIT).until(condition::getAsBoolean);
        } catch (ConditionTimeoutException inVain) {
            throw new AssertionError("waited in vain for " + what + "; the nodes said:\n" + logs(), inVain);
        }
    }

    String logs() {
        StringBuilder all = new StringBuilder();
        processes.forEach((name, process) -> all.append("---- ")
                .append(name)
                .append('\n')
                .append(process.text())
                .append('\n'));
        return all.toString();
    }

    @Override
    public void close() {
        processes.values().forEach(RunningProcess::close);
    }
}
