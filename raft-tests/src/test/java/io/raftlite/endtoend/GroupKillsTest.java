package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Five processes with TLS and tokens create, move and delete groups under load, while they are killed. */
@Tag("nemesis")
@Tag("kills")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class GroupKillsTest {
    private static final List<String> NAMES = List.of("A", "B", "C", "D", "E", "F");
    private static final List<String> FOUNDERS = NAMES.subList(0, 5);
    private static final int GROUPS = Integer.getInteger("raft.groups", 50);
    private static final int BATCH = 10;
    private static final Duration WAIT = Duration.ofMinutes(2);

    /** An operation, and what the test records when it is done. */
    private record Operation(String what, Callable<Boolean> attempt, Runnable onDone) {}

    @TempDir
    Path directory;

    private final long seed = Long.getLong("raft.seed", new Random().nextInt(1_000_000));
    private final Random random = new Random(seed);
    private final List<Integer> ports = FreePorts.find(NAMES.size());
    private final Map<String, RunningProcess> nodes = new TreeMap<>();

    /** The nodes of each group, after the operations that are done. */
    private final Map<String, List<String>> placement = new TreeMap<>();

    private final List<String> live = new ArrayList<>(FOUNDERS);
    private final List<Operation> batch = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private RaftClient client;
    private GroupLoad load;
    private int operations;
    private int kills;

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        nodes.values().forEach(RunningProcess::close);
        for (Map.Entry<String, RunningProcess> node : nodes.entrySet()) {
            Files.writeString(
                    Path.of("target", "group-kills-" + node.getKey() + ".log"),
                    node.getValue().text());
        }
    }

    @Test
    void fifty_groups_are_created_moved_and_deleted_and_a_node_is_replaced_without_a_lost_write() throws Exception {
        System.out.println("-Draft.seed=" + seed + " repeats the choices of this run");
        createSecrets();
        FOUNDERS.forEach(this::start);
        try (RaftClient administrator = client("admin");
                RaftClient writer = client("write");
                GroupLoad writes = new GroupLoad(writer)) {
            client = administrator;
            load = writes;
            for (int i = 0; i < GROUPS; i++) {
                create("g" + i);
            }
            finish();
            requireRefused(writer.admin());
            for (String group : List.copyOf(placement.keySet())) {
                move(group, oneOf(placement.get(group)));
            }
            finish();
            replace(oneOf(live));
            awaitOnlyPlacedData();
            for (String group : List.copyOf(placement.keySet())) {
                delete(group);
            }
            finish();
            awaitOnlyPlacedData();
            assertThat(client.admin().groups()).isEmpty();
            System.out.println(operations + " operations, " + kills + " kills, " + load.verified() + " writes found");
        }
    }

    private void createSecrets() throws Exception {
        List<String> certificates = new ArrayList<>(List.of("certs", "--out", "certs"));
        NAMES.forEach(name -> certificates.add(name + "=localhost"));
        run(certificates);
        List<String> hashes = new ArrayList<>();
        for (String role : List.of("admin", "write")) {
            List<String> lines = run(List.of("token", "--name", role, "--role", role));
            Files.writeString(directory.resolve(role + ".token"), lines.get(0));
            hashes.add(lines.get(1));
        }
        Files.write(directory.resolve("tokens.txt"), hashes);
    }

    private List<String> run(List<String> arguments) throws InterruptedException {
        List<String> command = Jars.nodeCommand();
        command.addAll(arguments);
        RunningProcess process = RunningProcess.start(directory, command);
        assertThat(process.awaitExit(RunningProcess.LIMIT)).as(process.text()).isZero();
        return process.lines();
    }

    private URI url(String name) {
        return URI.create("https://localhost:" + ports.get(NAMES.indexOf(name)));
    }

    private void start(String name) {
        List<String> command = Jars.nodeCommand();
        command.addAll(
                List.of("--groups", "--id", name, "--port", "" + url(name).getPort(), "--data", name));
        command.addAll(List.of("--tls-cert", "certs/" + name + ".pem", "--tls-key", "certs/" + name + ".key"));
        command.addAll(List.of("--tls-ca", "certs/ca.pem", "--tokens", "tokens.txt"));
        String peers = FOUNDERS.stream()
                .filter(peer -> !peer.equals(name))
                .map(peer -> peer + "=" + url(peer))
                .collect(Collectors.joining(","));
        command.addAll(
                FOUNDERS.contains(name)
                        ? List.of("--peers", peers)
                        : List.of("--join", url(live.get(0)).toString()));
        nodes.put(name, RunningProcess.start(directory, command));
    }

    private RaftClient client(String role) {
        return RaftClient.builder()
                .endpoints(NAMES.stream().map(this::url).toList())
                .authorities(directory.resolve("certs/ca.pem"))
                .tokenFile(directory.resolve(role + ".token"))
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    private void requireRefused(ClusterAdmin writer) {
        List<Runnable> attempts = List.of(
                () -> writer.createGroup("own", "store", List.of(), WAIT),
                () -> writer.moveGroup("g0", placement.get("g0").get(0), free("g0"), WAIT),
                () -> writer.deleteGroup("g0", WAIT));
        for (Runnable attempt : attempts) {
            assertThatThrownBy(attempt::run)
                    .isInstanceOf(RaftClientException.class)
                    .hasMessageContaining("admin");
        }
    }

    private void create(String group) throws Exception {
        List<String> shuffled = new ArrayList<>(live);
        Collections.shuffle(shuffled, random);
        List<String> on = new ArrayList<>(shuffled.subList(0, 3));
        operate("create " + group + on, () -> client.admin().createGroup(group, "store", on, WAIT), () -> {
            placement.put(group, on);
            load.add(group);
        });
    }

    private void move(String group, String from) throws Exception {
        String to = free(group);
        operate("move " + group + " " + from + " " + to, () -> client.admin().moveGroup(group, from, to, WAIT), () -> {
            placement.get(group).remove(from);
            placement.get(group).add(to);
        });
    }

    private void delete(String group) throws Exception {
        load.verify(group);
        operate("delete " + group, () -> client.admin().deleteGroup(group, WAIT), () -> {
            load.remove(group);
            placement.remove(group);
        });
    }

    /**
     * Replaces a node that is permanently dead. No other one is killed before each group has three live members again.
     */
    private void replace(String dead) throws Exception {
        nodes.get(dead).kill();
        live.remove(dead);
        start("F");
        RaftClient catalog = client.group("_catalog");
        repeat("F to join", () -> catalog.admin().members().find("F").isPresent());
        live.add("F");
        for (String group : List.copyOf(placement.keySet())) {
            if (placement.get(group).contains(dead)) {
                move(group, dead);
            }
        }
        finish();
        repeat(
                "the removal of " + dead,
                () -> catalog.admin().members().find(dead).isEmpty()
                        || catalog.admin().remove(dead).find(dead).isEmpty());
    }

    private void operate(String what, Callable<Boolean> attempt, Runnable onDone) throws Exception {
        batch.add(new Operation(what, attempt, onDone));
        if (batch.size() == BATCH) {
            finish();
        }
    }

    /** Runs the collected operations at the same time, until they are done. Meanwhile a node is killed, and started again. */
    private void finish() throws Exception {
        if (batch.isEmpty()) {
            return;
        }
        List<Future<?>> open = new ArrayList<>();
        batch.forEach(operation -> open.add(threads.submit(() -> repeat(operation.what(), operation.attempt()))));
        if (placement.values().stream().allMatch(live::containsAll)) {
            String victim = oneOf(live);
            Executor later = CompletableFuture.delayedExecutor(random.nextInt(1_500), TimeUnit.MILLISECONDS);
            CompletableFuture.runAsync(nodes.get(victim)::close, later).join();
            start(victim);
            kills++;
        }
        for (Future<?> operation : open) {
            operation.get();
        }
        batch.forEach(operation -> operation.onDone().run());
        operations += batch.size();
        System.out.println("done: " + batch.stream().map(Operation::what).toList());
        batch.clear();
    }

    private void repeat(String what, Callable<Boolean> operation) {
        await(what + ", with the seed " + seed)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(WAIT.multipliedBy(2))
                .ignoreExceptionsInstanceOf(RaftClientException.class)
                .until(operation);
    }

    private String oneOf(List<String> names) {
        return names.get(random.nextInt(names.size()));
    }

    private String free(String group) {
        return oneOf(live.stream()
                .filter(node -> !placement.get(group).contains(node))
                .toList());
    }

    private void awaitOnlyPlacedData() {
        for (String node : live) {
            List<String> placed = placement.keySet().stream()
                    .filter(group -> placement.get(group).contains(node))
                    .toList();
            await().atMost(WAIT).untilAsserted(() -> {
                try (Stream<Path> groups = Files.list(directory.resolve(node).resolve("groups"))) {
                    assertThat(groups.map(group -> group.getFileName().toString())
                                    .filter(name -> !name.equals("_catalog") && !name.startsWith(".trash-")))
                            .as("the data of " + node)
                            .containsExactlyInAnyOrderElementsOf(placed);
                }
            });
        }
    }
}
