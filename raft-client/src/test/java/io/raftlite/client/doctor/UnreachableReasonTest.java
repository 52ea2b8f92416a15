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

    private static String refusal(int status, String code, String detail) {
        return UnreachableReason.problem(new NodeResponse(
                NODE,
                status,
                "",
                "{\"code\":\"" + code + "\",\"detail\":\"" + detail + "\",\"outcome\":\"not-applied\"}"));
    }

    private static UnreachableReason reason(String problem) {
        return UnreachableReason.of(NodeStatuses.unreachable(NODE, problem));
    }

    @Test
    void node_that_needs_a_token_is_not_stopped() {
        String problem = refusal(401, "unauthorized", "the request has no token; send the header Authorization");

        assertThat(problem).isEqualTo("needs a token: the request has no token");
        assertThat(reason(problem)).isEqualTo(UnreachableReason.UNAUTHORIZED);
    }

    @Test
    void node_that_accepts_only_tls_needs_another_address() {
        String problem = refusal(400, "not-encrypted", "this node accepts only TLS");

        assertThat(problem).isEqualTo("it accepts only TLS, so its address begins with https://");
        assertThat(reason(problem)).isEqualTo(UnreachableReason.TLS_ONLY);
    }

    @Test
    void the_code_of_an_error_decides_and_not_its_sentence() {
        assertThat(reason(refusal(404, "no-group", "reworded by a later release")))
                .isEqualTo(UnreachableReason.NOT_OPENED);
        assertThat(reason(refusal(500, "internal", "the disk gave no response in time")))
                .isEqualTo(UnreachableReason.STOPPED);
    }

    @Test
    void node_whose_certificate_is_not_trusted_needs_a_ca_file() {
        String problem =
                UnreachableReason.problem(new HttpFailure(new SSLPeerUnverifiedException("other host"), false));

        assertThat(reason(problem)).isEqualTo(UnreachableReason.DISTRUSTED);
    }

    @Test
    void only_a_node_that_refuses_connections_is_stopped() {
        String refused = UnreachableReason.problem(new HttpFailure(new java.net.ConnectException("no"), false));
        String late = UnreachableReason.problem(new HttpFailure(new java.io.InterruptedIOException("late"), true));

        assertThat(reason(refused)).isEqualTo(UnreachableReason.STOPPED);
        assertThat(reason(late)).isEqualTo(UnreachableReason.SUSPENDED);
        assertThat(reason(UnreachableReason.problem(new HttpFailure(new IOException("broken"), true))))
                .isEqualTo(UnreachableReason.STOPPED);
    }
}
