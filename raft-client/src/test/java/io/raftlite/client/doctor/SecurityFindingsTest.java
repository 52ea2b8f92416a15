package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.client.Examination.Finding;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class SecurityFindingsTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private static StatusReport node(String name, boolean isOpen, boolean hasTls, String expires) {
        String status =
                "{\"name\":\"%s\",\"security\":{\"tls\":%s,\"tokens\":false,\"open\":%s,\"certificateExpires\":%s,\"certificateDue\":%s}}"
                        .formatted(name, hasTls, isOpen, daysBefore(expires, 0), daysBefore(expires, 14));
        return report(status);
    }

    private static StatusReport report(String status) {
        return StatusReport.of(
                URI.create("http://a:5000"), JsonParser.parseString(status).getAsJsonObject());
    }

    @Test
    void a_node_of_an_earlier_version_says_nothing() {
        assertThat(SecurityFindings.lines(List.of(report("{\"id\":\"A\"}")), NOW))
                .isEmpty();
    }

    @Test
    void a_certificate_that_ends_soon_is_a_problem() {
        List<StatusReport> nodes = List.of(
                node("A", false, true, "2030-01-06T12:00:00Z"),
                node("B", false, true, "2029-12-31T00:00:00Z"),
                node("C", false, true, "2030-06-01T00:00:00Z"));

        String advice =
                "renew it, and its CA certificate if that expires first: new files of --tls-cert and --tls-ca are used at once";
        assertThat(SecurityFindings.findings(nodes, NOW))
                .containsExactly(
                        new Finding(true, "the certificate of A expires in 5 days", advice),
                        new Finding(true, "the certificate of B has expired", advice));
    }

    @Test
    void a_valid_certificate_is_in_the_status_alone() {
        List<StatusReport> nodes =
                List.of(node("A", false, true, "2030-03-02T00:00:00Z"), node("B", false, true, "2030-03-01T00:00:00Z"));

        assertThat(SecurityFindings.findings(nodes, NOW)).isEmpty();
        assertThat(SecurityFindings.lines(nodes, NOW)).containsExactly("the certificates are valid for 59 more days");
    }

    @Test
    void a_certificate_for_one_day_is_a_problem_only_when_its_node_says_so() {
        List<StatusReport> nodes = List.of(
                report(
                        "{name: A, security: {certificateExpires: '2030-01-01T20:00:00Z', certificateDue: '2030-01-01T15:12:00Z'}}"));

        assertThat(SecurityFindings.lines(nodes, NOW)).containsExactly("the certificates are valid for 20 more hours");
        assertThat(SecurityFindings.lines(nodes, NOW.plusSeconds(16 * 3_600)))
                .containsExactly("the certificate of A expires in 4 hours");
    }

    @Test
    void an_open_port_is_a_remark_with_what_is_missing() {
        StatusReport plain = node("A", true, false, "");
        StatusReport encrypted = node("B", true, true, "");

        assertThat(SecurityFindings.findings(List.of(plain, encrypted), NOW))
                .singleElement()
                .satisfies(finding -> {
                    assertThat(finding.isProblem()).isFalse();
                    assertThat(finding.what()).isEqualTo("anybody on the network can use A and B");
                    assertThat(finding.advice())
                            .contains("raft-node certs", "--tls-cert", "--tls-transition", "--tokens");
                });
        assertThat(SecurityFindings.findings(List.of(encrypted), NOW))
                .singleElement()
                .satisfies(finding ->
                        assertThat(finding.advice()).contains("--tokens").doesNotContain("--tls-cert"));
    }

    private static String daysBefore(String time, int days) {
        return time.isEmpty()
                ? "null"
                : '"' + Instant.parse(time).minus(Duration.ofDays(days)).toString() + '"';
    }
}
