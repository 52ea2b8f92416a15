package io.raftlite.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.TlsConfig;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What a node says about its security. Nothing listens here. */
@Tag("jvm")
class NodeSecurityTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(NodeSecurity.class);

    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        log.start();
        LOGGER.setLevel(Level.INFO);
        LOGGER.addAppender(log);
    }

    @AfterEach
    void stop() {
        LOGGER.detachAppender(log);
        LOGGER.setLevel(null);
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static NodeConfig.Builder node(String host) {
        return NodeConfig.builder("security", "A", Map.of("A", URI.create("http://" + host + ":5000")));
    }

    @Test
    void an_open_port_is_reported_with_the_settings_that_protect_it() throws Exception {
        try (NodeSecurity closed = NodeSecurity.of(node("localhost").build());
                NodeSecurity open = NodeSecurity.of(node("a.example.org").build())) {
            closed.warnIfExposed();
            assertThat(lines()).isEmpty();

            open.warnIfExposed();
            assertThat(lines())
                    .containsExactly("A [SECURITY] everybody who can reach port 5000 can use this node: start it with"
                            + " --tls-cert, --tls-key and --tls-ca, and with --tokens");
        }
    }

    @Test
    void a_file_of_tokens_that_every_user_can_read_is_reported(@TempDir Path directory) throws Exception {
        Path tokens = Files.writeString(directory.resolve("tokens"), "ops admin cert:ops");
        try (NodeSecurity security =
                NodeSecurity.of(node("localhost").tokens(tokens).build())) {
            for (String permissions : List.of("rw-r-----", "rw-r--r--")) {
                Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString(permissions));
                security.warnIfExposed();
            }
        }

        assertThat(lines())
                .containsExactly("A [SECURITY] every user of this machine can read " + tokens + ": chmod o= " + tokens);
    }

    @Test
    void a_certificate_that_expires_soon_is_reported_once_a_day(@TempDir Path directory) throws Exception {
        Instant now = Instant.now();
        HeldCertificate certificate = new HeldCertificate.Builder()
                .certificateAuthority(0)
                .addSubjectAlternativeName("localhost")
                .validityInterval(0, now.plus(Duration.ofDays(15)).toEpochMilli())
                .build();
        Path pem = Files.writeString(directory.resolve("A.pem"), certificate.certificatePem());
        Path key = Files.writeString(directory.resolve("A.key"), certificate.privateKeyPkcs8Pem());
        try (NodeSecurity security = NodeSecurity.of(
                node("localhost").tls(TlsConfig.of(pem, key, pem)).build())) {
            for (int hour = 0; hour < 72; hour++) {
                security.warn(now.plus(Duration.ofHours(hour)));
            }
            security.warn(now.plus(Duration.ofDays(16)));
        }

        assertThat(lines())
                .containsExactly(
                        "A [TLS] the certificate " + pem
                                + " expires in 13 days: renew it; the new file is used at once",
                        "A [TLS] the certificate " + pem
                                + " expires in 12 days: renew it; the new file is used at once",
                        "A [TLS] the certificate " + pem + " has expired: renew it; the new file is used at once");
    }

    @Test
    void a_certificate_for_one_day_is_reported_in_its_last_fifth(@TempDir Path directory) throws Exception {
        Instant start = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        HeldCertificate certificate = new HeldCertificate.Builder()
                .certificateAuthority(0)
                .addSubjectAlternativeName("localhost")
                .validityInterval(
                        start.toEpochMilli(), start.plus(Duration.ofHours(25)).toEpochMilli())
                .build();
        Path pem = Files.writeString(directory.resolve("A.pem"), certificate.certificatePem());
        Path key = Files.writeString(directory.resolve("A.key"), certificate.privateKeyPkcs8Pem());
        try (NodeSecurity security = NodeSecurity.of(
                node("localhost").tls(TlsConfig.of(pem, key, pem)).build())) {
            security.warn(start.plus(Duration.ofHours(19)));
            security.warn(start.plus(Duration.ofHours(21)));

            assertThat(security.status().certificateDue()).contains(start.plus(Duration.ofHours(20)));
        }

        assertThat(lines()).singleElement().asString().contains("expires in 4 hours");
    }

    @Test
    void a_ca_that_expires_before_the_certificate_is_reported(@TempDir Path directory) throws Exception {
        Instant now = Instant.now();
        HeldCertificate issuer = new HeldCertificate.Builder()
                .certificateAuthority(0)
                .validityInterval(0, now.plus(Duration.ofDays(10)).toEpochMilli())
                .build();
        HeldCertificate certificate = new HeldCertificate.Builder()
                .addSubjectAlternativeName("localhost")
                .signedBy(issuer)
                .validityInterval(0, now.plus(Duration.ofDays(100)).toEpochMilli())
                .build();
        Path ca = Files.writeString(directory.resolve("ca.pem"), issuer.certificatePem());
        Path pem = Files.writeString(directory.resolve("A.pem"), certificate.certificatePem());
        Path key = Files.writeString(directory.resolve("A.key"), certificate.privateKeyPkcs8Pem());
        try (NodeSecurity security = NodeSecurity.of(
                node("localhost").tls(TlsConfig.of(pem, key, ca)).build())) {
            security.warn(now);
        }

        assertThat(lines())
                .containsExactly("A [TLS] the CA of " + pem + " expires in 9 days: renew it, and then what it has"
                        + " signed; the new file is used at once");
    }
}
