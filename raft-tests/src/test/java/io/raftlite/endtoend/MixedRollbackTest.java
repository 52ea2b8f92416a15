package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The earlier release opens directories that have been through every operation of this one. It does so once from the log and once
 * from a snapshot, because the two hold the same facts in different forms.
 */
@Tag("mixed")
@ExtendWith(SkipReason.class)
@Timeout(60 * 60)
class MixedRollbackTest {
    private static final int SEGMENT_MIB = 16;

    private static EarlierVersion earlier;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private RealCluster cluster;

    /** The path of each log with a counter {@code n}, such as {@code /groups/orders}. */
    private final List<String> logs = new ArrayList<>();

    private int keys;

    @BeforeAll
    static void buildTheEarlierVersion() throws Exception {
        earlier = EarlierVersion.build();
    }

    @AfterEach
    void endAll() {
        cluster.close();
    }

    @Test
    void a_cluster_goes_back() throws Exception {
        cluster = new RealCluster(directory, 1);
        found();
        logs.add("");
        awaitHealth();
        increment("", nextKey());
        Path foreign = backUp("", "foreign.raft");
        cluster.process("A").kill();
        cluster.wipe("A");
        cluster.options("--restore", foreign.toString());
        cluster.start("A");
        cluster.options();
        awaitHealth();
        goBack();

        cluster.join("B", "A");
        cluster.await("B to vote", () -> "voter".equals(cluster.members("A").get(cluster.url("B"))));
        restore("", foreign);
        increment("", nextKey());
        restore("", backUp("", "own.raft"));
        for (int mib = 0; mib <= SEGMENT_MIB; mib++) {
            post("/submit", "{\"command\":\"SET large=" + "x".repeat(1_000_000) + "\"}");
        }
        post("/api/v1/txn", "{\"then\":[{\"set\":\"t\",\"value\":\"v\"}]}");
        String lease = post("/api/v1/leases", "{\"ttl\":\"1h\"}").get("lease").getAsString();
        requireOk(cluster.post(
                "A", "/api/v1/locks/job?lease=" + lease, HttpRequest.BodyPublishers.ofString("holder"), "job"));
        post("/api/v1/sessions", "");
        goBack();
        snapshot();
        goBack();

        lose("B");
        cluster.process("A").kill();
        cluster.requireTool(
                "recover", "--members", "A", "--data", cluster.data("A").toString(), "--yes");
        restart(Jars.nodeJar());
        goBack();
        snapshot();
        goBack();
    }

    @Test
    void a_cluster_with_groups_goes_back() throws Exception {
        cluster = new RealCluster(directory, 3, "--groups");
        found();
        awaitHealth();
        client("groups create orders --on A,B");
        increment("/groups/orders", nextKey());
        Path backup = backUp("/groups/orders", "orders.raft");
        client("groups create copy --on A,B,C --restore " + backup);
        logs.addAll(List.of("/groups/orders", "/groups/copy"));
        restore("/groups/orders", backup);
        client("groups move orders B C");
        client("groups create carts");
        client("groups delete carts --yes");
        client("drain B");
        goBack();
        snapshot();
        goBack();

        // Only orders loses its majority. This release applies the plan.
        lose("C");
        client("recover --lost C --yes");
        // The next --peers omit C. A node with one other voter refuses that while it still knows C as a member.
        for (String name : cluster.names()) {
            cluster.await(
                    name + " to remove C from the catalog",
                    () -> cluster.members(name, "_catalog").size() == 2);
        }
        restart(Jars.nodeJar());
        goBack();

        // All groups lose their majority. The earlier release finds the plan.
        cluster.await(
                "the first plan to add B", () -> cluster.members("A", "orders").size() == 2);
        cluster.awaitSettled();
        String key = nextKey();
        List<String> counts = incrementAll(key);
        lose("B");
        client("recover --lost B --yes");
        restart(earlier.nodeJar());
        assertThat(incrementAll(key)).isEqualTo(counts);
    }

    private void found() {
        cluster.useIds();
        cluster.startAll();
    }

    /** Kills all nodes right after a command with a key. The earlier release knows its result, and this one knows the next. */
    private void goBack() throws Exception {
        for (Path jar : List.of(earlier.nodeJar(), Jars.nodeJar())) {
            String key = nextKey();
            List<String> counts = incrementAll(key);
            restart(jar);
            assertThat(incrementAll(key)).isEqualTo(counts);
            assertThat(incrementAll(nextKey()))
                    .isEqualTo(counts.stream()
                            .map(count -> String.valueOf(Long.parseLong(count) + 1))
                            .toList());
        }
    }

    private void restart(Path jar) throws InterruptedException {
        for (String name : cluster.names()) {
            cluster.process(name).kill();
            cluster.version(name, () -> jar);
        }
        cluster.startAll();
        awaitHealth();
    }

    private void lose(String name) throws InterruptedException {
        cluster.process(name).kill();
        cluster.forget(name);
    }

    private void snapshot() throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(logs);
        if (!logs.contains("")) {
            all.add("/groups/_catalog");
        }
        for (String log : all) {
            for (String name : cluster.names()) {
                if (Files.exists(Path.of(cluster.data(name) + log))) {
                    requireOk(cluster.post(name, log + "/api/v1/snapshot", ""));
                }
            }
        }
    }

    private String nextKey() {
        return "key-" + ++keys;
    }

    private List<String> incrementAll(String key) throws IOException, InterruptedException {
        List<String> counts = new ArrayList<>();
        for (String log : logs) {
            counts.add(increment(log, key));
        }
        return counts;
    }

    private String increment(String log, String key) throws IOException, InterruptedException {
        HttpRequest.BodyPublisher command = HttpRequest.BodyPublishers.ofString("{\"command\":\"INCR n\"}");
        return requireOk(cluster.post("A", log + "/submit", command, key))
                .get("result")
                .getAsString();
    }

    private Path backUp(String log, String file) throws IOException, InterruptedException {
        return cluster.download("A", log + "/api/v1/backup", directory.resolve(file));
    }

    private void restore(String log, Path backup) throws IOException, InterruptedException {
        requireOk(cluster.post("A", log + "/api/v1/restore?force=true", HttpRequest.BodyPublishers.ofFile(backup), ""));
    }

    private JsonObject post(String path, String body) throws IOException, InterruptedException {
        return requireOk(cluster.post("A", path, body));
    }

    private JsonObject requireOk(HttpResponse<String> response) {
        assertThat(response.statusCode())
                .as(() -> response.uri() + ": " + response.body() + "\n" + cluster.logs())
                .isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    private void awaitHealth() throws InterruptedException {
        client("health --wait 1m --all");
    }

    private void client(String words) throws InterruptedException {
        ClientRun client = cluster.client(("--timeout=50s " + words).split(" ", -1));
        assertThat(client.exitCode())
                .as(() -> client.text() + "\n" + cluster.logs())
                .isZero();
    }
}
