package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.DataCheck;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.ports.FreePorts;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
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
import org.jspecify.annotations.Nullable;

/**
 * A cluster of real processes, on free ports of this machine or on a {@link Host}. They run the built jar, with or without groups, or
 * a {@link Program}. A test can kill, pause, cut off and damage each of them.
 */
public final class RealCluster implements AutoCloseable {
    /**
     * Where a node runs.
     *
     * @param address where it is reached
     * @param commandPrefix the words before a command that run it on this host
     */
    record Host(String address, List<String> commandPrefix) {
        static final Host HERE = new Host("localhost", List.of());
    }

    /** Starts a member that is not the built jar. */
    public interface Program {
        /** Starts the member of this name; the cluster knows its address, and where its data belongs. */
        RunningProcess start(RealCluster cluster, String name);
    }

    private static final HttpClient HTTP = ClusterProbe.PLAIN.http();

    private final Path directory;
    private List<String> options;
    private final TreeMap<String, Integer> ports = new TreeMap<>();
    private final TreeMap<String, Host> hosts = new TreeMap<>();
    private final TreeMap<String, RunningProcess> processes = new TreeMap<>();
    private final TreeMap<String, String> joined = new TreeMap<>();
    private final TreeMap<String, String> advertised = new TreeMap<>();
    private final List<RunningProcess> started = new ArrayList<>();
    private @Nullable Program program;
    private @Nullable ProxyNetwork network;
    private @Nullable RaftClient javaClient;
    private boolean hasIds;
    private boolean usesArchive = true;
    private String heap = Jars.HEAP;
    private final TreeMap<String, Supplier<Path>> versions = new TreeMap<>();

    public RealCluster(Path directory, int size, String... options) {
        this(directory, FreePorts.find(size), options);
    }

    /** Creates a cluster on ports that a document has been given. */
    RealCluster(Path directory, List<Integer> free, String... options) {
        this.directory = directory;
        this.options = List.of(options);
        free.forEach(port -> ports.put(String.valueOf((char) ('A' + ports.size())), port));
    }

    /** Runs this program instead of the built jar, from the next start of each node on. */
    public RealCluster running(Program member) {
        program = member;
        return this;
    }

    /** Returns the network between the nodes, in which links can be cut. The first call must precede the first start. */
    ProxyNetwork network() {
        if (network == null) {
            network = new ProxyNetwork(this);
        }
        return network;
    }

