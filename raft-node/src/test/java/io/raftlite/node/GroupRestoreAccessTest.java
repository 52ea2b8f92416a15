package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may create a group from a backup, and move it, at a node with TLS and tokens. */
class GroupRestoreAccessTest {
    private static final HeldCertificate CA =
            new HeldCertificate.Builder().certificateAuthority(0).build();

    private final int port = FreePorts.next();
    private final URI address = URI.create("https://localhost:" + port);
    private final OkHttpClient client = client();

    @TempDir
    Path directory;

    private static OkHttpClient client() {
        HandshakeCertificates trust = new HandshakeCertificates.Builder()
                .addTrustedCertificate(CA.certificate())
                .build();
        return new OkHttpClient.Builder()
                .sslSocketFactory(trust.sslSocketFactory(), trust.trustManager())
                .readTimeout(Duration.ofMinutes(1))
                .build();
    }

    private String token(String name, TokenRole role, String group) throws IOException {
        String token = TokenLine.newToken();
        AccessRights rights = new AccessRights(name, List.of(new AccessRights.Rule(role, group, "")));
        String line = TokenLine.of(rights, token, Optional.empty()).text() + "\n";
        Files.writeString(directory.resolve("tokens"), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return token;
    }

    private RaftGroups start() throws Exception {
        HeldCertificate own = new HeldCertificate.Builder()
                .commonName("A")
                .addSubjectAlternativeName("localhost")
                .signedBy(CA)
                .build();
        TlsConfig tls = new TlsConfig(
                Files.writeString(directory.resolve("A.pem"), own.certificatePem()),
                Files.writeString(directory.resolve("A.key"), own.privateKeyPkcs8Pem()),
                Files.writeString(directory.resolve("ca.pem"), CA.certificatePem()),
                Optional.empty(),
                false,
                false,
                List.of());
        RaftGroups node = RaftGroups.builder(NodeConfig.builder("shop", "A", Map.of("A", address))
                        .listen("127.0.0.1", port)
                        .tls(tls)
                        .tokens(directory.resolve("tokens"))
                        .data(directory.resolve("A"))
                        .build())
                .stores()
                .start();
        node.catalog().orElseThrow().ready().join();
        return node;
    }

    private String call(Request.Builder request, String token) throws IOException {
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try (Response response = client.newCall(request.build()).execute()) {
            return response.code() + " " + response.body().string();
        }
    }

    private String restore(String token) throws IOException {
        try (InputStream backup = getClass().getResourceAsStream("/backups/release-1.2.raft")) {
            RequestBody body = RequestBody.create(backup.readAllBytes(), null);
            return call(
                    new Request.Builder()
                            .url(address + "/api/v1/restore/orders")
                            .post(body),
                    token);
        }
    }

    private String group(String token) throws IOException {
        return call(new Request.Builder().url(address + "/api/v1/groups/orders"), token);
    }

    @Test
    void only_an_administrator_of_all_groups_creates_one_from_a_backup() throws Exception {
        List<String> forbidden = List.of(
                token("reader", TokenRole.READ, ""),
                token("writer", TokenRole.WRITE, ""),
                token("other", TokenRole.ADMIN, "accounts"),
                token("same", TokenRole.ADMIN, "orders"));
        String admin = token("ops", TokenRole.ADMIN, "");
        RaftGroups node = start();
        try {
            assertThat(restore("")).startsWith("401 ");
            assertThat(restore(TokenLine.newToken())).startsWith("401 ");
            for (String token : forbidden) {
                assertThat(restore(token)).startsWith("403 ");
            }
            assertThat(group(admin)).contains("\"group\":null");

            assertThat(restore(admin)).startsWith("200 ");
            assertThat(group(admin)).contains("\"name\":\"orders\"");
        } finally {
            node.close();
        }
    }

    @Test
    @Tag("long")
    void the_administrator_of_a_group_cannot_move_it_through_its_members() throws Exception {
        String own = token("same", TokenRole.ADMIN, "orders");
        String admin = token("ops", TokenRole.ADMIN, "");
        RaftGroups node = start();
        try {
            assertThat(restore(admin)).startsWith("200 ");

            for (String change : List.of("add", "remove", "replace", "move")) {
                assertThat(changeMember(change, own)).startsWith("403 ");
            }
            assertThat(changeMember("promote", own)).doesNotStartWith("403 ");
            assertThat(changeMember("remove", admin)).doesNotStartWith("403 ");
        } finally {
            node.close();
        }
    }

    private String changeMember(String change, String token) throws IOException {
        String body = "{\"change\":\"" + change + "\",\"id\":\"B\",\"by\":\"A\",\"url\":\"" + address + "\"}";
        return call(
                new Request.Builder()
                        .url(address + "/groups/orders/api/v1/members")
                        .post(RequestBody.create(body, null)),
                token);
    }
}
