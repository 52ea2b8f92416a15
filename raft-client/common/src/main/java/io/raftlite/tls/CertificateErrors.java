package io.raftlite.tls;

import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/** Explains to users why a certificate is not trusted. Java's own messages name its classes instead of certificates. */
final class CertificateErrors {
    private CertificateErrors() {}

    /**
     * Returns the reason, and what to do.
     *
     * @param subject what is not trusted
     * @param remedy what to do if no trusted CA has signed it
     */
    static String reason(String subject, X509Certificate[] chain, CertificateException refused, String remedy) {
        for (X509Certificate certificate : chain) {
            Instant end = certificate.getNotAfter().toInstant();
            if (end.isBefore(Instant.now())) {
                return subject + " is not valid: that of " + certificate.getSubjectX500Principal() + " expired on "
                        + end;
            }
        }
        Throwable cause = refused;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause instanceof CertPathBuilderException
                ? subject + " is signed by " + chain[chain.length - 1].getIssuerX500Principal()
                        + ", which is not a trusted CA: " + remedy
                : subject + " is not valid: " + cause.getMessage();
    }
}
