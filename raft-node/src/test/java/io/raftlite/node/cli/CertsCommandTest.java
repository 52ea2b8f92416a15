package io.raftlite.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.tls.Tls;
import io.raftlite.tls.TlsFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertsCommandTest {
    @TempDir
    Path directory;

    /** Issues a certificate, and returns it and its CA after the checks that a node makes. */
    private static List<X509Certificate> issue(Path out, String owner) throws IOException {
        StringWriter text = new StringWriter();
        PrintWriter lines = new PrintWriter(text);
        assertThat(NodeProgram.run(lines, lines, "certs", "--out", out.toString(), owner))
                .as("%s", text)
                .isZero();
        String name = owner.replaceFirst("=.*", "");
        return Tls.read(new TlsFiles(
                        Optional.of(out.resolve("ca.pem")),
                        Optional.of(out.resolve(name + ".pem")),
                        Optional.of(out.resolve(name + ".key")),
                        Optional.empty()))
                .path();
    }

    @Test
    void certificates_have_key_identifiers_and_the_usage_of_their_owner() throws Exception {
        List<X509Certificate> node = issue(directory, "A=10.0.0.1");
        X509Certificate client = issue(directory, "client").get(0);

        byte[] caKeyId = node.get(1).getExtensionValue("2.5.29.14");
        assertThat(node.get(0).getExtensionValue("2.5.29.35")).endsWith(Arrays.copyOfRange(caKeyId, 4, caKeyId.length));
        assertThat(node.get(1).getKeyUsage()[5]).as("keyCertSign").isTrue();
        assertThat(node.get(0).getSubjectAlternativeNames()).containsExactly(List.of(7, "10.0.0.1"));
        assertThat(node.get(0).getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(client.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.2");
    }

    @Test
    void new_certificates_are_valid_where_the_clock_is_some_minutes_behind() throws Exception {
        List<X509Certificate> chain = issue(directory, "A=10.0.0.1");
        Instant behind = Instant.now().minus(Duration.ofMinutes(9));

        assertThat(chain)
                .hasSize(2)
                .allSatisfy(
                        certificate -> assertThat(certificate.getNotBefore()).isBefore(behind));
    }

    @Test
    void a_certificate_can_also_name_a_load_balancer() throws Exception {
        assertThat(issue(directory, "A=10.0.0.1,raft.example.com").get(0).getSubjectAlternativeNames())
                .containsExactly(List.of(7, "10.0.0.1"), List.of(2, "raft.example.com"));
    }

    @Test
    void one_certificate_can_name_all_pods_of_a_domain() throws Exception {
        X509Certificate pods = issue(directory, "pods=*.nodes.shop.svc,raft").get(0);

        assertThat(pods.getSubjectAlternativeNames())
                .containsExactly(List.of(2, "*.nodes.shop.svc"), List.of(2, "raft"));
    }

    @Test
    void the_printed_command_accepts_the_other_names() {
        StringWriter text = new StringWriter();
        PrintWriter lines = new PrintWriter(text);

        NodeProgram.run(lines, lines, "certs", "--out", directory.toString(), "A=10.0.0.1,raft.example.com");

        assertThat(text.toString()).contains("--advertise https://10.0.0.1:5000 --hosts raft.example.com ");
    }

    @Test
    void each_ca_has_a_name_of_its_own() throws Exception {
        X509Certificate first = issue(directory.resolve("first"), "client").get(0);
        X509Certificate second = issue(directory.resolve("second"), "client").get(0);

        assertThat(first.getIssuerX500Principal()).isNotEqualTo(second.getIssuerX500Principal());
    }

    /** Release 1.1 creates its CA with this builder, and also signs with an RSA key that it finds. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_ca_of_release_1_1_still_issues_certificates(boolean isRsa) throws Exception {
        HeldCertificate.Builder builder =
                new HeldCertificate.Builder().certificateAuthority(0).commonName("Raft Lite trial");
        HeldCertificate old = (isRsa ? builder.rsa2048() : builder).build();
        Files.writeString(directory.resolve("ca.pem"), old.certificatePem());
        Files.writeString(directory.resolve("ca.key"), old.privateKeyPkcs8Pem());

        assertThat(issue(directory, "A=localhost")).endsWith(old.certificate());
    }
}
