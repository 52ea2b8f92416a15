package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.gson.JsonParser;
import io.raftlite.ConfigurationChange;
import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.node.route.AccessDeniedLog;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import okhttp3.OkHttpClient;
import okhttp3.Protocol;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Calls node A with right and wrong certificates. Its peer B never runs, and has another host than A. */
class TlsNodeTest {
    private static final HeldCertificate CA = new HeldCertificate.Builder()
            .commonName("authority")
            .certificateAuthority(0)
            .build();
    private static final String B = "127.0.0.2";
    private static final String C = "127.0.0.3";
    private static final int CLOSED = OneNode.closedPort();

    @TempDir
    Path directory;

    private int port;

    @BeforeEach
    void prepare() throws IOException {
        Files.writeString(directory.resolve("ca.pem"), CA.certificatePem());
        install(certificate("A", "localhost").build());
        port = FreePorts.next();
    }

    private static HeldCertificate.Builder certificate(String name, String... hosts) {
        HeldCertificate.Builder certificate =
                new HeldCertificate.Builder().commonName(name).signedBy(CA);
        for (String host : hosts) {
            certificate.addSubjectAlternativeName(host);
        }
        return certificate;
    }

    private void install(HeldCertificate certificate) throws IOException {
        Files.writeString(directory.resolve("A.key"), certificate.privateKeyPkcs8Pem());
        Files.writeString(directory.resolve("A.pem"), certificate.certificatePem());
    }

    private RaftNode start() throws NodeException {
        return start(false, false);
    }

    private RaftNode start(boolean isTransition, boolean requiresClients) throws NodeException {
        return RaftNode.start(config(isTransition, requiresClients).build());
    }

    private NodeConfig.Builder config(boolean isTransition, boolean requiresClients) {
        return NodeConfig.builder(
                        "tls",
                        "A",
                        Map.of(
                                "A",
                                URI.create("https://localhost:" + port),
                                "B",
                                URI.create("https://" + B + ":" + CLOSED)))
                .tls(new TlsConfig(
                        directory.resolve("A.pem"),
                        directory.resolve("A.key"),
                        directory.resolve("ca.pem"),
                        Optional.empty(),
                        isTransition,
                        requiresClients,
                        List.of()))
                .listen("127.0.0.1", port)
                .inMemory();
    }

    /** Returns a client that trusts the CA, and shows a certificate if it has one. */
    private static OkHttpClient client(HeldCertificate... own) {
        HandshakeCertificates.Builder certificates =
                new HandshakeCertificates.Builder().addTrustedCertificate(CA.certificate());
        for (HeldCertificate certificate : own) {
            certificates.heldCertificate(certificate);
        }
        HandshakeCertificates made = certificates.build();
        return new OkHttpClient.Builder()
                .sslSocketFactory(made.sslSocketFactory(), made.trustManager())
                .build();
    }

    private Request.Builder request(String scheme, String path) {
        return new Request.Builder().url(scheme + "://localhost:" + port + path);
    }

    private String get(OkHttpClient client, String path) throws IOException {
        try (Response response = client.newCall(request("https", path).build()).execute()) {
            return response.code() + " " + response.body().string();
        }
    }

    /** Speaks to A as a member, and returns the response: 400 if the sender was believed, for the message itself is empty. */
    private String speakAs(String member, RaftNode node, HeldCertificate... own) throws IOException {
        return speakAs(member, "", node, own);
    }

    /** @param address where the sender says that it is, if it says so */
    private String speakAs(String member, String address, RaftNode node, HeldCertificate... own) throws IOException {
        Request.Builder message = request("https", "/pre_vote").post(RequestBody.create(new byte[0], null));
        return speakAs(member, address, node, message, own);
    }

    private String speakAs(
            String member, String address, RaftNode node, Request.Builder message, HeldCertificate... own)
            throws IOException {
        Envelope envelope = new Envelope(node.served().report().cluster(), NodeId.of(member), NodeId.of("A"), 0, 0, 1);
        WireHeaders.of(envelope, member).write(message::header);
        if (!address.isEmpty()) {
            message.header("X-Raft-Address", address);
        }
        try (Response response = client(own).newCall(message.build()).execute()) {
            String reply = response.body().string();
            return response.code() + " "
                    + JsonParser.parseString(reply)
                            .getAsJsonObject()
                            .get("detail")
                            .getAsString();
        }
    }

