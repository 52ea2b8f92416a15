package io.raftlite.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import okhttp3.tls.HeldCertificate;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads certificates and keys in the forms in which programs write them, and people save them. */
class TlsTest {
    private static final HeldCertificate CA = new HeldCertificate.Builder()
            .commonName("authority")
            .certificateAuthority(1)
            .build();
    private static final HeldCertificate EC =
            new HeldCertificate.Builder().commonName("ec").signedBy(CA).build();
    private static final HeldCertificate RSA = new HeldCertificate.Builder()
            .commonName("rsa")
            .signedBy(CA)
            .rsa2048()
            .build();

    /** A key for this test alone, as openssl 3 encrypts it: Java 17 can read such keys, and not write them. */
    private static final String ENCRYPTED = """
        -----BEGIN ENCRYPTED PRIVATE KEY-----
        MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAgcVQiPJFgJxwICCAAw
        DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEIcI96Klt7AcG5G+7uoM8J8EgZDX
        T6bB/ht8Ckl0R45ipASPKTxGv5+9QwVlSJOQuJjXV66ymvcsHpLQuVRdzaFzG0ip
        UpUixGcJHtfOoy3CL7ev0lo5ch6K4wJW9c/THWr7mjqMLsZjeu1zxcT1pNqN/Fyc
        m5OgpUINtdfEGGg/qYRNLm0krdIXKjqgfXVCtrq48fuVhjWCtS/PqR1JHYjRc8U=
        -----END ENCRYPTED PRIVATE KEY-----
        """;

    @TempDir
    Path directory;

    private Path authorities;

    @BeforeEach
    void prepare() throws IOException {
        authorities = file("ca.pem", CA.certificatePem());
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static String pem(String label, byte[] bytes) {
        String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    }

    private Tls read(String certificate, String key, String... password) throws IOException {
        return Tls.read(new TlsFiles(
                Optional.of(authorities),
                Optional.of(file("own.pem", certificate)),
                Optional.of(file("own.key", key)),
                password.length == 0 ? Optional.empty() : Optional.of(file("password", password[0]))));
    }

    private AbstractThrowableAssert<?, ?> assertRefused(String certificate, String key, String... password) {
        return assertThatThrownBy(() -> read(certificate, key, password)).isInstanceOf(IOException.class);
    }

    @Test
    void keys_are_read_in_every_usual_form() throws Exception {
        // What PKCS#8 wraps is the older form of the same key. That of openssl names the curve too.
        byte[] pkcs8 = EC.keyPair().getPrivate().getEncoded();
        byte[] withoutCurve = Arrays.copyOfRange(pkcs8, pkcs8.length - 39, pkcs8.length);
        byte[] curve = {(byte) 0xA0, 10, 6, 8, 42, (byte) 134, 72, (byte) 206, 61, 3, 1, 7};
        byte[] sec1 = Arrays.copyOf(withoutCurve, withoutCurve.length + curve.length);
        System.arraycopy(curve, 0, sec1, withoutCurve.length, curve.length);
        sec1[1] += (byte) curve.length;

        assertThat(read(EC.certificatePem(), EC.privateKeyPkcs8Pem()).certificate())
                .contains(EC.certificate());
        assertThat(read(EC.certificatePem(), pem("EC PRIVATE KEY", sec1)).certificate())
                .isPresent();
        assertThat(read(RSA.certificatePem(), RSA.privateKeyPkcs8Pem()).certificate())
                .isPresent();
        assertThat(read(RSA.certificatePem(), RSA.privateKeyPkcs1Pem()).certificate())
                .isPresent();
    }

    @Test
    void an_encrypted_key_needs_its_password() throws Exception {
        HeldCertificate certificate = new HeldCertificate.Builder()
                .signedBy(CA)
                .keyPair(publicKey(), EC.keyPair().getPrivate())
                .build();

        assertThat(read(certificate.certificatePem(), ENCRYPTED, "\ufeffsecret\r\n")
                        .certificate())
                .isPresent();
        assertRefused(certificate.certificatePem(), ENCRYPTED)
                .hasMessageEndingWith("is encrypted: also give the file with its password");
        for (String wrong : List.of("wrong", "", "gehe\u00efm")) {
            assertRefused(certificate.certificatePem(), ENCRYPTED, wrong)
                    .hasMessageContaining("cannot be decrypted with the password in");
        }
        Path latin = Files.write(directory.resolve("latin"), new byte[] {'g', (byte) 0xE9, '\n'});
        assertThatThrownBy(() -> Tls.read(new TlsFiles(
                        Optional.of(authorities),
                        Optional.of(directory.resolve("own.pem")),
                        Optional.of(directory.resolve("own.key")),
                        Optional.of(latin))))
                .hasMessageContaining("cannot be decrypted with the password in " + latin);
    }

    @Test
    void a_damaged_key_is_refused_by_name() {
        byte[] hugeLength = {0x30, (byte) 0x84, 0x7F, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, 2, 1, 1, 4, 1, 0};
        for (byte[] key : List.of(new byte[0], new byte[] {0x30}, new byte[] {0x30, 2, 2, 100}, hugeLength)) {
            for (String label : List.of("EC PRIVATE KEY", "PRIVATE KEY", "RSA PRIVATE KEY")) {
                assertRefused(EC.certificatePem(), pem(label, key)).hasMessageContaining("own.key");
            }
        }
    }

    /** Returns the public half of {@link #ENCRYPTED}. */
    private static PublicKey publicKey() throws GeneralSecurityException {
        byte[] encoded = Base64.getDecoder()
                .decode("MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEzbTHeQ0yIM9I3L93QvZUf9tFPy85"
                        + "0lSeFhXmxoE+x4qE8bf32kS2VyKMI3MiOGk0+5xzu7t9eqWfCSO7Rqz4TQ==");
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(encoded));
    }

