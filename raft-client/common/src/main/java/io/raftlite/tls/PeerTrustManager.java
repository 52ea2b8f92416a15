package io.raftlite.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Also accepts server certificates from clients, because a node is both, and public CAs sign only for servers.
 *
 * <p>It must be an extended trust manager. For a plain one, Java checks the algorithms of all certificates that were
 * sent, also of those beyond the trusted CA.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
    /** In TLS 1.3, the type of the key is independent of the cipher suite. */
    static final String ANY_KEY = "UNKNOWN";

    private final X509ExtendedTrustManager trust;

    PeerTrustManager(X509ExtendedTrustManager trust) {
        this.trust = trust;
    }

    /** A check of a certificate. */
    private interface Check {
        void run() throws CertificateException;
    }

    private static void checkClient(Check asClient, Check asServer) throws CertificateException {
        try {
            asClient.run();
        } catch (CertificateException notForClients) {
            try {
                asServer.run();
            } catch (CertificateException neither) {
                notForClients.addSuppressed(neither);
                throw notForClients;
            }
        }
    }

    private static void checkServer(X509Certificate[] chain, Check asServer) throws CertificateException {
        try {
            asServer.run();
        } catch (CertificateException refused) {
            String subject = "the certificate of " + chain[0].getSubjectX500Principal();
            throw new CertificateException(
                    CertificateErrors.reason(subject, chain, refused, "give its CA in --tls-ca"), refused);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClient(
                () -> trust.checkClientTrusted(chain, authType, socket),
                () -> trust.checkServerTrusted(chain, ANY_KEY, socket));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClient(
                () -> trust.checkClientTrusted(chain, authType, engine),
                () -> trust.checkServerTrusted(chain, ANY_KEY, engine));
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkClient(() -> trust.checkClientTrusted(chain, authType), () -> trust.checkServerTrusted(chain, ANY_KEY));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServer(chain, () -> trust.checkServerTrusted(chain, authType, socket));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkServer(chain, () -> trust.checkServerTrusted(chain, authType, engine));
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkServer(chain, () -> trust.checkServerTrusted(chain, authType));
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return trust.getAcceptedIssuers();
    }
}
