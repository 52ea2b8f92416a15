package io.raftlite.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class HttpMemberTransportTest {
    private static final HttpMemberTransport.Server SERVER = (address, handler) -> () -> {};
    private static final Map<String, URI> MEMBERS =
            Map.of("A", URI.create("http://localhost:5000"), "B", URI.create("http://192.0.2.2:5000"));

    @Test
    void a_member_beyond_loopback_needs_tls_or_the_consent_of_the_program() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HttpMemberTransport.listening(MEMBERS))
                .withMessageContaining("HttpMemberTransport.insecure");
        for (Security.Encryption encryption : Security.Encryption.values()) {
            Security security = new Security(encryption, UnaryOperator.identity(), List.of());
            if (encryption == Security.Encryption.REQUIRED) {
                assertThat(HttpMemberTransport.on(SERVER, MEMBERS, security)).isNotNull();
            } else {
                assertThatIllegalArgumentException()
                        .isThrownBy(() -> HttpMemberTransport.on(SERVER, MEMBERS, security));
            }
        }
        assertThat(HttpMemberTransport.insecure(MEMBERS)).isNotNull();
    }
}