    @Test
    @Tag("jvm")
    void handshakes_do_not_run_on_the_threads_that_receive_heartbeats() throws Exception {
        RaftNode node = start();
        try (node) {
            Set<Thread> before = Thread.getAllStackTraces().keySet();

            assertThat(get(client(), "/livez")).startsWith("200");

            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread))
                    .extracting(Thread::getName)
                    .contains("raft-tls");
        }
    }

    @Test
    void only_a_certificate_that_names_a_member_speaks_for_it() throws Exception {
        try (RaftNode node = start()) {
            assertThat(speakAs("B", node, certificate("node", B).build())).startsWith("400");
            assertThat(speakAs("B", node, certificate("B", "other.example.org").build()))
                    .startsWith("400");

            assertThat(speakAs("B", node)).isEqualTo("403 the sender has sent no certificate");
            assertThat(speakAs("B", node, certificate("client").build()))
                    .isEqualTo("403 the sender's certificate (CN=client) is only for clients");
            assertThat(speakAs("B", node, certificate("web", "web.example.org").build()))
                    .isEqualTo("403 the sender's certificate (CN=web) names neither member B nor the host of its"
                            + " address https://" + B + ":" + CLOSED);
            assertThat(speakAs("B", node, certificate("A", B).build()))
                    .isEqualTo("403 the sender's certificate (CN=A) is that of member A, not of B");
        }
    }

    /** B, C and D run on one host, and only their ids distinguish their certificates. */
    @Test
    void the_certificate_of_a_node_does_not_speak_for_a_member_of_a_group_that_it_is_not_in() throws Exception {
        Map<String, URI> nodes = Map.of(
                "A", URI.create("https://localhost:" + port),
                "B", URI.create("https://" + B + ":" + CLOSED),
                "C", URI.create("https://" + B + ":" + (CLOSED + 1)));
        TlsConfig files = config(false, false).build().settings().tls().orElseThrow();
        try (RaftGroups node = RaftGroups.start(NodeConfig.builder("tls", "A", nodes)
                .tls(files)
                .listen("127.0.0.1", port)
                .inMemory()
                .build())) {
            RaftNode group = node.group("orders", Set.of("A", "B"), new Sum());
            RaftNode other = node.group("stock", Set.of("A"), new Sum());
            other.ready().join();
            other.change(ConfigurationChange.of(new ConfigurationChange.Add(
                            NodeId.of("D"), "https://" + B + ":" + (CLOSED + 2) + "/groups/stock", false)))
                    .join();
            Request.Builder message =
                    request("https", "/groups/orders/pre_vote").post(RequestBody.create(new byte[0], null));

            for (String id : List.of("C", "D")) {
                assertThat(speakAs("B", "", group, message, certificate(id, B).build()))
                        .isEqualTo("403 the sender's certificate (CN=" + id + ") is that of node " + id + ", not of B");
            }
            for (String name : List.of("B", "host")) {
                assertThat(speakAs("B", "", group, message, certificate(name, B).build()))
                        .startsWith("400");
            }
        }
    }

    @Test
    @Tag("long")
    void who_cannot_be_a_member_learns_nothing_about_the_cluster() throws Exception {
        try (RaftNode node = start()) {
            for (String member : List.of("A", "B", "nobody")) {
                assertThat(speakAs(member, node)).isEqualTo("403 the sender has sent no certificate");
                assertThat(speakAs(member, node, certificate("client").build()))
                        .isEqualTo("403 the sender's certificate (CN=client) is only for clients");
            }
            assertThat(speakAs("A", node, certificate("B", B).build())).startsWith("409 the sender has the id of this");
            assertThat(speakAs("A", node, certificate("web", "web.example.org").build()))
                    .isEqualTo("409 this node reports only to members what does not match");
        }
    }

    @Test
    void a_node_that_is_no_member_yet_needs_a_certificate_for_its_host() throws Exception {
        try (RaftNode node = start()) {
            assertThat(speakAs("C", node, certificate("C").build())).startsWith("403 ");
            assertThat(speakAs("C", node, certificate("C", C).build())).startsWith("403 ");
            assertThat(speakAs(
                            "C",
                            "https://127.0.0.4:" + CLOSED,
                            node,
                            certificate("C", C).build()))
                    .startsWith("403 ");

            assertThat(speakAs(
                            "C",
                            "https://" + C + ":" + CLOSED,
                            node,
                            certificate("C", C).build()))
                    .startsWith("400 ");
        }
    }

    @Test
    void only_members_get_snapshots_and_have_commands_executed() throws Exception {
        String address = "https://" + C + ":" + CLOSED;
        try (RaftNode node = start()) {
            for (Request.Builder request : List.of(
                    request("https", "/raft/v1/calls").post(RequestBody.create(new byte[0], null)),
                    request("https", "/snapshot/none"))) {
                assertThat(speakAs(
                                "C", address, node, request, certificate("C", C).build()))
                        .isEqualTo("403 the sender is no member of this cluster");
                assertThat(speakAs("B", "", node, request, certificate("B", B).build()))
                        .startsWith("400 ");
            }
        }
    }

    @Test
    void members_speak_tls_to_each_other() throws Exception {
        Map<String, URI> members = Map.of(
                "A", URI.create("https://localhost:" + port), "B", URI.create("https://localhost:" + FreePorts.next()));
        TlsConfig files = config(false, false).build().settings().tls().orElseThrow();

        try (RaftNode one = RaftNode.start(NodeConfig.builder("tls", "A", members)
                        .tls(files)
                        .inMemory()
                        .build());
                RaftNode other = RaftNode.start(NodeConfig.builder("tls", "B", members)
                        .tls(installed(certificate("B", "localhost").build()))
                        .inMemory()
                        .build())) {
            one.ready().get(60, TimeUnit.SECONDS);
            other.ready().get(60, TimeUnit.SECONDS);
        }
    }

    private TlsConfig installed(HeldCertificate certificate) throws IOException {
        return TlsConfig.of(
                Files.writeString(directory.resolve("B.pem"), certificate.certificatePem()),
                Files.writeString(directory.resolve("B.key"), certificate.privateKeyPkcs8Pem()),
                directory.resolve("ca.pem"));
    }

    @Test
    void a_member_needs_one_of_the_names_that_are_set_for_members() throws Exception {
        TlsConfig files = config(false, false).build().settings().tls().orElseThrow();
        NodeConfig.Builder config = config(false, false)
                .tls(new TlsConfig(
                        files.certificate(),
                        files.key(),
                        files.authorities(),
                        Optional.empty(),
                        false,
                        false,
                        List.of("a", "*.raft.example.org")));
        try (RaftNode node = RaftNode.start(config.build())) {
            assertThat(speakAs("B", node, certificate("web", B).build()))
                    .isEqualTo("403 the sender's certificate (CN=web) has no name in --tls-members");
            assertThat(speakAs(
                            "B", node, certificate("b", "b.raft.example.org", B).build()))
                    .startsWith("400");
        }

        install(certificate("web", "localhost").build());
        assertThatThrownBy(() -> RaftNode.start(config.build()))
                .hasMessageContaining("has none of the names for members, a, *.raft.example.org");
    }

    /** Anybody could otherwise join with a certificate of the CA, and get the log. */
    @Test
    void a_node_sends_nothing_to_one_that_cannot_be_a_member() throws Exception {
        try (RaftNode node = start()) {
            Request status = new Request.Builder()
                    .url(node.config().advertise() + "/livez")
                    .build();

            try (Response reply = callsTo("a").client().build().newCall(status).execute()) {
                assertThat(reply.code()).isEqualTo(200);
            }
            assertThatThrownBy(
                            () -> callsTo("b").client().build().newCall(status).execute())
                    .hasMessage("its certificate (CN=A) has none of the names for members, b: get one that does, or"
                            + " correct --tls-members");
        }
    }

    private static Security callsTo(String member) {
        return new Security(Security.Encryption.REQUIRED, plain -> client().newBuilder(), List.of(member));
    }

    @Test
    void a_ca_that_signs_for_all_web_sites_is_refused_unless_the_members_are_named() throws Exception {
        TrustManagerFactory java = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        java.init((KeyStore) null);
        X509Certificate web = ((X509TrustManager) java.getTrustManagers()[0]).getAcceptedIssuers()[0];
        Files.writeString(
                directory.resolve("ca.pem"),
                CA.certificatePem() + "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder().encodeToString(web.getEncoded()) + "\n-----END CERTIFICATE-----\n");

        assertThatThrownBy(this::start)
                .hasMessageContaining("--tls-ca: Java trusts")
                .hasMessageContaining("anybody with a web site could act as a member")
                .hasMessageContaining("--tls-members");
    }

    @Test
    void an_expired_certificate_or_one_of_another_ca_is_refused() throws Exception {
        HeldCertificate selfSigned = new HeldCertificate.Builder()
                .commonName("B")
                .addSubjectAlternativeName(B)
                .build();
        long hourAgo = Instant.now().minusSeconds(3600).toEpochMilli();
        HeldCertificate expired =
                certificate("B", B).validityInterval(0, hourAgo).build();

        try (RaftNode node = start()) {
            // Java's clients keep back what the node has said it would not trust.
            assertThat(speakAs("B", node, selfSigned)).isEqualTo("403 the sender has sent no certificate");
            assertThatThrownBy(() -> speakAs("B", node, expired)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> get(new OkHttpClient(), "/livez")).isInstanceOf(SSLException.class);
        }
    }

    @Test
    void clients_need_a_certificate_only_where_that_is_required() throws Exception {
        try (RaftNode node = start()) {
            assertThat(get(client(), "/api/v1/status"))
                    .startsWith("200 ")
                    .contains(node.served().report().cluster());
        }
        try (RaftNode strict = start(false, true)) {
            assertThat(get(client(), "/livez")).startsWith("200 ");
            assertThat(get(client(), "/api/v1/status")).startsWith("403 ").contains("certificate-required");
            assertThat(get(client(certificate("client").build()), "/api/v1/status"))
                    .contains(strict.served().report().cluster());
        }
    }

    @Test
    @SuppressWarnings("try") // The node need only run.
    @Tag("jvm")
    void a_client_without_a_certificate_is_a_line_in_the_log() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(AccessDeniedLog.LOGGER);
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try (RaftNode strict = start(false, true)) {
            get(client(), "/api/v1/status");
        } finally {
            logger.detachAppender(log);
            logger.setLevel(null);
        }

        assertThat(log.list).singleElement().asString().contains("GET /api/v1/status: 403 certificate-required");
    }

    @Test
    void a_certificate_gives_the_rights_of_its_line_and_none_without_one() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), "ci read app/ cert:ci\n");
        try (RaftNode node = RaftNode.start(config(false, false).tokens(tokens).build())) {
            OkHttpClient ci = client(certificate("ci").build());

            assertThat(get(ci, "/api/v1/status"))
                    .startsWith("200 ")
                    .contains(node.served().report().cluster());
            assertThat(get(ci, "/api/v1/kv?prefix=other")).startsWith("403 ").contains("'ci' can read only keys");
            assertThat(get(client(certificate("other").build()), "/api/v1/status"))
                    .startsWith("401 ");
            assertThat(get(client(), "/api/v1/status")).startsWith("401 ");
        }
    }

    @Test
    void a_plain_request_is_asked_to_use_tls_unless_the_cluster_changes_over() throws Exception {
        Request plain = request("http", "/version").build();
        try (RaftNode node = start();
                Response response = client().newCall(plain).execute()) {
            assertThat(response.code()).isEqualTo(400);
            assertThat(response.body().string()).contains("\"not-encrypted\"", "call it by https://");
            assertThat(response.headers().names()).contains("X-Content-Type-Options", "Cross-Origin-Resource-Policy");
            assertThat(node.config().advertise()).hasScheme("https");
        }
        try (RaftNode both = start(true, false);
                Response response = client().newCall(plain).execute()) {
            assertThat(response.code()).isEqualTo(200);
            assertThat(get(client(), "/livez")).startsWith("200 ");
            assertThat(both.config().advertise()).hasScheme("http");
        }
    }

    /** Sends a request without TLS, and returns all that the node sends until it closes the connection. */
    private String plain(String requestLine, String rest) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write((requestLine + " HTTP/1.1\r\nHost: localhost\r\n" + rest + "\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void a_plain_probe_gets_what_a_caller_without_a_token_gets_and_its_connection_is_closed() throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), "ops admin sha256:" + "0".repeat(64) + "\n");
        NodeConfig config = NodeConfig.builder("tls", "A", Map.of("A", URI.create("https://localhost:" + port)))
                .tls(config(false, true).build().settings().tls().orElseThrow())
                .tokens(tokens)
                .inMemory()
                .build();
        try (RaftNode node = RaftNode.start(config)) {
            node.ready().join();

            for (String path : List.of("/livez", "/readyz", "/readyz?all&skipLeaderless")) {
                assertThat(plain("GET " + path, ""))
                        .startsWith("HTTP/1.1 200 ")
                        .contains("Connection: close")
                        .endsWith("\r\n\r\n" + get(client(), path).substring("200 ".length()));
            }
        }
    }

    @Test
    void every_other_plain_request_is_refused_however_much_it_looks_like_a_probe() throws Exception {
        try (RaftNode node = start()) {
            assertThat(plain("GET /readyz", "")).startsWith("HTTP/1.1 503 ");
            for (String line : List.of(
                    "POST /livez",
                    "GET /livez/../api/v1/status",
                    "GET /livez;x",
                    "GET /groups/a/livez",
                    "GET /api/v1/forward/" + node.config().advertise().getAuthority() + "/livez")) {
                assertThat(plain(line, "")).as(line).contains("\"not-encrypted\"");
            }
            assertThat(plain("GET /livez", "Content-Length: 2\r\n\r\n")).contains("\"not-encrypted\"");
            OkHttpClient http2 = new OkHttpClient.Builder()
                    .protocols(List.of(Protocol.H2_PRIOR_KNOWLEDGE))
                    .build();
            try (Response response =
                    http2.newCall(request("http", "/livez").build()).execute()) {
                assertThat(response.body().string()).contains("\"not-encrypted\"");
            }
        }
    }

    @Test
    void only_ciphers_that_authenticate_what_they_encrypt_are_used() throws Exception {
        SSLSocketFactory sockets = client().sslSocketFactory();
        try (RaftNode node = start()) {
            for (String cipher : List.of("AES_128_GCM_SHA256", "AES_128_CBC_SHA256")) {
                try (SSLSocket socket = (SSLSocket) sockets.createSocket("localhost", port)) {
                    socket.setEnabledProtocols(new String[] {"TLSv1.2"});
                    socket.setEnabledCipherSuites(new String[] {"TLS_ECDHE_ECDSA_WITH_" + cipher});

                    if (cipher.contains("GCM")) {
                        socket.startHandshake();
                    } else {
                        assertThatThrownBy(socket::startHandshake).isInstanceOf(SSLException.class);
                    }
                }
            }
            assertThat(node.isStopping()).isFalse();
        }
    }

    @Test
    void a_client_cannot_begin_another_handshake_on_its_connection() throws Exception {
        try (RaftNode node = start();
                SSLSocket socket = (SSLSocket) client().sslSocketFactory().createSocket("localhost", port)) {
            socket.setEnabledProtocols(new String[] {"TLSv1.2"});
            socket.startHandshake();
            byte[] request = "GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
            socket.getOutputStream().write(request);
            assertThat(socket.getInputStream().read()).isEqualTo('H');

            assertThatThrownBy(() -> {
                        socket.startHandshake();
                        socket.getOutputStream().write(request);
                        socket.getInputStream().readAllBytes();
                    })
                    .isInstanceOf(SSLException.class);
            assertThat(node.isStopping()).isFalse();
        }
    }

    @Test
    void new_files_are_used_and_open_connections_stay_open() throws Exception {
        OkHttpClient before = client();
        try (RaftNode node = start()) {
            get(before, "/livez");
            HeldCertificate next = certificate("A", "localhost").build();
            install(next);

            while (!served().equals(next.certificate())) {
                assertThat(node.isStopping()).isFalse();
            }

            get(before, "/livez");
            assertThat(before.connectionPool().connectionCount()).isEqualTo(1);
        }
    }

    /** Returns the certificate that the node shows on a new connection. */
    private X509Certificate served() throws IOException {
        try (Response response =
                client().newCall(request("https", "/livez").build()).execute()) {
            return (X509Certificate) response.handshake().peerCertificates().get(0);
        }
    }

    @Test
    @Tag("long")
    void who_begins_no_handshake_is_cut_off() throws Exception {
        try (RaftNode node = start();
                Socket silent = new Socket(InetAddress.getLoopbackAddress(), port);
                Socket slow = new Socket(InetAddress.getLoopbackAddress(), port)) {
            // The first bytes of a message that never ends.
            slow.getOutputStream().write(new byte[] {0x16, 3, 1, 2, 0, 1});
            for (Socket socket : new Socket[] {silent, slow}) {
                socket.setSoTimeout((int) Duration.ofSeconds(40).toMillis());
                InputStream reply = socket.getInputStream();
                assertThat(reply.read()).isNegative();
            }
            assertThat(node.isStopping()).isFalse();
        }
    }

    @Test
    void files_that_cannot_be_used_are_refused_at_the_start() throws Exception {
        install(certificate("A", "localhost").validityInterval(0, 1).build());

        assertThatThrownBy(this::start)
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("A.pem expired on 1970-01-01");

        install(certificate("A", "other.example.org").build());
        assertThatThrownBy(this::start)
                .isInstanceOf(NodeException.class)
                .hasMessageContaining("A.pem does not name localhost, the host of this node's address");

        install(certificate("localhost").build());
        assertThatThrownBy(this::start)
                .hasMessageContaining("--tls-cert: ")
                .hasMessageContaining("its common name does not count: get one with the subjectAltName localhost");
    }
}
