package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.LocalNodes;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import okio.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes A and B have different files of tokens, and a group runs only at B. */
class TokenChangeTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String KEY = "/groups/orders/api/v1/kv?prefix=x";
    private static final HeldCertificate CA = new HeldCertificate.Builder()
            .commonName("authority")
            .certificateAuthority(0)
            .build();

    private final LocalNodes<RaftGroups> nodes = new LocalNodes<>();
    private final Map<String, URI> members = nodes.addresses();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Path writeTokens(String node, String... namesAndRoles) throws IOException {
        List<String> lines = new ArrayList<>(List.of("web read cert:web"));
        for (String line : namesAndRoles) {
            String token = line.substring(0, line.indexOf(' '));
            lines.add(line + " sha256:" + ByteString.encodeUtf8(token).sha256().hex());
        }
        Path next = Files.write(directory.resolve("next"), lines);
        return Files.move(next, directory.resolve(node + ".tokens"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void start(String... linesOfA) throws Exception {
        nodes.reserveAt("https://localhost", "A", "B");
        for (String name : members.keySet()) {
            HeldCertificate own = new HeldCertificate.Builder()
                    .commonName(name)
                    .signedBy(CA)
                    .addSubjectAlternativeName("localhost")
                    .build();
            TlsConfig tls = TlsConfig.of(
                    Files.writeString(directory.resolve(name + ".pem"), own.certificatePem()),
                    Files.writeString(directory.resolve(name + ".key"), own.privateKeyPkcs8Pem()),
                    Files.writeString(directory.resolve("ca.pem"), CA.certificatePem()));
            NodeConfig config = NodeConfig.builder("shop", name, members)
                    .data(directory.resolve(name))
                    .tokens(name.equals("A") ? writeTokens(name, linesOfA) : writeTokens(name, "ops admin"))
                    .tls(tls)
                    .build();
            nodes.put(name, RaftGroups.builder(config).stores().start());
        }
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> nodes.get("A")
                        .create("orders", "store", Set.of("B"), LIMIT)
                        .join());
    }

    /** Asks A with the certificate of {@code web}, and with an {@code Authorization} unless that is empty. */
    private String get(String path, String authorization) throws IOException {
        HandshakeCertificates web = new HandshakeCertificates.Builder()
                .addTrustedCertificate(CA.certificate())
                .heldCertificate(new HeldCertificate.Builder()
                        .commonName("web")
                        .signedBy(CA)
                        .build())
                .build();
        OkHttpClient client = new OkHttpClient.Builder()
                .sslSocketFactory(web.sslSocketFactory(), web.trustManager())
                .readTimeout(LIMIT)
                .build();
        Request.Builder request = new Request.Builder().url(members.get("A") + path);
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        try (Response response = client.newCall(request.build()).execute()) {
            return response.code() + " " + response.body().string();
        }
    }

    private void requireBothUp(String token) {
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(get("/api/v1/overview", "Bearer " + token))
                        .startsWith("200")
                        .doesNotContain("\"up\":false"));
    }

    @Test
    @Tag("long")
    void the_node_that_gets_a_new_administrator_first_still_asks_the_others_and_forwards_to_them() throws Exception {
        start("ops admin");

        writeTokens("A", "ops admin", "new admin");

        requireBothUp("new");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(get(KEY, "")).startsWith("200"));
        assertThat(get(KEY, "Raft-Certificate none,web")).startsWith("401");
    }

    @Test
    void nodes_with_the_same_administrators_may_have_different_clients() throws Exception {
        start("ops admin", "acme read");

        requireBothUp("ops");
        await().atMost(LIMIT).untilAsserted(() -> assertThat(get(KEY, "")).startsWith("200"));
        assertThat(get(KEY, "Raft-Certificate none,web")).startsWith("401");
    }
}
