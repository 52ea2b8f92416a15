package io.raftlite.endtoend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClient;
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
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Moves keys from a real etcd on the loopback interface, with the pipe of the manual. */
@Tag("etcd")
@ExtendWith(SkipReason.class)
class MoveFromEtcdTest {
    private static final int KEYS = 100_000;
    private static final int KEYS_PER_REQUEST = 1_000;

    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Process> processes = new ArrayList<>();
    private String etcd;

    @BeforeEach
    void startEtcd() throws IOException {
        assumeTrue(
                isInstalled("etcd") && isInstalled("etcdctl"),
                "skipped: etcd and etcdctl are not on the PATH; on Debian: apt-get install etcd-server etcd-client");
        etcd = "http://127.0.0.1:" + FreePorts.next();
        String peer = "http://127.0.0.1:" + FreePorts.next();
        processes.add(new ProcessBuilder(
                        "etcd",
                        "--data-dir=" + directory.resolve("etcd"),
                        "--listen-client-urls=" + etcd,
                        "--advertise-client-urls=" + etcd,
                        "--listen-peer-urls=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--initial-cluster=default=" + peer,
                        "--max-txn-ops=" + KEYS_PER_REQUEST)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("etcd.log").toFile())
                .start());
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> post("kv/range", "{\"key\":\"YQ==\"}"));
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Process process : processes) {
            process.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
        }
    }

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void one_pipe_moves_all_keys_and_reports_those_that_cannot_move() throws Exception {
        fillEtcd();
        try (LocalCluster cluster = new LocalCluster();
                RaftClient client = cluster.client()) {
            assertThat(move("none/", cluster, 0)).contains("0 keys created, 0 replaced, 0 unchanged");
            assertThat(move("app/", cluster, 0)).contains(KEYS + " keys created, 0 replaced, 0 unchanged, 0 left out");
            assertThat(move("odd/", cluster, 1)).contains("2 left out", "with a lease", "with a binary name");

            assertThat(client.count("").join()).isEqualTo(KEYS);
            for (int next = 0; next < KEYS; ) {
                KeyPage page = client.scan("", next == 0 ? "" : key(next - 1), KEYS_PER_REQUEST)
                        .join();
                for (KeyPage.Item item : page.items()) {
                    assertThat(item.key()).isEqualTo(key(next));
                    assertThat(item.bytes()).isEqualTo(value(next++));
                }
            }
        }
    }

    private void fillEtcd() throws IOException, InterruptedException {
        for (int first = 0; first < KEYS; first += KEYS_PER_REQUEST) {
            post(
                    "kv/txn",
                    IntStream.range(first, first + KEYS_PER_REQUEST)
                            .mapToObj(i -> "{\"requestPut\":" + put(key(i).getBytes(UTF_8), value(i), "0") + "}")
                            .collect(Collectors.joining(",", "{\"success\":[", "]}")));
        }
        String lease = JsonParser.parseString(post("lease/grant", "{\"TTL\":3600}"))
                .getAsJsonObject()
                .get("ID")
                .getAsString();
        post("kv/put", put("odd/leased".getBytes(UTF_8), value(1), lease));
        post("kv/put", put(new byte[] {'o', 'd', 'd', '/', (byte) 0xFF}, value(1), "0"));
    }

    private static String key(int number) {
        return String.format(Locale.ROOT, "app/%06d%s", number, number % 7 == 0 ? "/a b=ü" : "");
    }

    /** Every tenth value is random bytes, of which some are empty. */
    private static byte[] value(int number) {
        if (number % 10 != 0) {
            return ("välue\n" + number).getBytes(UTF_8);
        }
        byte[] bytes = new byte[number % 300];
        new Random(number).nextBytes(bytes);
        return bytes;
    }

    private static String put(byte[] key, byte[] value, String lease) {
        Base64.Encoder base64 = Base64.getEncoder();
        return "{\"key\":\"" + base64.encodeToString(key) + "\",\"value\":\"" + base64.encodeToString(value)
                + "\",\"lease\":\"" + lease + "\"}";
    }

    private String post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(etcd + "/v3/" + path))
                        .timeout(Duration.ofMinutes(1))
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private String move(String prefix, LocalCluster cluster, int exitCode) throws IOException, InterruptedException {
        List<String> importer = new ArrayList<>(Jars.clientCommand());
        importer.addAll(List.of("import", "--file", "-", "-e", cluster.address(), "--timeout", "1m"));
        Path log = directory.resolve("import.log");
        List<Process> pipe = ProcessBuilder.startPipeline(List.of(
                new ProcessBuilder(
                                "etcdctl",
                                "--endpoints=" + etcd,
                                "--command-timeout=1m",
                                "get",
                                "--prefix",
                                prefix,
                                "-w",
                                "json")
                        .redirectError(ProcessBuilder.Redirect.INHERIT),
                new ProcessBuilder(importer).redirectErrorStream(true).redirectOutput(log.toFile())));
        processes.addAll(pipe);
        assertThat(pipe.get(1).waitFor(2, TimeUnit.MINUTES)).isTrue();
        String output = Files.readString(log);
        assertThat(pipe.get(1).exitValue()).as(output).isEqualTo(exitCode);
        return output;
    }
}