    @Test
    void an_old_encryption_is_refused_with_the_command_that_converts_the_key() {
        String key =
                RSA.privateKeyPkcs1Pem().replaceFirst("\n", "\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00FF\n\n");

        assertRefused(RSA.certificatePem(), key, "secret").hasMessageContaining("openssl pkcs8 -topk8 -in");
    }

    @Test
    void files_are_read_as_people_save_them() throws Exception {
        String chain = "\uFEFFCertificate:\n    Data: 1\n" + CA.certificatePem() + "# ours\n" + EC.certificatePem();

        Tls tls = read(chain.replace("\n", "\r\n"), EC.privateKeyPkcs8Pem().replace("\n", "\r\n"));

        assertThat(tls.certificate()).contains(EC.certificate());
    }

    @Test
    void what_does_not_go_together_is_refused() throws Exception {
        HeldCertificate other = new HeldCertificate.Builder().build();
        HeldCertificate past = new HeldCertificate.Builder()
                .signedBy(CA)
                .validityInterval(0, 1000)
                .build();

        assertRefused(EC.certificatePem(), other.privateKeyPkcs8Pem()).hasMessageContaining("does not belong to");
        assertRefused(EC.certificatePem(), RSA.privateKeyPkcs8Pem()).hasMessageContaining("whose key is EC");
        assertRefused(other.certificatePem(), other.privateKeyPkcs8Pem())
                .hasMessageContaining("not a trusted CA: add its CA to " + authorities);
        assertRefused(past.certificatePem(), past.privateKeyPkcs8Pem())
                .hasMessageEndingWith("expired on 1970-01-01T00:00:01Z: renew it");
        assertRefused("", EC.privateKeyPkcs8Pem()).hasMessageContaining("has no certificate");
        assertRefused(EC.certificatePem(), EC.certificatePem()).hasMessageContaining("has no private key");
        assertRefused(EC.certificatePem().replaceFirst("\nMI", "\nAA"), "").hasMessageContaining("damaged");
    }

    @Test
    void a_file_that_cannot_be_read_is_named_with_the_reason() {
        Path missing = directory.resolve("missing.pem");

        assertThatThrownBy(() -> Tls.read(trusting(missing))).hasMessage("there is no file " + missing);
        assertThatThrownBy(() -> Tls.read(trusting(directory))).hasMessage(directory + " is not a file");
        assertThat(PemFile.unreadable(missing, new AccessDeniedException("missing.pem")))
                .hasMessage("this user has no permission to read " + missing);
    }

    @Test
    void a_server_that_is_not_trusted_is_refused_with_the_reason() throws Exception {
        HeldCertificate foreign = new HeldCertificate.Builder()
                .commonName("node")
                .signedBy(new HeldCertificate.Builder()
                        .commonName("another")
                        .certificateAuthority(0)
                        .build())
                .build();
        HeldCertificate past = new HeldCertificate.Builder()
                .commonName("node")
                .signedBy(CA)
                .validityInterval(0, 1000)
                .build();

        assertThatThrownBy(() -> check(foreign))
                .hasMessage("the certificate of CN=node is signed by CN=another, which is not a trusted CA: give"
                        + " its CA in --tls-ca");
        assertThatThrownBy(() -> check(past)).hasMessageEndingWith("that of CN=node expired on 1970-01-01T00:00:01Z");
    }