    public Path directory() {
        return directory;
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

    List<String> names() {
        return List.copyOf(ports.keySet());
    }

    /** Returns a node that is not {@code name}. */
    String otherThan(String name) {
        return names().stream().filter(other -> !other.equals(name)).findFirst().orElseThrow();
    }

    public String url(String name) {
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
    public void advertise(String name, String url) {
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

    public int port(String name) {
        return ports.get(name);
    }

    String urls() {
        return names().stream().map(this::url).collect(Collectors.joining(","));
    }

    /** Starts all nodes, and returns the first at once. Most tests need {@link #startSettled} instead. */
    RunningProcess startAll() {
        names().forEach(this::start);
        return processes.firstEntry().getValue();
    }

    /** Starts all nodes, and waits until the cluster {@linkplain #awaitSettled has settled}. */
    void startSettled() {
        startAll();
        awaitSettled(names());
    }

    /** Starts a node with the same line as the first time, unless {@link #options} were given since. */
    public RunningProcess start(String name) {
        RunningProcess process =
                program == null ? RunningProcess.start(directory, command(name)) : program.start(this, name);
        // A proxy may look up the new pid at once, to identify its caller.
        synchronized (processes) {
            processes.put(name, process);
        }
        started.add(process);
        return process;
    }

    private List<String> command(String name) {
        List<String> command = new ArrayList<>(host(name).commandPrefix());
        Path jar = versions.getOrDefault(name, Jars::nodeJar).get();
        command.addAll(
                usesArchive
                        ? Jars.nodeCommand(jar)
                        : List.of(Jars.java(), Jars.C1_ONLY, Jars.HEAP, "-jar", jar.toString()));
        command.replaceAll(option -> option.equals(Jars.HEAP) ? heap : option);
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
        return command;
    }

    /** Returns the arguments from which {@link #config} makes the settings of a {@link Program}. */
    public List<String> arguments(String name) {
        List<String> arguments = new ArrayList<>(List.of(name, advertised(name), String.valueOf(port(name))));
        names().stream()
                .filter(member -> !joined.containsKey(member))
                .forEach(founder -> arguments.add(founder + "=" + advertised(founder)));
        return arguments;
    }

    /** Returns the settings of a program that was started with {@link #arguments}. One that is no founder joins the first founder. */
    public static NodeConfig.Builder config(String cluster, List<String> arguments) {
        TreeMap<String, URI> founders = new TreeMap<>();
        for (String founder : arguments.subList(3, arguments.size())) {
            String[] parts = founder.split("=", 2);
            founders.put(parts[0], URI.create(parts[1]));
        }
        String name = arguments.get(0);
        NodeConfig.Builder config = founders.containsKey(name)
                ? NodeConfig.builder(cluster, name, founders)
                : NodeConfig.joining(
                        name,
                        URI.create(arguments.get(1)),
                        founders.firstEntry().getValue());
        return config.listen("127.0.0.1", Integer.parseInt(arguments.get(2)));
    }

    /** Starts a new node that asks the node {@code via} to become a member. */
    RunningProcess join(String name, String via) {
        prepare(name, via);
        return start(name);
    }

    /** Gives a new node its address; once it is started, it asks the node {@code via} to become a member. */
    public void prepare(String name, String via) {
        ports.put(name, FreePorts.next());
        rejoin(name, via);
    }

    /** Lets a node that has an address ask the node {@code via} to become a member, from its next start on. */
    void rejoin(String name, String via) {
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
    public void wipe(String name) throws IOException {
        delete(data(name));
    }

    public static void delete(Path tree) throws IOException {
        try (Stream<Path> files = Files.walk(tree)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    /** Stops a process without its knowledge, as a long pause of its machine does. Its port still accepts connections. */
    void pause(String name) throws InterruptedException {
        process(name).signal("STOP");
    }

    void resume(String name) throws InterruptedException {
        process(name).signal("CONT");
    }

    /** Returns the files of a node whose names end with this text, in the order of their paths. The node may delete some meanwhile. */
    List<Path> files(String name, String ending) {
        return files(data(name).toFile())
                .filter(file -> file.toString().endsWith(ending))
                .sorted()
                .toList();
    }

    private static Stream<Path> files(File directory) {
        File[] children = directory.listFiles();
        return children == null
                ? Stream.of(directory.toPath())
                : Stream.of(children).flatMap(RealCluster::files);
    }

    /** Changes the byte in the middle of a file. */
    static void damage(Path file) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(bytes.length() / 2);
            int before = bytes.read();
            bytes.seek(bytes.length() / 2);
            bytes.write(~before);
        }
    }

    public RunningProcess process(String name) {
        RunningProcess process = processes.get(name);
        if (process == null) {
            throw new IllegalStateException(name + " was never started");
        }
        return process;
    }

    /** Runs the command line client to its end, in this JVM if it can. After an administrative command, the cluster settles. */
    ClientRun client(String... arguments) throws InterruptedException {
        return ClientRun.of(directory, withEndpoints(arguments), Map.of());
    }

    /** Like {@link #client}, for a cluster that cannot settle, or a test of what happens before it has. */
    ClientRun clientWithoutSettling(String... arguments) throws InterruptedException {
        return ClientRun.withoutSettling(directory, withEndpoints(arguments), Map.of());
    }

    private List<String> withEndpoints(String... arguments) {
        return Stream.concat(Stream.of("-e", urls()), Stream.of(arguments)).toList();
    }

    /** Runs the command line client, which must succeed. */
    void requireClient(String... arguments) throws InterruptedException {
        ClientRun client = client(arguments);
        assertThat(client.exitCode()).as(client.text()).isZero();
    }

    /** Runs a subcommand of {@code raft-node}, which must succeed. */
    void requireTool(String... arguments) throws InterruptedException {
        RunningProcess process = tool(arguments);
        assertThat(process.exitCode()).as(process.text()).isZero();
    }

    /** Returns a client of the founders, which is closed with this cluster. */
    RaftClient javaClient() {
        if (javaClient == null) {
            javaClient = RaftClient.builder()
                    .endpoints(names().stream()
                            .filter(name -> !joined.containsKey(name))
                            .map(name -> URI.create(url(name)))
                            .toList())
                    .timeout(RunningProcess.LIMIT)
                    .build();
        }
        return javaClient;
    }

    /** Starts the command line client as a process, for a test that acts while it runs. */
    RunningProcess beginClient(String... arguments) {
        List<String> command = Jars.clientCommand();
        command.addAll(withEndpoints(arguments));
        return RunningProcess.start(directory, command);
    }

    /** Runs a subcommand of {@code raft-node}, and waits for its exit. */
    RunningProcess tool(String... arguments) throws InterruptedException {
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of(arguments));
        RunningProcess process = RunningProcess.start(directory, command);
        process.awaitExit(RunningProcess.LIMIT);
        return process;
    }

    Optional<JsonObject> status(String name) {
        return status(name, "");
    }

    private Optional<JsonObject> status(String name, String groupPath) {
        return get(name, groupPath + "/api/v1/status", Duration.ofSeconds(2))
                .map(response -> JsonParser.parseString(response.body()).getAsJsonObject());
    }

    /** Returns the response of a node; empty if there is none in time. */
    Optional<HttpResponse<String>> get(String name, String path, Duration timeout) {
        return ClusterProbe.PLAIN.get(url(name) + path, timeout);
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

    /** Returns the kinds of the members by their URL, as a node sees them. */
    Map<String, String> members(String name) {
        return kinds(status(name));
    }

    /** Like {@link #members(String)}, for one group; empty while the node does not run it. */
    Map<String, String> members(String name, String group) {
        return kinds(status(name, "/groups/" + group).filter(status -> status.has("members")));
    }

    private static Map<String, String> kinds(Optional<JsonObject> response) {
        TreeMap<String, String> kinds = new TreeMap<>();
        response.ifPresent(status -> status.getAsJsonArray("members")
                .forEach(member -> kinds.put(
                        member.getAsJsonObject().get("url").getAsString(),
                        member.getAsJsonObject().get("kind").getAsString())));
        return kinds;
    }

    /**
     * Waits until the running nodes have nothing left to do by themselves, so that a test may act on any of them. In each group:
     *
     * <ul>
     *   <li>they are members, follow one leader, and are ready or drained;
     *   <li>they have applied all that was committed before this call;
     *   <li>they know the latest configuration as committed, no member joins or leaves, and they are bound to their disks.
     * </ul>
     *
     * <p>With a catalog, they have also registered there and deleted their leftovers, each standby has every group, and no group is
     * being created or moved. The catalog has recorded each removal. The balancer may still transfer leaderships. The nodes must respond without TLS and tokens.
     */
    void awaitSettled() {
        awaitSettled(pids().keySet().stream().sorted().toList());
    }

    private void awaitSettled(List<String> running) {
        assertThat(running).as(this::logs).isNotEmpty();
        SettledCheck.awaitNodes(running.stream().map(this::url).toList(), () -> "the nodes said:\n" + logs());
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

    /** Returns whether {@code /readyz} of a node is 200. */
    public boolean isReady(String name) {
        return get(name, "/readyz", Duration.ofSeconds(2))
                .filter(response -> response.statusCode() == 200)
                .isPresent();
    }

    void awaitReady(String name) {
        await(name + " to be ready", () -> isReady(name));
    }

    /** Waits until this many members of a group have applied the log, and asserts that they have the same data. */
    static void requireSameData(RaftClient group, int members) {
        DataCheck check = Awaitility.await()
                .atMost(RunningProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .until(() -> group.admin().checkData(), found -> found.compared() == members);
        assertThat(check.differing()).isEmpty();
    }

    /** Waits until {@code name} has applied at least {@code index}. */
    void awaitApplied(String name, long index) throws InterruptedException {
        await(
                name + " to apply index " + index,
                () -> status(name)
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

    /** Returns the lines of all processes, also of those that have ended. */
    List<String> lines() {
        return started.stream().flatMap(process -> process.lines().stream()).toList();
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
        if (javaClient != null) {
            javaClient.close();
        }
        started.forEach(RunningProcess::close);
        if (network != null) {
            network.close();
        }
    }
}
