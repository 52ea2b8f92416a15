package io.raftlite.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Detects public certificate authorities (CAs): those in Java's default trust store, which sign for any web site. */
public final class PublicCas {
    private PublicCas() {}

    /** Returns the first of these CAs that Java trusts, directly or because a trusted one has signed it. */
    public static Optional<X509Certificate> first(List<X509Certificate> authorities) throws IOException {
        if (System.getProperty("javax.net.ssl.trustStore") != null) {
            // The program has a custom trust store, whose CAs need not be public.
            return Optional.empty();
        }
        try {
            Set<TrustAnchor> trusted = Stream.of(
                            TlsCredentials.trust(Optional.empty()).getAcceptedIssuers())
                    .map(ca -> new TrustAnchor(ca, null))
                    .collect(Collectors.toSet());
            for (X509Certificate ca : authorities) {
                if (!trusted.isEmpty() && isTrusted(ca, trusted)) {
                    return Optional.of(ca);
                }
            }
            return Optional.empty();
        } catch (GeneralSecurityException failure) {
            throw new IOException("the CAs that Java trusts cannot be read: " + failure.getMessage(), failure);
        }
    }

    private static boolean isTrusted(X509Certificate ca, Set<TrustAnchor> trusted) throws GeneralSecurityException {
        PKIXParameters known = new PKIXParameters(trusted);
        known.setRevocationEnabled(false);
        try {
            CertPathValidator.getInstance("PKIX")
                    .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(ca)), known);
            return true;
        } catch (CertPathValidatorException notTrusted) {
            return false;
        }
    }
}
