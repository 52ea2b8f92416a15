package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with a heap of 128 MB, whose clients take all that they can get. */
@Tag("faults")
@Timeout(1_800)
class MemoryLimitsTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final int GROUPS = 200;
    private static final int WATCHED_GROUPS = 4;
    private static final String LARGE = "l".repeat(600_000);
    /** The largest results that no member may drop are a little larger. */
    private static final String MEDIUM = "m".repeat(60_000);

    @TempDir
    Path directory;

    private RealCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void nodes_refuse_survive_and_restart_when_all_budgets_are_used_up_at_once() throws Exception {
        start(3, GROUPS);
        succeed("A", "PUT", key(0, "large"), LARGE);
        succeed("A", "PUT", key(0, "small"), "s".repeat(4_000));
        succeed("A", "PUT", key(1, "medium"), MEDIUM);
        for (int i = 0; i < 3; i++) {
            succeed("A", "PUT", key(2, "large" + i), LARGE);
        }
        String backup = succeed("A", "GET", group(2) + "/api/v1/backup", "").body();
        // Together these results are larger than the heap has free, and members must keep the medium ones.
        times(110, 2, i -> readOnce(0, "large", i));
        times(700, 8, i -> readOnce(1, "medium", i));

        try (StalledClients stalled = new StalledClients()) {
            watch(stalled);
            fillStores();
            for (String node : cluster.names()) {
                useUpResponses(stalled, node);
                useUpRequests(stalled, node);
            }
            for (String node : cluster.names()) {
                assertThat(send(node, "GET", "/metrics", "").statusCode()).isIn(200, 503);
                assertThat(send(node, "POST", group(2) + "/api/v1/restore?force=true", backup)
                                .statusCode())
                        .isIn(200, 307, 409, 503, 504, 507);
                succeed(node, "GET", "/livez", "");
            }
        }

        assertServes();
        for (String node : cluster.names()) {
            cluster.process(node).kill();
        }
        cluster.startAll();
        assertServes();
    }

    @Test
    void a_node_serves_the_metrics_of_600_groups() {
        start(1, 600);

        String metrics = succeed("A", "GET", "/metrics", "").body();

        // The catalog is a group too.
        assertThat(metrics.lines().filter(line -> line.startsWith("raft_term{")))
                .hasSize(601);
        assertThat(metrics.lines().filter(line -> line.startsWith("# TYPE "))).doesNotHaveDuplicates();
    }

    private void start(int nodes, int groups) {
        cluster = new RealCluster(directory, nodes, "--groups", "--election-timeout", "3s", "--hide-commands");
        cluster.heap("128m");
        cluster.startAll();
        String onAll = "{\"on\":[\"" + String.join("\",\"", cluster.names()) + "\"]}";
        times(groups, 16, i -> succeed("A", "PUT", "/api/v1/groups/g" + i, onAll));
        times(groups, 16, i -> succeed("A", "PUT", key(i, "name"), "g" + i));
    }

    private static void times(int count, int threads, IntConsumer request) {
        ExecutorService clients = Executors.newFixedThreadPool(threads);
        try {
            IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> request.accept(i), clients))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            clients.shutdownNow();
        }
    }

    /** Reads a value in a transaction with an idempotency key, so that every member stores it as the result. */
    private HttpResponse<String> readOnce(int group, String key, int number) {
        String steps = "{\"then\":[{\"get\":\"" + key + "\"},{\"delete\":\"none\"}]}";
        return await(
                () -> send(request("A", "POST", group(group) + "/api/v1/txn", steps)
                        .header("Idempotency-Key", key + number)),
                response -> response.statusCode() == 200);
    }

    private void watch(StalledClients stalled) throws IOException {
        for (String node : cluster.names()) {
            for (int i = 0; i < 25 * WATCHED_GROUPS; i++) {
                stalled.get(cluster.port(node), group(3 + i % WATCHED_GROUPS) + "/api/v1/watch?prefix=fill");
            }
        }
    }

    /** Writes to the stores that are watched until one is full. */
    private void fillStores() {
        int status = 200;
        for (int i = 0; status == 200; i++) {
            String path = key(3 + i % WATCHED_GROUPS, "fill" + i);
            status = await(
                            () -> send("A", "PUT", path, "f".repeat(200_000)),
                            response -> response.statusCode() == 200 || response.statusCode() == 507)
                    .statusCode();
        }
    }

    private void useUpResponses(StalledClients stalled, String node) {
        await(
                () -> {
                    stalled.batches(cluster.port(node), group(0), "GET small");
                    stalled.batches(cluster.port(node), group(1), "GET medium");
                    return send(node, "GET", key(0, "large"), "");
                },
                MemoryLimitsTest::lacksMemory);
    }

    private void useUpRequests(StalledClients stalled, String node) {
        await(
                () -> {
                    for (int group = 10; group < 30; group++) {
                        stalled.beginBody(cluster.port(node), key(group, "unfinished"));
                    }
                    return send(node, "PUT", key(30, "refused"), LARGE);
                },
                MemoryLimitsTest::lacksMemory);
    }

    private static boolean lacksMemory(HttpResponse<String> response) {
        return response.statusCode() == 503 && response.body().contains("too many large requests or responses");
    }

    private void assertServes() {
        for (String node : cluster.names()) {
            assertThat(succeed(node, "GET", key(0, "large") + "?raw", "").body())
                    .isEqualTo(LARGE);
            for (int i = 1; i < 3 + WATCHED_GROUPS; i++) {
                assertThat(succeed(node, "GET", key(i, "name") + "?raw", "").body())
                        .isEqualTo("g" + i);
            }
            succeed(node, "DELETE", key(GROUPS - 1, "name"), "");
            assertThat(succeed(node, "GET", "/metrics", "").body()).contains("raft_store_bytes{");
        }
        HttpResponse<String> repeated = readOnce(1, "medium", 500);
        assertThat(repeated.headers().firstValue("X-Raft-Replayed")).contains("true");
        assertThat(repeated.body()).contains(MEDIUM);
        assertThat(cluster.pids()).hasSize(3);
        assertThat(cluster.logs()).doesNotContain("OutOfMemoryError");
    }

    private static String group(int number) {
        return "/groups/g" + number;
    }

    private static String key(int group, String key) {
        return group(group) + "/api/v1/kv/" + key;
    }

    private HttpResponse<String> succeed(String node, String method, String path, String body) {
        return await(() -> send(node, method, path, body), response -> response.statusCode() / 100 == 2);
    }

    /** Repeats a request, as a client does while a node starts, elects, or is overloaded. */
    private HttpResponse<String> await(
            Callable<HttpResponse<String>> request, Predicate<HttpResponse<String>> isExpected) {
        AtomicReference<Object> last = new AtomicReference<>();
        try {
            return Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollDelay(Duration.ZERO)
                    .atMost(RunningProcess.LIMIT.multipliedBy(2))
                    .failFast(() -> cluster.pids().size() < cluster.names().size())
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(request, response -> {
                        last.set(response + " "
                                + response.body()
                                        .substring(
                                                0, Math.min(500, response.body().length())));
                        return isExpected.test(response);
                    });
        } catch (RuntimeException inVain) {
            throw new AssertionError("the last response was " + last + "; the nodes said:\n" + cluster.logs(), inVain);
        }
    }

    private HttpResponse<String> send(String node, String method, String path, String body)
            throws IOException, InterruptedException {
        return send(request(node, method, path, body));
    }

    // ISO 8859-1 leaves the bytes of a backup unchanged.
    private HttpRequest.Builder request(String node, String method, String path, String body) {
        return HttpRequest.newBuilder(URI.create(cluster.url(node) + path))
                .timeout(RunningProcess.LIMIT)
                .method(method, HttpRequest.BodyPublishers.ofString(body, ISO_8859_1));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString(ISO_8859_1));
    }
}
