package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClient;
import io.raftlite.node.Main;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.StatusResponse;
import io.raftlite.protocol.VersionInfo;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of the earlier release, with TLS and with groups whose stores have version 4, goes to this release and back.
 *
 * <pre>
 *   group      what happens to it
 *   held       keeps version 4: a leader of this release gets its compare-and-sets only while a member is down
 *   raised     a compare-and-set raises it, while a member runs the earlier release
 *   restored   the restore of a key with a TTL raises it
 * </pre>
 */
@Tag("mixed")
@ExtendWith(SkipReason.class)
@Timeout(60 * 60)
class MixedStoreVersionTest {
    private static final List<String> NAMES = List.of("A", "B", "C");
    private static final List<String> GROUPS = List.of("held", "raised", "restored");
    private static final Duration TTL = Duration.ofDays(30);

    /** The earlier release begins every new cluster with version 5. With this class in place of its own, it knows only version 4. */
    private static final String UP_TO_VERSION_4 = """
            package io.raftlite.replica;

            public record Versions(int existing, int latest, boolean raisesNewGroups) {
                public Versions {
                    latest = Math.min(latest, 4);
                }

                public Versions(int existing, int latest) {
                    this(existing, latest, true);
                }
            }
            """;

    /** Takes lines with a number, a group, a key and two values, and prints the number with the outcome of the compare-and-set. */
    private static final String PROGRAM = """
            import io.raftlite.client.*;
            import java.net.URI;
            import java.nio.file.Path;
            import java.time.Duration;
            import java.util.*;

            public class Comparer {
                public static void main(String[] args) throws Exception {
                    RaftClient.Builder settings = RaftClient.builder().timeout(Duration.ofMinutes(1)).authorities(Path.of("certs/ca.pem"))
                            .endpoints(Arrays.stream(args).map(URI::create).toList());
                    for (Scanner input = new Scanner(System.in); input.hasNextLine(); ) {
                        String[] words = input.nextLine().split(",");
                        try (RaftClient nodes = settings.build(); RaftClient group = nodes.group(words[1])) {
                            System.out.println(words[0] + "," + group.compareAndSet(words[2], words[3], words[4])
                                    .handle((isSet, failure) -> failure == null ? "" + isSet : "" + failure).join());
                        }
                    }
                }
            }
            """;

    /** Sends a compare-and-set, and returns {@code true}, {@code false}, or its error. */
    private interface Sender {
        String compareAndSet(String group, String key, String expected, String value) throws Exception;
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Integer> ports = FreePorts.find(NAMES.size());
    private final Map<String, RunningProcess> nodes = new TreeMap<>();
    private final List<RunningProcess> programs = new ArrayList<>();
    private final Map<String, RaftClient> groups = new TreeMap<>();
    private EarlierVersion earlier;
    private Map<String, String> variables;
    private ClusterProbe probe;
    private RaftClient client;
    private int requests;

    @BeforeEach
    void makeCertificatesAndClients() throws Exception {
        earlier = EarlierVersion.build();
        List<String> command = Jars.nodeCommand(earlier.nodeJar());
        command.addAll(List.of("certs", "--out", "certs", "A=localhost", "B=localhost", "C=localhost"));
        try (RunningProcess certificates = RunningProcess.start(directory, command)) {
            assertThat(certificates.awaitExit(RunningProcess.LIMIT))
                    .as(certificates.text())
                    .isZero();
        }
        Path authority = directory.resolve("certs/ca.pem");
        List<String> urls = NAMES.stream().map(this::url).toList();
        variables = Map.of("RAFT_TLS_CA", authority.toString(), "RAFT_ENDPOINTS", String.join(",", urls));
        probe = ClusterProbe.of(variables);
        for (Path jar : List.of(earlier.clientJar(), Jars.clientJar())) {
            Path classes = directory.resolve("program-" + programs.size());
            JavaPrograms.compile(List.of(PROGRAM), jar.toString(), classes);
            List<String> program = Jars.quickJava("-cp", jar + File.pathSeparator + classes, "Comparer");
            program.addAll(urls);
            programs.add(RunningProcess.startWithInput(directory, program));
        }
    }

    @AfterEach
    void endAll() {
        programs.forEach(RunningProcess::close);
        nodes.values().forEach(RunningProcess::close);
        closeClients();
    }

    private void closeClients() {
        groups.values().forEach(RaftClient::close);
        groups.clear();
        if (client != null) {
            client.close();
        }
    }

