package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes with certificates: their leader is killed, and a plain cluster becomes one with TLS and back. */
@Tag("operations")
class TlsClusterTest {
    private static final List<String> NAMES = List.of("A", "B", "C");
    private static final Duration TIMEOUT = RunningProcess.LIMIT;

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.find(NAMES.size());
    private final Map<String, RunningProcess> nodes = new TreeMap<>();
    private OkHttpClient http = new OkHttpClient();

    @BeforeEach
    void makeCertificates() throws Exception {
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of("certs", "--out", "certs", "A=localhost", "B=localhost", "C=localhost", "client"));
        RunningProcess certificates = RunningProcess.start(directory, command);
        assertThat(certificates.awaitExit(TIMEOUT)).as(certificates.text()).isZero();
        HeldCertificate authority =
                HeldCertificate.decode(Files.readString(file("ca.pem")) + Files.readString(file("ca.key")));
        HandshakeCertificates trust = new HandshakeCertificates.Builder()
                .addTrustedCertificate(authority.certificate())
                .build();
        http = new OkHttpClient.Builder()
                .sslSocketFactory(trust.sslSocketFactory(), trust.trustManager())
                .callTimeout(Duration.ofSeconds(2))
                .build();
    }

    @AfterEach
    void stop() {
        nodes.values().forEach(RunningProcess::close);
    }

    private Path file(String name) {
        return directory.resolve("certs").resolve(name);
    }

    private String url(String scheme, String name) {
        return scheme + "://localhost:" + ports.get(NAMES.indexOf(name));
    }

    /** Starts a node with peers that are given without ids, as most people do. */
    private void start(String name, String scheme, String... more) {
        List<String> command = Jars.nodeCommand();
        command.addAll(List.of("--id", name, "--port", String.valueOf(ports.get(NAMES.indexOf(name)))));
        command.add("--peers");
        command.add(NAMES.stream()
                .filter(peer -> !peer.equals(name))
                .map(peer -> url(scheme, peer))
                .collect(Collectors.joining(",")));
        command.addAll(List.of(more));
        nodes.put(name, RunningProcess.start(directory, command));
    }

    private String[] tls(String name, String... more) {
        List<String> flags = new ArrayList<>(List.of(
                "--tls-cert", file(name + ".pem").toString(),
                "--tls-key", file(name + ".key").toString(),
                "--tls-ca", file("ca.pem").toString()));
        flags.addAll(List.of(more));
        return flags.toArray(String[]::new);
    }

    private RaftClient client(String... schemes) {
        List<URI> endpoints = new ArrayList<>();
        for (String scheme : schemes) {
            NAMES.forEach(name -> endpoints.add(URI.create(url(scheme, name))));
        }
        return RaftClient.builder()
                .endpoints(endpoints)
                .authorities(file("ca.pem"))
                .timeout(TIMEOUT)
                .build();
    }

    /** Waits until a node knows a leader, as a rolling restart must. */
    private void awaitReady(String name, String scheme) {
        Request question =
                new Request.Builder().url(url(scheme, name) + "/readyz").build();
        await(name + " to be ready").atMost(TIMEOUT).until(() -> isReady(question));
    }

    private boolean isReady(Request question) {
        try (Response response = http.newCall(question).execute()) {
            return response.isSuccessful();
        } catch (IOException notYet) {
            return false;
        }
    }

    @Test
    @Tag("smoke")
    void a_killed_leader_is_replaced_and_nothing_is_lost() throws Exception {
        NAMES.forEach(name -> start(name, "https", tls(name)));
        try (RaftClient client = client("https")) {
            client.set("x", "1").join();
            String leader = client.admin().status().leader().orElseThrow().name();

            nodes.get(leader).kill();

            assertThat(client.get("x").join()).contains("1");
            client.set("x", "2").join();
            start(leader, "https", tls(leader));
            awaitReady(leader, "https");
            assertThat(client.get("x").join()).contains("2");
        }
    }

    @Test
    void a_plain_cluster_changes_to_tls_and_back_node_by_node() throws Exception {
        NAMES.forEach(name -> start(name, "http"));
        try (RaftClient client = client("http", "https")) {
            long written = client.increment("n", 1).join();

            for (String name : NAMES) {
                written = restart(client, written, name, "http", tls(name, "--tls-transition"));
            }
            for (String name : NAMES) {
                written = restart(client, written, name, "https", tls(name));
            }
            for (String name : NAMES) {
                written = restart(client, written, name, "http", tls(name, "--tls-transition"));
            }
            for (String name : NAMES) {
                written = restart(client, written, name, "http");
            }
        }
    }

    /** Restarts a node, and writes while it is down and when it is back; returns the last number. */
    private long restart(RaftClient client, long written, String name, String scheme, String... flags)
            throws InterruptedException {
        nodes.get(name).terminate();
        assertThat(client.increment("n", 1).join()).isEqualTo(written + 1);
        start(name, scheme, flags);
        awaitReady(name, scheme);
        assertThat(client.increment("n", 1).join()).isEqualTo(written + 2);
        return written + 2;
    }
}
