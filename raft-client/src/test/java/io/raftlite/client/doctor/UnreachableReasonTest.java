package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import java.io.IOException;
import java.net.URI;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Test;

class UnreachableReasonTest {
    private static final URI NODE = URI.create("https://a:1");

    private static NodeState refusal(int status, String code, String detail) {
        return UnreachableReason.statusAfter(
                NODE,
                new NodeResponse(
                        NODE,
                        status,
                        "",
                        "{\"code\":\"" + code + "\",\"detail\":\"" + detail + "\",\"outcome\":\"not-applied\"}"));
    }

    private static UnreachableReason reason(NodeState node) {
        return node.reason();
    }

    @Test
    void node_that_needs_a_token_is_not_stopped() {
        NodeState node = refusal(401, "unauthorized", "the request has no token; send the header Authorization");

        assertThat(node.problem()).isEqualTo("needs a token: the request has no token");
        assertThat(reason(node)).isEqualTo(UnreachableReason.UNAUTHORIZED);
    }

    @Test
    void node_that_accepts_only_tls_needs_another_address() {
        NodeState node = refusal(400, "not-encrypted", "this node accepts only TLS");

        assertThat(node.problem()).isEqualTo("it accepts only TLS, so its address begins with https://");
        assertThat(reason(node)).isEqualTo(UnreachableReason.TLS_ONLY);
    }

    @Test
    void the_code_of_an_error_decides_and_not_its_sentence() {
        assertThat(reason(refusal(404, "no-group", "reworded by a later release")))
                .isEqualTo(UnreachableReason.NOT_OPENED);
        assertThat(reason(refusal(500, "internal", "no response in time from the disk")))
                .isEqualTo(UnreachableReason.STOPPED);
    }

    @Test
    void node_whose_certificate_is_not_trusted_needs_a_ca_file() {
        NodeState node = UnreachableReason.statusAfter(
                NODE, new HttpFailure(new SSLPeerUnverifiedException("other host"), false));

        assertThat(reason(node)).isEqualTo(UnreachableReason.DISTRUSTED);
    }

    @Test
    void only_a_node_that_refuses_connections_is_stopped() {
        NodeState refused =
                UnreachableReason.statusAfter(NODE, new HttpFailure(new java.net.ConnectException("no"), false));
        NodeState late =
                UnreachableReason.statusAfter(NODE, new HttpFailure(new java.io.InterruptedIOException("late"), true));

        assertThat(reason(refused)).isEqualTo(UnreachableReason.STOPPED);
        assertThat(reason(late)).isEqualTo(UnreachableReason.SUSPENDED);
        assertThat(reason(UnreachableReason.statusAfter(NODE, new HttpFailure(new IOException("broken"), true))))
                .isEqualTo(UnreachableReason.STOPPED);
    }

    @Test
    void a_slow_lookup_is_blamed_on_dns_also_if_the_call_times_out_first() {
        IOException lookup = new java.net.UnknownHostException("a");
        lookup.initCause(new java.util.concurrent.TimeoutException());
        IOException call = new java.io.InterruptedIOException("timeout");
        call.initCause(lookup);

        for (IOException cause : java.util.List.of(lookup, call)) {
            NodeState node = UnreachableReason.statusAfter(NODE, new HttpFailure(cause, false));

            assertThat(node.problem()).isEqualTo("no response from DNS");
            assertThat(reason(node)).isEqualTo(UnreachableReason.SLOW_DNS);
        }
    }
}
