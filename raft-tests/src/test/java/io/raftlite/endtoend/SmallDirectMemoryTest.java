package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.client.Watch;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes and a client with the 10 MB of direct memory that Spring Boot's images allow. */
@Tag("faults")
class SmallDirectMemoryTest {
    private static final String LIMIT = "-XX:MaxDirectMemorySize=10m";
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    @TempDir
    Path directory;

    private final List<RunningProcess> processes = new ArrayList<>();

    @BeforeEach
    void makeCertificates() throws InterruptedException {
        assertThat(node(LIMIT, "certs --out . A=localhost B=localhost C=localhost")
                        .awaitExit(TIMEOUT))
                .isZero();
    }

    @AfterEach
    void stop() {
        processes.forEach(RunningProcess::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void members_take_large_values_a_backup_and_a_snapshot_from_a_client_with_200_threads(String scheme)
            throws Exception {
        List<String> urls = FreePorts.find(3).stream()
                .map(port -> scheme + "://localhost:" + port)
                .toList();
        member("A", urls);
        member("B", urls);
        RunningProcess laggard = member("C", urls);
        laggard.awaitLine("a leader", line -> line.contains("[HEARTBEAT]"));
        laggard.kill();

        RunningProcess client = start(Jars.quickJava(
                LIMIT, "-Xmx512m", "-cp", JavaPrograms.classPath(), Service.class.getName(), urls.get(0), urls.get(1)));
        assertThat(client.awaitExit(TIMEOUT)).as(client.text()).isZero();
        member("C", urls).awaitLine("a snapshot", line -> line.contains("installs the snapshot"));

        assertThat(processes).flatMap(RunningProcess::lines).noneMatch(line -> line.contains("OutOfMemoryError"));
    }

    @Test
    void tls_connections_that_wait_for_the_rest_of_a_record_take_no_direct_memory() throws Exception {
        int port = FreePorts.next();
        RunningProcess node =
                node(LIMIT, "--id A --port " + port + " --tls-cert A.pem --tls-key A.key --tls-ca ca.pem");
        node.awaitLine("its port", line -> line.contains("listening on"));

        try (StalledClients stalled = new StalledClients();
                RaftClient client = RaftClient.builder()
                        .endpoints(List.of(URI.create("https://localhost:" + port)))
                        .authorities(directory.resolve("ca.pem"))
                        .timeout(RunningProcess.LIMIT)
                        .build()) {
            for (int i = 0; i < 800; i++) {
                stalled.beginTlsRecord(port);
            }
            client.set("x", "1").join();
        }

        // Undertow hides the error. But Java collects garbage before it refuses direct memory.
        assertThat(node.text()).doesNotContain("System.gc()");
    }

    @Test
    void a_node_without_enough_direct_memory_names_that_limit_and_not_the_heap() throws Exception {
        RunningProcess node = node("-XX:MaxDirectMemorySize=1k", "--id A --port " + FreePorts.next());

        assertThat(node.awaitExit(TIMEOUT)).as(node.text()).isEqualTo(1);
        assertThat(node.text()).contains("a larger -XX:MaxDirectMemorySize").doesNotContain("larger heap");
    }

    private RunningProcess member(String id, List<String> urls) {
        List<String> peers = new ArrayList<>(urls);
        URI own = URI.create(peers.remove(id.charAt(0) - 'A'));
        String flags =
                "--id " + id + " --port " + own.getPort() + " --election-timeout 3s --peers " + String.join(",", peers);
        String tls = " --tls-cert " + id + ".pem --tls-key " + id + ".key --tls-ca ca.pem";
        return node(LIMIT, own.getScheme().equals("https") ? flags + tls : flags);
    }

    private RunningProcess node(String limit, String arguments) {
        List<String> command = Jars.nodeCommand();
        command.addAll(command.indexOf(Jars.HEAP) + 1, List.of("-Xmx1g", "-Xlog:gc", limit));
        command.addAll(List.of(arguments.split(" ", -1)));
        return start(command);
    }

    private RunningProcess start(List<String> command) {
        RunningProcess process = RunningProcess.start(directory, command);
        processes.add(process);
        return process;
    }

    /** A service whose threads live as long as its process. */
    static final class Service {
        private static final int THREADS = 200;
        private static final int LARGE_VALUES = 24;
        private static final String LARGE = "l".repeat((1 << 20) - 100);

        private Service() {}

        public static void main(String[] urls) throws Exception {
            ExecutorService threads = Executors.newFixedThreadPool(THREADS);
            try (RaftClient client = RaftClient.builder()
                    .endpoints(Stream.of(urls).map(URI::create).toList())
                    .authorities(Path.of("ca.pem"))
                    .timeout(Duration.ofMinutes(3))
                    .build()) {
                // One call at a time, so that each thread writes its own batch to the socket.
                for (int i = 0; i < THREADS; i++) {
                    threads.submit(() ->
                                    client.set("medium", "m".repeat(100_000)).join())
                            .get();
                }
                writeLargeValues(client, threads);
                client.admin().backup(Path.of("backup"));
                client.admin().forced().restore(Path.of("backup"));
                assertThat(client.get("large/0").join()).contains(LARGE);
                client.admin().snapshot("A");
                client.admin().snapshot("B");
            } finally {
                threads.shutdown();
            }
        }

        private static void writeLargeValues(RaftClient client, ExecutorService threads) throws Exception {
            CountDownLatch changed = new CountDownLatch(1);
            Watch watch = client.watchPrefix("large/", change -> changed.countDown());
            List<Callable<String>> calls = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                String key = "large/" + i;
                String value = i < LARGE_VALUES ? LARGE : "small";
                calls.add(() -> {
                    client.set(key, value).join();
                    assertThat(client.get(key).join()).contains(value);
                    return key;
                });
            }
            for (Future<String> call : threads.invokeAll(calls)) {
                call.get();
            }
            changed.await();
            watch.close();
        }
    }
}
