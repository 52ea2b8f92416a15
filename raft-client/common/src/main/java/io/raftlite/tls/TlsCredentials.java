package io.raftlite.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The checked content of the TLS files: the certificate is valid now, its key matches, and a trusted certificate
 * authority (CA) has signed it.
 *
 * @param path the own certificate, if there is one, and its issuers, up to a trusted CA
 */
record TlsCredentials(SSLContext context, X509ExtendedTrustManager trust, List<X509Certificate> path) {
    private static final char[] NO_PASSWORD = {};

    Optional<X509Certificate> certificate() {
        return path.stream().findFirst();
    }

    static TlsCredentials read(TlsFiles files) throws IOException {
        try {
            X509ExtendedTrustManager trust = new PeerTrustManager(trust(files.authorities()));
            List<X509Certificate> chain = List.of();
            KeyManager @Nullable [] keys = null;
            if (files.certificate().isPresent()) {
                PemFile file = PemFile.read(files.certificate().get());
                PemFile keyFile = PemFile.read(files.key().orElseThrow());
                chain = chain(file.certificates());
                PrivateKey key = new PemKey(keyFile, files.keyPassword())
                        .read(chain.get(0).getPublicKey());
                requirePair(file.path(), chain.get(0), keyFile.path(), key);
                requireValidNow(file.path(), chain.get(0));
                if (files.authorities().isPresent()) {
                    requireTrusted(
                            file.path(), chain, trust, files.authorities().get());
                }
                keys = keys(chain, key);
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys, new TrustManager[] {trust}, null);
            return new TlsCredentials(context, trust, path(chain, trust));
        } catch (GeneralSecurityException failure) {
            throw new IOException("TLS cannot be set up: " + failure.getMessage(), failure);
        }
    }

    /** Returns a trust manager for the CAs in this file, or else for Java's default CAs. */
    static X509ExtendedTrustManager trust(Optional<Path> authorities) throws IOException, GeneralSecurityException {
        @Nullable KeyStore store = null;
        if (authorities.isPresent()) {
            store = store();
            List<X509Certificate> all = PemFile.read(authorities.get()).certificates();
            for (X509Certificate ca : all) {
                store.setCertificateEntry("authority-" + store.size(), ca);
            }
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) Arrays.stream(factory.getTrustManagers())
                .filter(X509ExtendedTrustManager.class::isInstance)
                .findFirst()
                .orElseThrow();
    }

    /** Returns an empty in-memory key store. JKS is used because its key encryption is fast. */
    private static KeyStore store() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static KeyManager[] keys(List<X509Certificate> chain, PrivateKey key)
            throws IOException, GeneralSecurityException {
        KeyStore store = store();
        store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** Sorts the certificates so that each is followed by its signer, because files may have any order. */
    private static List<X509Certificate> chain(List<X509Certificate> found) {
        X509Certificate own = found.stream()
                .filter(candidate ->
                        found.stream().noneMatch(other -> !other.equals(candidate) && isSigner(candidate, other)))
                .findFirst()
                .orElse(found.get(0));
        List<X509Certificate> chain = new ArrayList<>(List.of(own));
        for (Optional<X509Certificate> signer = signer(found, own);
                signer.isPresent() && !chain.contains(signer.get());
                signer = signer(found, signer.get())) {
            chain.add(signer.get());
        }
        return chain;
    }

    private static Optional<X509Certificate> signer(List<X509Certificate> found, X509Certificate signed) {
        return found.stream().filter(candidate -> isSigner(candidate, signed)).findFirst();
    }

    /** Appends the signing CA that expires last, because the CA file may also have its predecessor of the same name. */
    private static List<X509Certificate> path(List<X509Certificate> chain, X509ExtendedTrustManager trust) {
        List<X509Certificate> path = new ArrayList<>(chain);
        if (!chain.isEmpty()) {
            X509Certificate last = chain.get(chain.size() - 1);
            Stream.of(trust.getAcceptedIssuers())
                    .filter(ca -> isSigner(ca, last) && hasSigned(ca, last))
                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                    .ifPresent(path::add);
        }
        return path;
    }

    private static boolean hasSigned(X509Certificate ca, X509Certificate signed) {
        try {
            signed.verify(ca.getPublicKey());
            return true;
        } catch (GeneralSecurityException other) {
            return false;
        }
    }

    private static boolean isSigner(X509Certificate candidate, X509Certificate signed) {
        return signed.getIssuerX500Principal().equals(candidate.getSubjectX500Principal());
    }

    private static void requirePair(Path file, X509Certificate certificate, Path keyFile, PrivateKey key)
            throws IOException, GeneralSecurityException {
        boolean isPair;
        try {
            isPair = isPair(certificate.getPublicKey(), key);
        } catch (InvalidKeyException damaged) {
            // Newer versions of Java check a key only when it is used.
            throw new IOException("the key in " + keyFile + " is damaged: " + damaged.getMessage(), damaged);
        }
        if (!isPair) {
            throw new IOException("the key in " + keyFile + " does not belong to the certificate in " + file
                    + ": give the key that was made for it");
        }
    }

    private static boolean isPair(PublicKey publicKey, PrivateKey key) throws GeneralSecurityException {
        if (publicKey instanceof RSAKey one && key instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        Signature signature = Signature.getInstance(key.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
        signature.initSign(key);
        signature.update(key.getAlgorithm().getBytes(StandardCharsets.US_ASCII));
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(key.getAlgorithm().getBytes(StandardCharsets.US_ASCII));
        return signature.verify(signed);
    }

    private static void requireValidNow(Path file, X509Certificate certificate) throws IOException {
        Instant now = Instant.now();
        Instant end = certificate.getNotAfter().toInstant();
        Instant begin = certificate.getNotBefore().toInstant();
        if (now.isAfter(end)) {
            throw new IOException("the certificate in " + file + " expired on " + end + ": renew it");
        }
        if (now.isBefore(begin)) {
            throw new IOException("the certificate in " + file + " is not valid before " + begin
                    + ": check the clock of this machine, " + now);
        }
    }

    private static void requireTrusted(
            Path file, List<X509Certificate> chain, X509ExtendedTrustManager trust, Path authorities)
            throws IOException {
        X509Certificate[] own = chain.toArray(X509Certificate[]::new);
        try {
            trust.checkClientTrusted(own, PeerTrustManager.ANY_KEY);
        } catch (CertificateException refused) {
            String remedy = "add its CA to " + authorities + ", or the certificates between them to " + file;
            throw new IOException(
                    CertificateErrors.reason("the certificate in " + file, own, refused, remedy), refused);
        }
    }
}
