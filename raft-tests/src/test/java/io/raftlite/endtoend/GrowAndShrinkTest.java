package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.Groups;
import io.raftlite.client.RaftClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Grows a cluster of real processes from three nodes to six, in three zones, and shrinks it again, under load. */
@Tag("operations")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class GrowAndShrinkTest {
    private static final Map<String, String> ZONES =
            Map.of("A", "one", "B", "two", "C", "three", "D", "one", "E", "two", "F", "three");
    private static final List<String> NEW_NODES = List.of("D", "E", "F");
    private static final List<String> GROUPS =
            IntStream.range(0, 60).mapToObj(i -> "g" + i).toList();
    private static final Duration WAIT = Duration.ofMinutes(5);
    private static final int PARALLEL = 8;

    @TempDir
    Path directory;

    /** The numbers of voters that the catalog has ever shown for any group. */
    private final Set<Long> voterCounts = ConcurrentHashMap.newKeySet();

    private RealCluster cluster;

    @Test
    void sixty_groups_keep_their_voters_and_their_writes_through_a_kill_and_the_loss_of_a_zone() throws Exception {
        ScheduledExecutorService observer = Executors.newSingleThreadScheduledExecutor();
        try (RealCluster nodes = new RealCluster(directory, 3)) {
            cluster = nodes;
            cluster.useIds();
            cluster.names().forEach(this::start);
            try (RaftClient client = RaftClient.builder()
                            .endpoints(List.of(URI.create(cluster.url("A")), URI.create(cluster.url("B"))))
                            .timeout(RunningProcess.LIMIT)
                            .build();
                    GroupLoad load = new GroupLoad(client)) {
                run("health", "--all", "--wait", "2m");
                createGroups(client);
                GROUPS.forEach(load::add);
                var _ = observer.scheduleWithFixedDelay(this::countVoters, 0, 200, TimeUnit.MILLISECONDS);

                grow(client);
                loseZone(client);
                shrink(client);

                GROUPS.forEach(load::verify);
                assertThat(voterCounts).containsExactly(3L);
            }
        } finally {
            observer.shutdownNow();
        }
    }

    /** A create waits for the first election of its group, so sixty in turn would take minutes. */
    private static void createGroups(RaftClient client) {
        ExecutorService creators = Executors.newFixedThreadPool(PARALLEL);
        try {
            GROUPS.stream()
                    .map(group -> CompletableFuture.supplyAsync(
                            () -> client.admin().createGroup(group, "store", 3, WAIT), creators))
                    .toList()
                    .forEach(created -> assertThat(created.join()).isTrue());
        } finally {
            creators.shutdownNow();
        }
    }

    private void grow(RaftClient client) throws InterruptedException {
        for (String node : NEW_NODES) {
            cluster.prepare(node, "A");
            start(node);
        }
        await().pollInterval(Duration.ofSeconds(1))
                .atMost(WAIT)
                .until(() -> client.admin().planRebalance().moves().size() == 90);

        RunningProcess rebalance = cluster.beginClient("groups", "rebalance", "--yes");
        rebalance.awaitLine("the tenth move", line -> line.endsWith("(10 of 90)"));
        cluster.process("E").kill();
        rebalance.kill();
        start("E");
        run("health", "--all", "--wait", "2m");
        run("groups", "rebalance", "--yes", "--parallel", String.valueOf(PARALLEL));

        assertThat(run("groups", "rebalance")).contains("nothing to move");
        List<Groups.Group> groups = created(client);
        assertThat(groups)
                .allSatisfy(group -> assertThat(group.members())
                        .extracting(member -> ZONES.get(member.id()))
                        .containsExactlyInAnyOrder("one", "two", "three"));
        ZONES.keySet()
                .forEach(node -> assertThat(groups)
                        .filteredOn(group -> group.members().stream()
                                .anyMatch(member -> member.id().equals(node)))
                        .as("the groups of " + node)
                        .hasSize(30));
    }

    private void loseZone(RaftClient client) throws InterruptedException {
        cluster.process("C").kill();
        cluster.process("F").kill();

        GROUPS.stream()
                .map(group -> client.group(group).set("without", "a zone"))
                .toList()
                .forEach(CompletableFuture::join);

        start("C");
        start("F");
        run("health", "--all", "--wait", "2m");
    }

    private void shrink(RaftClient client) throws InterruptedException {
        for (String node : NEW_NODES) {
            assertThat(run("members", "remove", node, "--yes")).contains(node + " has left 31 groups");
            cluster.process(node).terminate();
        }

        assertThat(created(client))
                .hasSameSizeAs(GROUPS)
                .allSatisfy(group ->
                        assertThat(group.members()).extracting(Groups.Node::id).containsExactly("A", "B", "C"));
    }

    private static List<Groups.Group> created(RaftClient client) {
        return client.admin().listGroups().all().stream()
                .filter(group -> !group.isCatalog())
                .toList();
    }

    private void start(String node) {
        cluster.options("--groups", "--zone", ZONES.get(node), "--election-timeout", "2s");
        cluster.start(node);
    }

    private String run(String... arguments) throws InterruptedException {
        ClientRun command = cluster.client(arguments);
        assertThat(command.exitCode()).as(command.text()).isZero();
        return command.text();
    }

    /** A leader reports each configuration to the catalog before it makes the next change of a move. */
    private void countVoters() {
        try (InputStream catalog =
                URI.create(cluster.url("A") + "/api/v1/groups").toURL().openStream()) {
            JsonObject json = JsonParser.parseString(new String(catalog.readAllBytes(), StandardCharsets.UTF_8))
                    .getAsJsonObject();
            for (JsonElement group : json.getAsJsonArray("groups")) {
                voterCounts.add(group.getAsJsonObject().getAsJsonArray("members").asList().stream()
                        .filter(member -> member.getAsJsonObject().get("voter").getAsBoolean())
                        .count());
            }
        } catch (IOException busy) {
            System.out.println("the catalog was not read: " + busy);
        }
    }
}
