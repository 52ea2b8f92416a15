package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.Forwarding;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import okhttp3.Headers;
import okhttp3.MediaType;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node A of two stops while a crowd renews leases at it over TLS. It drains until the test interrupts it. */
@Tag("faults")
class StoppingCrowdTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final int CROWD = 25;

    private final HeldCertificate authority =
            new HeldCertificate.Builder().certificateAuthority(0).build();
    private final Map<String, URI> members = Map.of(
            "A", URI.create("https://localhost:" + FreePorts.next()),
            "B", URI.create("https://localhost:" + FreePorts.next()));
    private final List<RaftNode> nodes = new ArrayList<>();
    private final Thread closer = new Thread(() -> nodes.get(0).close());
    private final List<OkHttpClient> crowd =
            Stream.generate(this::client).limit(CROWD).toList();

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws Exception {
        nodes.add(start("A", Duration.ofMinutes(5)));
        nodes.add(start("B", Duration.ZERO));
        // The handshakes are slow, so they come first: only recent renewals make a crowd.
        for (int round = 0; round < 2; round++) {
            for (OkHttpClient client : crowd) {
                await().pollDelay(Duration.ZERO).atMost(WAIT).until(() -> renews(client));
            }
        }
        closer.start();
        OkHttpClient monitor = client();
        await().atMost(WAIT).until(() -> probe(monitor).get(Forwarding.STOPPING_HEADER) != null);
    }

    @AfterEach
    void stop() throws InterruptedException {
        closer.interrupt();
        closer.join();
        crowd.forEach(client -> client.connectionPool().evictAll());
        nodes.forEach(RaftNode::close);
    }

    @Test
    void a_stopping_node_asks_a_crowd_to_leave_and_closes_connections_only_after_it_has() throws IOException {
        try (Response response = renew(crowd.get(0))) {
            assertThat(response.header(Forwarding.STOPPING_HEADER)).isEqualTo("true");
            assertThat(response.header("Connection")).isNotEqualTo("close");
        }
        assertThat(probe(crowd.get(0)).get("Connection")).isNotEqualTo("close");

        crowd.forEach(client -> client.connectionPool().evictAll());

        OkHttpClient monitor = client();
        await().atMost(WAIT).until(() -> "close".equals(probe(monitor).get("Connection")));
    }

    private RaftNode start(String id, Duration drain) throws IOException, NodeException {
        HeldCertificate own = new HeldCertificate.Builder()
                .commonName(id)
                .addSubjectAlternativeName("localhost")
                .signedBy(authority)
                .build();
        TlsConfig tls = new TlsConfig(
                Files.writeString(directory.resolve(id + ".pem"), own.certificatePem()),
                Files.writeString(directory.resolve(id + ".key"), own.privateKeyPkcs8Pem()),
                Files.writeString(directory.resolve(id + "-ca.pem"), authority.certificatePem()),
                Optional.empty(),
                false,
                false,
                List.of());
        return RaftNode.start(NodeConfig.builder("crowd", id, members)
                .tls(tls)
                .drain(drain)
                .inMemory()
                .build());
    }

    private OkHttpClient client() {
        HandshakeCertificates trust = new HandshakeCertificates.Builder()
                .addTrustedCertificate(authority.certificate())
                .build();
        return new OkHttpClient.Builder()
                .sslSocketFactory(trust.sslSocketFactory(), trust.trustManager())
                .protocols(List.of(Protocol.HTTP_1_1))
                .readTimeout(WAIT)
                .build();
    }

    private boolean renews(OkHttpClient client) throws IOException {
        try (Response response = renew(client)) {
            return response.isSuccessful();
        }
    }

    private Response renew(OkHttpClient client) throws IOException {
        RequestBody body = RequestBody.create("{\"leases\":[\"0123456789abcdef\"]}", MediaType.get("application/json"));
        return client.newCall(request("/api/v1/leases/renew").post(body).build())
                .execute();
    }

    private Headers probe(OkHttpClient client) throws IOException {
        try (Response response = client.newCall(request("/livez").build()).execute()) {
            return response.headers();
        }
    }

    private Request.Builder request(String path) {
        return new Request.Builder().url(members.get("A") + path);
    }
}
