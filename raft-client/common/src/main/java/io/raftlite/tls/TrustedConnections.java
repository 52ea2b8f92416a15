package io.raftlite.tls;

import java.io.Closeable;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509TrustManager;

/**
 * The open connections whose peers have sent a certificate. TLS checks a certificate only in a full handshake, and not in one
 * that resumes a session. So this class checks it again when a CA is removed or a certificate expires, and closes the
 * connection if the certificate is no longer trusted. Thread-safe.
 */
final class TrustedConnections {
    private static final int MIN_PRUNE_SIZE = 16;

    private record Connection(SSLSession session, List<X509Certificate> chain, BooleanSupplier isOpen, Closeable end) {
        private Stream<Instant> expiries() {
            return chain.stream().map(certificate -> certificate.getNotAfter().toInstant());
        }

        /** The trust manager has the last word, because a chain may have certificates beyond the trusted CA. */
        private boolean mayHaveExpired(Instant now) {
            return expiries().anyMatch(now::isAfter);
        }
    }

    private final List<Connection> connections = new ArrayList<>();
    private final InstantSource clock;
    private int pruneSize = MIN_PRUNE_SIZE;
    private X509TrustManager trust;
    private boolean wasCaRemoved;

    /** No connection needs a check for expiry until this time has passed. */
    private Instant nextExpiry = Instant.MAX;

    TrustedConnections(X509TrustManager trust, InstantSource clock) {
        this.trust = trust;
        this.clock = clock;
    }

    /** Adds a connection whose handshake is complete. */
    void add(SSLSession session, BooleanSupplier isOpen, Closeable end) {
        List<X509Certificate> chain;
        try {
            chain = Stream.of(session.getPeerCertificates())
                    .map(X509Certificate.class::cast)
                    .toList();
        } catch (SSLPeerUnverifiedException noCertificate) {
            return;
        }
        Connection connection = new Connection(session, chain, isOpen, end);
        X509TrustManager current;
        synchronized (this) {
            if (connections.size() >= pruneSize) {
                prune();
            }
            Instant now = now();
            connections.add(connection);
            recordExpiry(connection, now);
            if (!wasCaRemoved && !connection.mayHaveExpired(now)) {
                return;
            }
            current = trust;
        }
        // The handshake may have begun while the certificate was trusted, or resumed a session from that time.
        closeDistrusted(List.of(connection), current);
    }

    /** Trust managers count milliseconds, so a finer time could be after an expiry that they do not see yet. */
    private Instant now() {
        return Instant.ofEpochMilli(clock.millis());
    }

    private void recordExpiry(Connection connection, Instant now) {
        nextExpiry = connection
                .expiries()
                .filter(expiry -> !now.isAfter(expiry) && expiry.isBefore(nextExpiry))
                .min(Comparator.naturalOrder())
                .orElse(nextExpiry);
    }

    /** Closes the connections whose certificates have expired. It costs next to nothing until one has. */
    void closeExpired() {
        List<Connection> suspects;
        X509TrustManager current;
        synchronized (this) {
            Instant now = now();
            if (!now.isAfter(nextExpiry)) {
                return;
            }
            prune();
            nextExpiry = Instant.MAX;
            connections.forEach(connection -> recordExpiry(connection, now));
            suspects = connections.stream()
                    .filter(connection -> connection.mayHaveExpired(now))
                    .toList();
            current = trust;
        }
        closeDistrusted(suspects, current);
    }

    private void prune() {
        connections.removeIf(connection -> !connection.isOpen.getAsBoolean());
        // A closed connection keeps all its memory until it is pruned, and no limit on connections counts it.
        pruneSize = Math.max(MIN_PRUNE_SIZE, connections.size() + connections.size() / 4);
    }

    /** Changes the trusted CAs. If one was removed, closes the connections that relied on it. */
    void trust(X509TrustManager next) {
        List<Connection> open;
        synchronized (this) {
            boolean keepsAll = List.of(next.getAcceptedIssuers()).containsAll(List.of(trust.getAcceptedIssuers()));
            trust = next;
            if (keepsAll) {
                return;
            }
            wasCaRemoved = true;
            prune();
            open = List.copyOf(connections);
        }
        closeDistrusted(open, next);
    }

    private static void closeDistrusted(List<Connection> open, X509TrustManager trust) {
        // Thousands of connections may have the same certificate.
        Map<List<X509Certificate>, Boolean> verdicts = new HashMap<>();
        for (Connection connection : open) {
            if (!verdicts.computeIfAbsent(connection.chain, chain -> isTrusted(chain, trust))) {
                close(connection);
            }
        }
    }

    private static boolean isTrusted(List<X509Certificate> chain, X509TrustManager trust) {
        try {
            // PeerTrustManager accepts the certificates of servers here too.
            trust.checkClientTrusted(chain.toArray(X509Certificate[]::new), PeerTrustManager.ANY_KEY);
            return true;
        } catch (CertificateException distrusted) {
            return false;
        }
    }

    private static void close(Connection connection) {
        // The peer may have a new certificate, which only a full handshake shows.
        connection.session.invalidate();
        try {
            connection.end.close();
        } catch (IOException broken) {
            // The connection is unusable either way.
        }
    }
}
