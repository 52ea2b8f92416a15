package io.raftlite.endtoend;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.RaftException;
import io.raftlite.bench.SqliteMachine;
import io.raftlite.client.Examination;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Three nodes with SQLite, each on a file system in memory whose size the scenario changes. The exit code is 0 if all holds. */
final class SmallDisksScenario {
    private static final List<String> NODES = List.of("A", "B", "C");
    private static final String GROUP = "rows";
    private static final Duration WAIT = Duration.ofMinutes(2);
    private static final long MIB = 1 << 20;
    private static final int FIRST_ROWS = 200;
    private static final int ROW_BYTES = 500_000;

    private final Path directory;
    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();
    private final Map<String, MountedFileSystem> disks = new TreeMap<>();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private long rows;

    private SmallDisksScenario(Path directory) {
        this.directory = directory;
    }

    public static void main(String[] arguments) {
        try {
            SmallDisksScenario scenario = new SmallDisksScenario(Path.of(arguments[0]));
            scenario.fillDatabaseWhileCIsDown();
            scenario.returnAt60Percent();
            scenario.backUpAndRestoreAt90Percent();
            scenario.haltAndResumeAt100Percent();
            scenario.snapshotAStoreAt90Percent();
        } catch (Throwable failure) {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
        Runtime.getRuntime().halt(0);
    }

    private void fillDatabaseWhileCIsDown() throws Exception {
        for (String name : NODES) {
            nodes.reserveAt("http://127.0.0.1", name);
            disks.put(name, MountedFileSystem.memory(disk(name), name.equals("C") ? "100m" : "400m"));
        }
        for (String name : NODES) {
            start(name);
        }
        assertThat(nodes.get("A").create(GROUP, GROUP, Set.of(), WAIT).get(3, MINUTES))
                .isTrue();
        await("C has the group", () -> nodes.get("C").find(GROUP).isPresent());
        nodes.stop("C");
        for (int i = 0; i < FIRST_ROWS; i++) {
            write(ROW_BYTES);
        }
    }

    private void returnAt60Percent() throws Exception {
        useUp("A", 60);
        useUp("B", 60);

        start("C");

        await("doctor names the missing space", () -> doctor().matches("(?s).*of [AB] lacks \\d+ MiB for a copy.*"));
        write(ROW_BYTES);
        assertThat(request("A", "backup").statusCode()).isEqualTo(507);
        Set<String> refused = new TreeSet<>();
        await("C catches up with the space that the nodes ask for", () -> {
            for (String name : NODES) {
                for (JsonElement shortage : status(name).getAsJsonObject("disk").getAsJsonArray("shortages")) {
                    refused.add(shortage.getAsJsonObject().get("work").getAsString());
                    long missingBytes =
                            shortage.getAsJsonObject().get("missingBytes").getAsLong();
                    // The headroom grows with the disk, so the exact amount would be refused again and again.
                    resize(name, totalBytes(name) + missingBytes + missingBytes / 8);
                }
            }
            return group("C").status().appliedIndex() >= group("A").status().commitIndex();
        });
        assertThat(refused).contains("copy", "download", "backup");
        assertNobodyHasHalted();
    }

    private void backUpAndRestoreAt90Percent() throws Exception {
        Path backup = directory.resolve("backup");
        resize("A", 600 * MIB);
        group("A").backup(backup);
        // The leader keeps its copy for C a while, and that space must not come back in the middle of a step.
        await("the copies are deleted", () -> !hasCopy("A") && !hasCopy("B"));
        for (String name : NODES) {
            useUp(name, 90);
        }

        assertThat(request("B", "backup").body()).contains("disk-full", "MiB for a backup");
        assertThatThrownBy(() -> group("A").backup(disk("A").resolve("backup")))
                .hasMessageContaining("MiB for a backup");
        assertThatThrownBy(() -> group("A").restore(backup))
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("MiB for a restore");
        HttpRequest upload = HttpRequest.newBuilder(url("C", "restore?force=true"))
                .POST(HttpRequest.BodyPublishers.ofByteArray(new byte[8 << 20]))
                .build();
        assertThat(http.send(upload, HttpResponse.BodyHandlers.ofString()).body())
                .contains("disk-full", "MiB for a restore");
        write(ROW_BYTES);
        assertNobodyHasHalted();

        for (String name : NODES) {
            nodes.stop(name);
            start(name);
        }
        write(ROW_BYTES);
        assertNobodyHasHalted();
    }

    private void haltAndResumeAt100Percent() throws Exception {
        for (MountedFileSystem disk : disks.values()) {
            disk.fill();
        }

        await("a database halts", () -> {
            var _ = group("A").submit(row(ROW_BYTES));
            for (String name : NODES) {
                // The node gives back the files that its log no longer needs.
                disks.get(name).fill();
                if (status(name).get("awaitsSpace").getAsBoolean()) {
                    return true;
                }
            }
            return false;
        });
        assertThat(doctor()).contains("is full");
        nodes.stop("B");
        disks.get("B").fill();
        start("B");

        for (String name : NODES) {
            disks.get(name).empty();
            resize(name, 600 * MIB);
        }
        await(
                "all resume",
                () -> nodes.all().stream()
                        .allMatch(node -> node.find(GROUP)
                                .filter(own -> !own.isStopping())
                                .isPresent()));
        write(1);
        await("all have the same rows, and the last one", () -> {
            List<Long> own = rows("A");
            return own.size() >= FIRST_ROWS + 4 && own.contains(rows) && own.equals(rows("B")) && own.equals(rows("C"));
        });
    }

    private void snapshotAStoreAt90Percent() throws Exception {
        assertThat(nodes.get("A").create("keys", "store", Set.of("A"), WAIT).get(3, MINUTES))
                .isTrue();
        for (int i = 0; i < 40; i++) {
            String key = "kv/" + i;
            await(
                    "a key is set",
                    () -> sendToStore("PUT", key, "x".repeat(900_000)).statusCode() == 200);
        }
        await(
                "the store has a snapshot",
                () -> sendToStore("POST", "snapshot", "").statusCode() == 200);
        await("the copies are deleted", () -> !hasCopy("A"));
        useUp("A", 90);
        await("a key is set", () -> sendToStore("PUT", "kv/last", "x").statusCode() == 200);

        assertThat(sendToStore("POST", "snapshot", "").body()).contains("MiB for a snapshot");

        assertThat(doctor()).containsPattern("of A lacks \\d+ MiB for a snapshot");
        write(ROW_BYTES);
        assertNobodyHasHalted();
    }

    private HttpResponse<String> sendToStore(String method, String route, String body)
            throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(members.get("A").resolve("/groups/keys/api/v1/" + route))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private List<Long> rows(String node) throws SQLException {
        List<Long> ids = new ArrayList<>();
        try (Connection db =
                        DriverManager.getConnection("jdbc:sqlite:" + state(node).resolve("database/values.db"));
                Statement query = db.createStatement();
                ResultSet found = query.executeQuery("SELECT id FROM data ORDER BY id")) {
            while (found.next()) {
                ids.add(found.getLong(1));
            }
        }
        return ids;
    }

    private void start(String name) throws Exception {
        NodeConfig config = NodeConfig.builder("shop", name, members)
                .data(disk(name).resolve("data"))
                .snapshotBytes(2 * MIB)
                .electionTimeout(Duration.ofSeconds(2))
                .build();
        nodes.put(
                name,
                RaftGroups.builder(config)
                        .stores()
                        .kind(GROUP, group -> new SqliteMachine())
                        .start());
    }

    private RaftNode group(String node) {
        return nodes.get(node).find(GROUP).orElseThrow();
    }

    private ByteBuffer row(int bytes) {
        return ByteBuffer.allocate(Long.BYTES + bytes).putLong(0, ++rows);
    }

    /** Writes a new row. An election after a restart may take longer than one call waits. */
    private void write(int bytes) {
        ByteBuffer row = row(bytes);
        await(
                "a write",
                () -> group("A")
                        .submit(row)
                        .handle((applied, failure) -> failure == null)
                        .join());
    }

    private void assertNobodyHasHalted() {
        assertThat(NODES).map(name -> group(name).stopped()).noneMatch(CompletableFuture::isDone);
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(WAIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(300))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .until(condition);
    }

    private String doctor() {
        try (RaftClient client =
                RaftClient.builder().endpoints(List.copyOf(members.values())).build()) {
            List<Examination.Finding> findings = client.admin().examine().findings();
            return findings.toString();
        }
    }

    private URI url(String node, String route) {
        return members.get(node).resolve("/groups/" + GROUP + "/api/v1/" + route);
    }

    private HttpResponse<String> request(String node, String route) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(url(node, route)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonObject status(String node) throws IOException, InterruptedException {
        return JsonParser.parseString(request(node, "status").body()).getAsJsonObject();
    }

    private boolean hasCopy(String node) throws IOException {
        try (Stream<Path> files = Files.list(state(node))) {
            return files.count() > 1;
        }
    }

    private Path state(String node) {
        return disk(node).resolve("data/groups/" + GROUP + "/state");
    }

    private Path disk(String node) {
        return directory.resolve(node);
    }

    private long totalBytes(String node) {
        return disk(node).toFile().getTotalSpace();
    }

    private void useUp(String node, int percent) throws IOException, InterruptedException {
        resize(node, (totalBytes(node) - disk(node).toFile().getUsableSpace()) * 100 / percent);
    }

    private void resize(String node, long bytes) throws IOException, InterruptedException {
        disks.get(node).resize(bytes);
    }
}