    /** CAs hand out such chains for programs that know only their predecessor. */
    @Test
    void weak_certificates_beyond_the_trusted_ca_do_not_count() throws Exception {
        KeyPairGenerator weak = KeyPairGenerator.getInstance("RSA");
        weak.initialize(512);
        HeldCertificate predecessor = new HeldCertificate.Builder()
                .keyPair(weak.generateKeyPair())
                .certificateAuthority(2)
                .build();
        HeldCertificate crossSigned = new HeldCertificate.Builder()
                .commonName("authority")
                .keyPair(CA.keyPair())
                .certificateAuthority(1)
                .signedBy(predecessor)
                .build();
        String chain = EC.certificatePem() + crossSigned.certificatePem() + predecessor.certificatePem();
        Tls tls = read(chain, EC.privateKeyPkcs8Pem());

        assertThat(handshake(tls, tls, server -> {})).hasSize(3);
    }

    @Test
    void a_client_is_held_to_the_algorithms_of_the_connection() throws Exception {
        HeldCertificate other = new HeldCertificate.Builder()
                .certificateAuthority(0)
                .rsa2048()
                .signedBy(CA)
                .build();
        HeldCertificate own = new HeldCertificate.Builder().signedBy(other).build();
        Tls client = read(own.certificatePem() + other.certificatePem(), own.privateKeyPkcs8Pem());
        Tls server = read(EC.certificatePem(), EC.privateKeyPkcs8Pem());

        assertThat(handshake(client, server, any -> {})).hasSize(2);
        assertThatThrownBy(() -> handshake(client, server, strict -> strict.setAlgorithmConstraints(new NoRsaKeys())))
                .hasMessageFindingMatch("(?i)algorithm constraints");
    }

    private static final class NoRsaKeys implements AlgorithmConstraints {
        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, AlgorithmParameters parameters) {
            return true;
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, Key key) {
            return !(key instanceof RSAKey);
        }

        @Override
        public boolean permits(Set<CryptoPrimitive> uses, String algorithm, Key key, AlgorithmParameters parameters) {
            return permits(uses, key);
        }
    }

    /** Returns the certificates that the server has accepted from the client. */
    private static Certificate[] handshake(Tls client, Tls server, Consumer<SSLParameters> ofServer) throws Exception {
        SSLEngine caller = client.context().createSSLEngine();
        caller.setUseClientMode(true);
        SSLEngine callee = server.context().createSSLEngine();
        callee.setUseClientMode(false);
        SSLParameters parameters = callee.getSSLParameters();
        parameters.setNeedClientAuth(true);
        ofServer.accept(parameters);
        callee.setSSLParameters(parameters);
        for (int step = 0; step < 20; step++) {
            pass(caller, callee);
            pass(callee, caller);
        }
        return callee.getSession().getPeerCertificates();
    }

    private static void pass(SSLEngine from, SSLEngine to) throws SSLException {
        ByteBuffer wire = ByteBuffer.allocate(1 << 16);
        from.wrap(ByteBuffer.allocate(0), wire);
        wire.flip();
        for (int step = 0; step < 20 && wire.hasRemaining(); step++) {
            to.unwrap(wire, ByteBuffer.allocate(1 << 16));
            for (Runnable task = to.getDelegatedTask(); task != null; task = to.getDelegatedTask()) {
                task.run();
            }
        }
    }

    private void check(HeldCertificate server) throws Exception {
        TlsCredentials.read(trusting(authorities))
                .trust()
                .checkServerTrusted(new X509Certificate[] {server.certificate()}, PeerTrustManager.ANY_KEY);
    }

    @Test
    void new_files_are_taken_and_wrong_ones_are_not() throws Exception {
        Tls tls = read(EC.certificatePem(), EC.privateKeyPkcs8Pem());
        assertThat(tls.refresh()).isFalse();

        file("own.pem", RSA.certificatePem());
        assertThatThrownBy(tls::refresh).hasMessageContaining("whose key is RSA");
        assertThat(tls.certificate()).contains(EC.certificate());

        file("own.key", RSA.privateKeyPkcs8Pem());
        assertThat(tls.refresh()).isTrue();
        assertThat(tls.certificate()).contains(RSA.certificate());
        Files.write(authorities, "no certificate".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(tls::refresh).hasMessageContaining("has no certificate");
    }

    private static TlsFiles trusting(Path authorities) {
        return new TlsFiles(Optional.of(authorities), Optional.empty(), Optional.empty(), Optional.empty());
    }
}
