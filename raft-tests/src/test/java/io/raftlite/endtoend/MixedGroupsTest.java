package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Nodes with groups, of this version and an earlier one, on the same links. */
@Tag("mixed")
@ExtendWith(SkipReason.class)
@Timeout(60 * 60)
class MixedGroupsTest {
    private static final int GROUPS = 6;
    private static final String PROGRAM = """
            import io.raftlite.node.*;
            import java.net.URI;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.Map;

            public class Shop {
                public static void main(String[] args) throws Exception {
                    var nodes = Map.of("0", URI.create(args[1]), "1", URI.create(args[2]), "2", URI.create(args[3]));
                    RaftGroups shop = RaftGroups.start(NodeConfig.builder("shop", args[0], nodes)
                            .data(Path.of(args[0])).electionTimeout(Duration.ofSeconds(1)).build());
                    for (int group = 0; group < Integer.parseInt(args[4]); group++) {
                        shop.store("g" + group);
                    }
                }
            }
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<String> urls =
            FreePorts.find(3).stream().map(port -> "http://127.0.0.1:" + port).toList();
    private final Map<Integer, RunningProcess> nodes = new TreeMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private int written;

    /** The nodes with run-time groups. */
    private RealCluster cluster;

    @BeforeEach
    void choosePorts() {
        cluster = new RealCluster(directory, 4, "--groups");
        cluster.useIds();
    }

    @AfterEach
    void endAll() {
        nodes.values().forEach(RunningProcess::close);
        cluster.close();
    }

    /** A and B run the earlier release. Each client talks to a node of the other release. All rounds use the same name. */
    @Test
    void groups_are_created_moved_and_deleted_under_leaders_of_either_release() throws Exception {
        EarlierVersion earlier = EarlierVersion.build();
        cluster.version("A", earlier::nodeJar);
        cluster.version("B", earlier::nodeJar);
        cluster.startAll();
        Client current = new Client(Jars.clientJar(), "B");
        current.run("health --wait 1m --all");

        for (String catalogLeader : List.of("A", "C")) {
            for (String groupLeader : List.of("A", "C")) {
                current.run("--group _catalog transfer " + catalogLeader);
                createMoveAndDelete(current, groupLeader);
                createMoveAndDelete(new Client(earlier.clientJar(), "D"), groupLeader);
            }
        }
    }

    private void createMoveAndDelete(Client client, String leader) throws InterruptedException {
        client.run("groups create orders --on A,B,C");
        client.run("health --wait 1m --all");
        client.run("--group orders transfer " + leader);
        assertThat(client.run("--group orders incr count")).isEqualTo("1");
        client.run("groups move orders B D");
        awaitDataOnlyAt("orders", "A", "C", "D");
        client.run("groups move orders D B");
        client.run("groups move orders " + leader + " D");
        assertThat(client.run("--group orders incr count")).isEqualTo("2");
        client.run("groups delete orders --yes");
        awaitDataOnlyAt("orders");
    }

    /** Each restart follows a kill, and a delete: so the earlier release also starts beside the trash of this one. */
    @Test
    void run_time_groups_are_upgraded_node_by_node_and_go_back() throws Exception {
        EarlierVersion earlier = EarlierVersion.build();
        cluster.names().forEach(name -> cluster.version(name, earlier::nodeJar));
        cluster.startAll();
        new Client(earlier.clientJar(), "A").run("groups create orders --on A,B,C");

        for (Path jar : List.of(Jars.nodeJar(), earlier.nodeJar())) {
            for (String name : cluster.names()) {
                cluster.process(name).kill();
                cluster.version(name, () -> jar);
                cluster.start(name);
                Client client = new Client(Jars.clientJar(), name);
                client.run("health --wait 1m --all");
                client.run("--group _catalog transfer " + name);
                assertThat(client.run("--group orders incr count")).isEqualTo("" + ++written);
                client.run("groups create carts");
                assertThat(client.run("--group carts incr count")).isEqualTo("1");
                client.run("groups delete carts --yes");
                awaitDataOnlyAt("carts");
            }
        }

        new Client(earlier.clientJar(), "A").run("doctor");
    }

    private void awaitDataOnlyAt(String group, String... names) {
        cluster.await(
                "the data of " + group + " to be only at " + List.of(names),
                () -> cluster.names().stream()
                        .filter(name -> Files.exists(cluster.data(name).resolve("groups/" + group)))
                        .toList()
                        .equals(List.of(names)));
    }

    /** The command line client of one release, with the address of one node. */
    private final class Client {
        private final Path jar;
        private final String node;

        Client(Path jar, String node) {
            this.jar = jar;
            this.node = node;
        }

        /** Runs a command that must succeed, and returns what it prints. */
        String run(String words) throws InterruptedException {
            String line = "--timeout=50s -e " + cluster.url(node) + " " + words;
            ClientRun client = ClientRun.ofRelease(jar, directory, List.of(line.split(" ", -1)));
            assertThat(client.exitCode())
                    .as(() -> words + ": " + client.text() + "\n" + cluster.logs())
                    .isZero();
            return client.text();
        }
    }

    @Test
    void fixed_groups_are_upgraded_node_by_node_and_go_back_after_crashes() throws Exception {
        Path earlier = EarlierVersion.build().nodeJar();
        for (Path jar : List.of(earlier, Jars.nodeJar())) {
            JavaPrograms.compile(List.of(PROGRAM), jar.toString(), EarlierVersion.classesFor(jar, directory));
        }
        for (int node = 0; node < urls.size(); node++) {
            start(node, earlier);
        }
        writeThroughEachNode();

        for (Path jar : List.of(Jars.nodeJar(), earlier)) {
            for (int node = 0; node < urls.size(); node++) {
                nodes.get(node).kill();
                start(node, jar);
                writeThroughEachNode();
            }
        }
    }

    private void start(int node, Path jar) {
        List<String> command = Jars.nodeJava(jar);
        command.addAll(List.of(
                "-cp", jar + File.pathSeparator + EarlierVersion.classesFor(jar, directory), "Shop", "" + node));
        command.addAll(urls);
        command.add("" + GROUPS);
        nodes.put(node, RunningProcess.start(directory, command));
    }

    /** Two of three writes are forwarded. Each is read at the next node, and so is the first. */
    private void writeThroughEachNode() {
        for (int node = 0; node < urls.size(); node++) {
            String value = "v" + ++written + ".";
            for (int group = 0; group < GROUPS; group++) {
                send(request(node, group, written).PUT(HttpRequest.BodyPublishers.ofString(value)));
                int next = (node + 1) % urls.size();
                assertThat(send(request(next, group, written))).contains(value);
                assertThat(send(request(next, group, 1))).contains("v1.");
            }
        }
    }

    private HttpRequest.Builder request(int node, int group, int key) {
        return HttpRequest.newBuilder(URI.create(urls.get(node) + "/groups/g" + group + "/api/v1/kv/k" + key))
                .timeout(RunningProcess.LIMIT);
    }

    /** Waits until the node runs and the group has a leader, and returns the response. */
    private String send(HttpRequest.Builder request) {
        return Awaitility.await()
                .atMost(RunningProcess.LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () -> http.send(request.build(), HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() < 500)
                .body();
    }
}
