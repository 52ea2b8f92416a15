package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.http.Links;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node A trusts an old and a new CA, and has a certificate of the new one. Then the old CA is removed from its file. */
@SuppressWarnings("try") // The nodes need only run.
class CaRotationTest {
    private static final HeldCertificate OLD = newCa();
    private static final HeldCertificate NEW = newCa();
    private static final int TIMEOUT_MILLIS = 30_000;

    private @TempDir Path directory;
    private int port;

    /** Both have the same name, like those of {@code raft-node certs}. */
    private static HeldCertificate newCa() {
        return new HeldCertificate.Builder()
                .commonName("CA")
                .certificateAuthority(0)
                .build();
    }

    private static HeldCertificate certificate(String name, HeldCertificate newCa) {
        return new HeldCertificate.Builder()
                .commonName(name)
                .addSubjectAlternativeName("localhost")
                .signedBy(newCa)
                .build();
    }

    @BeforeEach
    void prepare() throws IOException {
        HeldCertificate own = certificate("A", NEW);
        Files.writeString(directory.resolve("A.key"), own.privateKeyPkcs8Pem());
        Files.writeString(directory.resolve("A.pem"), own.certificatePem());
        Files.writeString(directory.resolve("ca.pem"), OLD.certificatePem() + NEW.certificatePem());
        port = FreePorts.next();
    }

    private void removeOldCa() throws IOException {
        Path next = Files.writeString(directory.resolve("next"), NEW.certificatePem());
        Files.move(next, directory.resolve("ca.pem"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** No timeout of the protocol closes a connection during a test. */
    private NodeConfig config(String... peer) {
        URI own = URI.create("https://localhost:" + port);
        URI other = URI.create("https://localhost:" + OneNode.closedPort());
        return NodeConfig.builder("tls", "A", peer.length == 0 ? Map.of("A", own) : Map.of("A", own, peer[0], other))
                .tls(TlsConfig.of(directory.resolve("A.pem"), directory.resolve("A.key"), directory.resolve("ca.pem")))
                .listen("127.0.0.1", port)
                .electionTimeout(peer.length == 0 ? Duration.ofMillis(500) : Duration.ofMinutes(1))
                .inMemory()
                .build();
    }

    private static SSLContext context(HeldCertificate... own) {
        HandshakeCertificates.Builder certificates =
                new HandshakeCertificates.Builder().addTrustedCertificate(NEW.certificate());
        for (HeldCertificate certificate : own) {
            certificates.heldCertificate(certificate);
        }
        return certificates.build().sslContext();
    }

    private Socket connect(HeldCertificate... own) throws IOException {
        Socket socket = context(own).getSocketFactory().createSocket("localhost", port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    /** Sends a request, and returns the head of the response. */
    private static String get(Socket socket, String path, String headers) throws IOException {
        String request = "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n" + headers + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return readUntil(socket, "HTTP/1.1 ") + readUntil(socket, "\r\n\r\n");
    }

    private static String readUntil(Socket socket, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (!text.toString().endsWith(end)) {
            int next = socket.getInputStream().read();
            assertThat(next).as("the byte after '%s'", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }

    private static void awaitEnd(Socket socket) {
        long deadline = System.nanoTime() + Duration.ofMillis(TIMEOUT_MILLIS).toNanos();
        try {
            while (socket.getInputStream().read() >= 0) {
                assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            }
        } catch (IOException end) {
            assertThat(end).isNotInstanceOf(SocketTimeoutException.class);
        }
    }

    @Test
    void only_the_connections_of_clients_of_the_old_ca_are_closed() throws Exception {
        try (RaftNode node = RaftNode.start(config());
                Socket idle = connect(certificate("idle", OLD));
                Socket watch = connect(certificate("watch", OLD));
                Socket renewed = connect(certificate("renewed", NEW));
                Socket anonymous = connect()) {
            node.ready().join();
            assertThat(get(watch, "/api/v1/watch?prefix=a", "")).contains("HTTP/1.1 200");
            for (Socket socket : new Socket[] {idle, renewed, anonymous}) {
                assertThat(get(socket, "/livez", "")).contains("HTTP/1.1 200");
            }

            removeOldCa();

            awaitEnd(idle);
            awaitEnd(watch);
            assertThat(get(renewed, "/livez", "")).contains("HTTP/1.1 200");
            assertThat(get(anonymous, "/livez", "")).contains("HTTP/1.1 200");
        }
    }

    @Test
    @Tag("long")
    void the_connections_of_a_client_end_with_its_certificate_also_if_they_resume_a_session() throws Exception {
        try (RaftNode node = RaftNode.start(config());
                Socket other = connect(certificate("other", NEW))) {
            node.ready().join();
            assertThat(get(other, "/livez", "")).contains("HTTP/1.1 200");
            SSLContext laptop = context(new HeldCertificate.Builder()
                    .signedBy(NEW)
                    .validityInterval(0, System.currentTimeMillis() + 15_000)
                    .build());
            try (Socket kept = laptop.getSocketFactory().createSocket("localhost", port)) {
                kept.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(get(kept, "/livez", "")).contains("HTTP/1.1 200");

                awaitEnd(kept);
            }
            try (Socket resumed = laptop.getSocketFactory().createSocket("localhost", port)) {
                resumed.setSoTimeout(TIMEOUT_MILLIS);

                assertThatThrownBy(() -> get(resumed, "/livez", "")).isNotInstanceOf(SocketTimeoutException.class);
            }
            assertThat(get(other, "/livez", "")).contains("HTTP/1.1 200");
        }
    }

    @Test
    void the_link_of_a_plain_node_of_the_old_ca_is_closed() throws Exception {
        try (RaftNode node = RaftNode.start(config("B"));
                Socket link = connect(certificate("B", OLD))) {
            assertThat(get(link, Links.PATHS.get(0), "Connection: upgrade\r\nUpgrade: raft-lite\r\n"))
                    .contains("HTTP/1.1 101");

            removeOldCa();

            awaitEnd(link);
        }
    }

    @Test
    void the_link_of_a_node_of_the_old_ca_is_closed() throws Exception {
        try (RaftGroups node = RaftGroups.start(config("B"));
                Socket link = connect(certificate("B", OLD))) {
            assertThat(get(link, Links.PATHS.get(0), "Connection: upgrade\r\nUpgrade: raft-lite\r\n"))
                    .contains("HTTP/1.1 101");

            removeOldCa();

            awaitEnd(link);
        }
    }

    @Test
    void a_connection_to_a_member_of_the_old_ca_is_closed() throws Exception {
        try (RaftNode node = RaftNode.start(config());
                ServerSocket member = (SSLServerSocket) context(certificate("B", OLD))
                        .getServerSocketFactory()
                        .createServerSocket(0, 1, InetAddress.getByName("localhost"))) {
            OkHttpClient client =
                    node.served().security().client().readTimeout(Duration.ZERO).build();
            Request request = new Request.Builder()
                    .url("https://localhost:" + member.getLocalPort())
                    .build();
            Thread call = new Thread(() -> assertThatThrownBy(client.newCall(request)::execute));
            call.start();
            try (Socket called = member.accept()) {
                called.setSoTimeout(TIMEOUT_MILLIS);
                readUntil(called, "\r\n\r\n");

                removeOldCa();

                awaitEnd(called);
            }
            call.join();
        }
    }
}