    /** On a connection from before a restart, a transfer, or a call that is then refused, ends with an unknown outcome. */
    private void reconnect() {
        closeClients();
        client = RaftClient.builder()
                .endpoints(NAMES.stream().map(this::url).map(URI::create).toList())
                .authorities(directory.resolve("certs/ca.pem"))
                .timeout(RunningProcess.LIMIT)
                .build();
    }

    @Test
    void a_cluster_at_version_4_goes_to_this_release_and_back() throws Exception {
        foundAtVersion4();
        compareUnder("A", "held", 4);

        restart("B", Jars.nodeJar());
        compareUnder("A", "held", 4);
        reuseKeyAt("B", "A");
        nodes.remove("C").terminate();
        compareUnder("B", "held", 4);
        start("C", Jars.nodeJar());
        awaitHealth();
        compareUnder("B", "raised", 5);
        compareUnder("A", "raised", 5);
        restoreKeyWithTtl();

        restart("A", Jars.nodeJar());
        compareUnder("A", "raised", 5);
        assertThat(client.admin().createGroup("new", "store", NAMES, RunningProcess.LIMIT))
                .isTrue();
        compareUnder("C", "new", 5);

        for (String name : NAMES) {
            restart(name, earlier.nodeJar());
            compareUnder(name, "held", 4);
            compareUnder(name, "raised", 5);
        }
        compareUnder("A", "new", 5);
        assertThat(group("restored").ttl("cart").join()).isPresent();
        awaitVersion("_catalog", 4);
        groups.values().forEach(group -> RealCluster.requireSameData(group, NAMES.size()));
    }

    private void foundAtVersion4() throws Exception {
        Path classes = directory.resolve("version-4");
        JavaPrograms.compile(List.of(UP_TO_VERSION_4), earlier.nodeJar().toString(), classes);
        String classPath = classes + File.pathSeparator + earlier.nodeJar();
        for (String name : NAMES) {
            start(name, List.of(Jars.java(), Jars.C1_ONLY, Jars.HEAP, "-cp", classPath, Main.class.getName()));
        }
        awaitHealth();
        for (String name : GROUPS) {
            assertThat(client.admin().createGroup(name, "store", NAMES, RunningProcess.LIMIT))
                    .isTrue();
            group(name).set("founded", "yes").join();
        }
        for (String name : NAMES) {
            nodes.get(name).terminate();
        }
        NAMES.forEach(name -> start(name, earlier.nodeJar()));
        awaitHealth();
        for (String name : GROUPS) {
            awaitVersion(name, 4);
        }
    }

    /** Sends compare-and-sets over HTTP to each running node, and with the Java client of each release. */
    private void compareUnder(String leader, String group, int versionAfterwards) throws Exception {
        group(group).admin().transfer(leader);
        List<Sender> senders = new ArrayList<>();
        nodes.keySet().forEach(name -> senders.add(overHttp(name)));
        programs.forEach(program -> senders.add(through(program)));
        for (Sender sender : senders) {
            compareExpiringKey(sender, group, versionAfterwards);

            group(group).set("motd", "good day").join();
            assertThat(sender.compareAndSet(group, "motd", "good day", "good night"))
                    .isEqualTo("true");
            assertThat(sender.compareAndSet(group, "motd", "good day", "bye bye"))
                    .isEqualTo("false");
            assertThat(group(group).get("motd").join()).contains("good night");
        }
        for (RunningProcess program : programs) {
            group(group).transaction().set("word", "idle", TTL).submit().join();
            assertThat(through(program).compareAndSet(group, "word", "idle", "busy"))
                    .isEqualTo("true");
            assertThat(group(group).ttl("word").join()).isPresent();
        }
        awaitVersion(group, versionAfterwards);
    }

    private void compareExpiringKey(Sender sender, String group, int version) throws Exception {
        group(group).transaction().set("worker", "is idle", TTL).submit().join();

        String outcome = sender.compareAndSet(group, "worker", "is idle", "is busy");

        assertThat(outcome).matches(version == 5 ? "true" : "(?s).*would lose its TTL.*");
        assertThat(group(group).get("worker").join()).contains(version == 5 ? "is busy" : "is idle");
        assertThat(group(group).ttl("worker").join()).isPresent();
    }

    private Sender overHttp(String node) {
        return (group, key, expected, value) -> {
            String body = "{\"key\":\"%s\",\"expected\":\"%s\",\"value\":\"%s\"}".formatted(key, expected, value);
            HttpResponse<String> response = send(request(node, group, ApiRoute.COMPARE_AND_SET.path())
                    .header("Idempotency-Key", "request-" + ++requests)
                    .POST(BodyPublishers.ofString(body)));
            return switch (response.statusCode()) {
                case 200 -> "true";
                case 412 -> "false";
                default -> response.body();
            };
        };
    }

