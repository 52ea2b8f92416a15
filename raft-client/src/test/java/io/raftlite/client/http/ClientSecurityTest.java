package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientSecurityTest {
    private static final URI ELSEWHERE = URI.create("http://node.example.org:5000");

    @TempDir
    Path directory;

    private static ClientSecurity security(Optional<String> token, Optional<Path> file) {
        TlsFiles none = new TlsFiles(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
        return new ClientSecurity(none, Optional.empty(), token, file);
    }

    @Test
    void a_token_is_never_sent_where_others_could_read_it() {
        ClientSecurity security = security(Optional.of("raft_1"), Optional.empty());

        assertThat(security.authorization(URI.create("https://node.example.org:5000")))
                .contains("Bearer raft_1");
        assertThat(security.authorization(URI.create("http://localhost:5000"))).contains("Bearer raft_1");
        assertThat(security.authorization(ELSEWHERE)).isEmpty();
        // Java does not take this for the name of a host, but name servers and containers do.
        assertThat(security.authorization(URI.create("http://raft_node:5000"))).isEmpty();
    }

    @Test
    void a_certificate_for_another_host_is_reported_in_one_line() {
        IOException refused = new SSLPeerUnverifiedException("Hostname a not verified:\n    certificate: sha256/1");

        assertThat(new HttpFailure(refused, false))
                .hasMessage("its certificate does not name this host as a subjectAltName");
    }

    @Test
    void a_client_that_trusts_no_node_gives_up_at_once() throws Exception {
        HeldCertificate own = new HeldCertificate.Builder()
                .commonName("node")
                .addSubjectAlternativeName("localhost")
                .build();
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                new HandshakeCertificates.Builder().heldCertificate(own).build().sslContext()));
        server.start();
        URI node = URI.create("https://localhost:" + server.getAddress().getPort());
        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(node))
                .timeout(Duration.ofHours(1))
                .build()) {
            assertThatThrownBy(client.get("x")::join)
                    .hasRootCauseInstanceOf(RaftClientException.Unavailable.class)
                    .hasMessageContainingAll(
                            "no node is trusted; nothing was done: " + node, "CN=node, which is not a trusted CA");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void a_client_that_opens_no_new_connection_still_reloads_its_ca_file() throws Exception {
        HeldCertificate old =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate next =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate own = new HeldCertificate.Builder()
                .addSubjectAlternativeName("localhost")
                .signedBy(old)
                .build();
        Path file = Files.writeString(directory.resolve("ca.pem"), old.certificatePem() + next.certificatePem());
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(
                new HandshakeCertificates.Builder().heldCertificate(own).build().sslContext()));
        server.createContext("/", exchange -> {
            byte[] body = "{\"write\":true}".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        URI node = URI.create("https://localhost:" + server.getAddress().getPort());
        try (RaftClient client = FakeNode.settings(node).authorities(file).build()) {
            LeaderCaller leader = Handles.contextOf(client).leader();
            ClientRequest rights = ClientRequest.get(ApiRoute.RIGHTS);
            // The first requests open connections, and each handshake reloads the file.
            for (int i = 0; i < 10; i++) {
                leader.send(rights).join();
            }

            Files.writeString(file, next.certificatePem());

            long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
            assertThatThrownBy(() -> {
                        while (deadline - System.nanoTime() > 0) {
                            leader.send(rights).join();
                        }
                    })
                    .hasMessageContaining("trusted");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void two_settings_for_one_thing_are_refused() {
        HandshakeCertificates own = new HandshakeCertificates.Builder().build();
        RaftClient.Builder tokens = RaftClient.builder().endpoints(List.of(ELSEWHERE));
        RaftClient.Builder authorities = RaftClient.builder().endpoints(List.of(ELSEWHERE));
        Path file = directory.resolve("any");

        assertThatThrownBy(tokens.token("raft_1").tokenFile(file)::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("token()", "tokenFile()");
        assertThatThrownBy(authorities.tls(own.sslContext(), own.trustManager()).authorities(file)::build)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("tls()", "authorities()");
    }

    @Test
    void the_first_line_of_a_file_is_the_token_however_it_was_saved() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFF\r\n raft_1 \r\nops admin sha256:00\r\n");

        assertThat(security(Optional.empty(), Optional.of(file)).authorization(URI.create("https://node")))
                .contains("Bearer raft_1");
    }

    @Test
    void a_token_is_found_in_utf_16_after_a_comment_and_between_no_break_spaces() throws IOException {
        Path file = Files.writeString(
                directory.resolve("token"), "# for ops\n\u00a0raft_1\u00a0\n", StandardCharsets.UTF_16);

        assertThat(security(Optional.empty(), Optional.of(file)).authorization(URI.create("https://node")))
                .contains("Bearer raft_1");
    }

    @Test
    void a_wrong_token_is_refused_and_not_shown() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "my secret\n");

        assertThatThrownBy(() -> security(Optional.empty(), Optional.of(file)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the token must be one word of visible ASCII");
        assertThatThrownBy(() -> security(Optional.empty(), Optional.of(directory.resolve("none"))))
                .hasMessage("cannot read the token file " + directory.resolve("none"));
    }
}
