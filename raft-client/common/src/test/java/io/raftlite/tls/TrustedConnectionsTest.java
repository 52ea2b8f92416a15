package io.raftlite.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Test;

/** Connections end with their certificates. */
class TrustedConnectionsTest {
    private static final Instant START = Instant.parse("2030-06-01T12:00:00Z");

    /** Trusts a chain until one of its first two certificates expires; a third one is beyond the trusted CA. */
    private final class TrustUntilExpiry implements X509TrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            for (int i = 0; i < Math.min(2, chain.length); i++) {
                if (now.isAfter(chain[i].getNotAfter().toInstant())) {
                    throw new CertificateException("expired");
                }
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private Instant now = START;
    private final TrustedConnections connections = new TrustedConnections(new TrustUntilExpiry(), () -> now);
    private final List<String> closed = new ArrayList<>();
    private final List<String> invalidated = new ArrayList<>();

    private static Instant day(int number) {
        return START.plus(Duration.ofDays(number));
    }

    /** Adds a connection whose certificates expire on these days. */
    private void connect(String name, int... days) {
        X509Certificate[] chain = new X509Certificate[days.length];
        for (int i = 0; i < days.length; i++) {
            chain[i] = new HeldCertificate.Builder()
                    .validityInterval(0, day(days[i]).toEpochMilli())
                    .build()
                    .certificate();
        }
        SSLSession session = (SSLSession) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SSLSession.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("invalidate")) {
                        invalidated.add(name);
                    }
                    return chain;
                });
        connections.add(session, () -> !closed.contains(name), () -> closed.add(name));
    }

    private List<String> closedAt(Instant time) {
        now = time;
        connections.closeExpired();
        return closed;
    }

    @Test
    void each_connection_is_closed_when_its_certificate_or_an_intermediate_one_expires() {
        connect("late", 3);
        connect("early", 1);
        connect("intermediate", 9, 2);

        assertThat(closedAt(day(1))).isEmpty();
        assertThat(closedAt(day(1).plusMillis(1))).containsExactly("early");
        assertThat(closedAt(day(3))).containsExactly("early", "intermediate");
        assertThat(closedAt(day(4))).containsExactly("early", "intermediate", "late");
    }

    @Test
    void a_session_that_is_resumed_after_the_expiry_is_closed_at_once_and_not_resumed_again() {
        connect("resumed", -1);

        assertThat(closed).containsExactly("resumed");
        assertThat(invalidated).containsExactly("resumed");
    }

    @Test
    void an_expired_certificate_beyond_the_trusted_ca_neither_closes_a_connection_nor_hides_its_expiry() {
        connect("cross-signed", 2, 9, -1);

        assertThat(closedAt(day(1))).isEmpty();
        assertThat(closedAt(day(3))).containsExactly("cross-signed");
    }
}