    private Sender through(RunningProcess program) {
        return (group, key, expected, value) -> {
            String number = ++requests + ",";
            program.type(number + String.join(",", group, key, expected, value));
            return program.awaitLine("an outcome", line -> line.startsWith(number))
                    .substring(number.length());
        };
    }

    /** Whichever node takes the first request, its retry gets the result at both. */
    private void reuseKeyAt(String current, String ofEarlier) throws Exception {
        for (String first : List.of(current, ofEarlier)) {
            String older = tagOf(send(request(first, "held", "/api/v1/kv/k").PUT(BodyPublishers.ofString("1"))));
            String latest = tagOf(send(request(first, "held", "/api/v1/kv/k").PUT(BodyPublishers.ofString("2"))));
            String key = "first-at-" + first;
            String written = tagOf(put(first, key, latest));
            if (first.equals(ofEarlier)) {
                // The earlier release records no conditions, so this release learns them from the retry.
                assertThat(tagOf(put(current, key, latest))).isEqualTo(written);
            }

            assertThat(put(current, key, older).statusCode()).isEqualTo(400);
            assertThat(tagOf(put(current, key, latest))).isEqualTo(written);
            assertThat(tagOf(put(ofEarlier, key, latest))).isEqualTo(written);
        }
    }

    private HttpResponse<String> put(String node, String idempotencyKey, String tag) throws Exception {
        return send(request(node, "held", "/api/v1/kv/k")
                .headers("Idempotency-Key", idempotencyKey, "If-Match", tag)
                .PUT(BodyPublishers.ofString("3")));
    }

    private static String tagOf(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.headers().firstValue("ETag").orElseThrow();
    }

    /** A runs the earlier release, and B this one. */
    private void restoreKeyWithTtl() throws Exception {
        RaftClient restored = group("restored");
        restored.transaction().set("cart", "a lamp", TTL).submit().join();
        Path backup = directory.resolve("restored.raft");
        restored.admin().backup(backup);
        restored.delete("cart").join();

        restored.admin().transfer("A");
        assertThatThrownBy(() -> restored.admin().forced().restore(backup)).hasMessageContaining("members upgrade");
        restored.admin().transfer("B");
        restored.admin().forced().restore(backup);

        assertThat(restored.get("cart").join()).contains("a lamp");
        awaitVersion("restored", 5);
    }

    private RaftClient group(String name) {
        return groups.computeIfAbsent(name, client::group);
    }

    private void awaitVersion(String group, long version) {
        for (String name : nodes.keySet()) {
            Awaitility.await(group + " at " + name)
                    .atMost(RunningProcess.LIMIT)
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> assertThat(probe.find(
                                            url(name) + "/groups/" + group + ApiRoute.STATUS.path(),
                                            StatusResponse.class)
                                    .flatMap(StatusResponse::versions)
                                    .map(VersionInfo::inForce))
                            .contains(version));
        }
    }

    private HttpRequest.Builder request(String node, String group, String path) {
        return HttpRequest.newBuilder(URI.create(url(node) + "/groups/" + group + path))
                .timeout(RunningProcess.LIMIT);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return probe.http().send(request.build(), BodyHandlers.ofString());
    }

    private void restart(String name, Path jar) throws InterruptedException {
        nodes.get(name).terminate();
        start(name, jar);
        awaitHealth();
    }

    private void start(String name, Path jar) {
        start(name, Jars.nodeCommand(jar));
    }

    private void start(String name, List<String> java) {
        String peers = NAMES.stream()
                .filter(peer -> !peer.equals(name))
                .map(peer -> peer + "=" + url(peer))
                .collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(java);
        command.addAll(List.of("--groups", "--id=" + name, "--port=" + port(name), "--peers=" + peers));
        command.addAll(List.of("--tls-cert=certs/" + name + ".pem", "--tls-key=certs/" + name + ".key"));
        // An election could give a group a leader of the other release.
        command.addAll(List.of("--tls-ca=certs/ca.pem", "--election-timeout=3s"));
        nodes.put(name, RunningProcess.start(directory, command));
    }

    private void awaitHealth() throws InterruptedException {
        reconnect();
        ClientRun health = ClientRun.of(directory, List.of("health", "--wait", "2m", "--all"), variables);
        assertThat(health.exitCode())
                .as(() -> health.text()
                        + nodes.values().stream().map(RunningProcess::text).toList())
                .isZero();
        SettledCheck.awaitMembers(probe, NAMES.stream().map(this::url).toList(), health::text);
    }

    private int port(String name) {
        return ports.get(NAMES.indexOf(name));
    }

    private String url(String name) {
        return "https://localhost:" + port(name);
    }
}
