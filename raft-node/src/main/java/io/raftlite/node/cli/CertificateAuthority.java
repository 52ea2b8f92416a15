package io.raftlite.node.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import javax.security.auth.x500.X500Principal;
import okhttp3.tls.HeldCertificate;

/**
 * Issues certificates with the extensions that RFC 5280 requires, and the strict mode of OpenSSL checks. It writes their DER
 * itself: the JDK has no public API for that, and OkHttp's builder cannot add key identifiers or key usage.
 */
final class CertificateAuthority {
    private static final int VALID_DAYS = 365;
    /** The CA is valid for longer, because replacing it takes three steps at every node and client. */
    private static final int CA_VALID_DAYS = 3650;

    /** A new certificate is also valid on machines whose clocks are this far behind. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(10);

    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;
    private static final int KEY_IDENTIFIER = 0x80;
    private static final int DNS_NAME = 0x82;
    private static final int IP_ADDRESS = 0x87;
    private static final int EXTENSIONS = 0xA3;

    // Whole DER elements.
    private static final byte[] VERSION_3 = hex("a003020102");
    private static final byte[] TRUE = hex("0101ff");
    private static final byte[] SHA256_WITH_ECDSA = hex("300a06082a8648ce3d040302");
    private static final byte[] SHA256_WITH_RSA = hex("300d06092a864886f70d01010b0500");
    private static final byte[] SUBJECT_KEY_ID = hex("0603551d0e");
    private static final byte[] KEY_USAGE = hex("0603551d0f");
    private static final byte[] ALTERNATIVE_NAMES = hex("0603551d11");
    private static final byte[] BASIC_CONSTRAINTS = hex("0603551d13");
    private static final byte[] AUTHORITY_KEY_ID = hex("0603551d23");
    private static final byte[] EXTENDED_KEY_USAGE = hex("0603551d25");
    private static final byte[] CA_WITHOUT_INTERMEDIATES = hex("30060101ff020100");
    private static final byte[] SIGNS_CERTIFICATES_AND_CRLS = hex("03020106");
    private static final byte[] DIGITAL_SIGNATURE = hex("03020780");
    private static final byte[] SERVER_AUTH = hex("06082b06010505070301");
    private static final byte[] CLIENT_AUTH = hex("06082b06010505070302");

    private CertificateAuthority() {}

    /** Creates a CA. Its name is unique, because OpenSSL may try only the first of several CAs with one name. */
    static HeldCertificate create() throws GeneralSecurityException {
        KeyPair keys = newKeys();
        String suffix = HexFormat.of().formatHex(keyId(keys.getPublic()), 0, 6);
        X500Principal name = new X500Principal("CN=Raft Lite trial " + suffix);
        List<byte[]> extensions = List.of(
                criticalExtension(BASIC_CONSTRAINTS, CA_WITHOUT_INTERMEDIATES),
                criticalExtension(KEY_USAGE, SIGNS_CERTIFICATES_AND_CRLS),
                extension(SUBJECT_KEY_ID, der(OCTET_STRING, keyId(keys.getPublic()))));
        return new Draft(name, keys, CA_VALID_DAYS, extensions).sign(name, keys.getPrivate());
    }

    /** Issues the certificate of a node at these hosts; without hosts, that of a client. */
    static HeldCertificate issue(HeldCertificate ca, String name, List<String> hosts)
            throws GeneralSecurityException, UnknownHostException {
        KeyPair keys = newKeys();
        byte[] purposes = hosts.isEmpty() ? der(SEQUENCE, CLIENT_AUTH) : der(SEQUENCE, SERVER_AUTH, CLIENT_AUTH);
        List<byte[]> extensions = new ArrayList<>(List.of(
                criticalExtension(KEY_USAGE, DIGITAL_SIGNATURE),
                extension(EXTENDED_KEY_USAGE, purposes),
                extension(SUBJECT_KEY_ID, der(OCTET_STRING, keyId(keys.getPublic())))));
        // A CA of release 1.1 has no key identifier.
        byte[] caKeyId = ca.certificate().getExtensionValue("2.5.29.14");
        if (caKeyId != null) {
            // The identifier is inside two octet strings, each with a header of two bytes.
            byte[] id = Arrays.copyOfRange(caKeyId, 4, caKeyId.length);
            extensions.add(extension(AUTHORITY_KEY_ID, der(SEQUENCE, der(KEY_IDENTIFIER, id))));
        }
        if (!hosts.isEmpty()) {
            extensions.add(extension(ALTERNATIVE_NAMES, alternativeNames(hosts)));
        }
        return new Draft(new X500Principal("CN=" + name), keys, VALID_DAYS, extensions)
                .sign(ca.certificate().getSubjectX500Principal(), ca.keyPair().getPrivate());
    }

    private record Draft(X500Principal subject, KeyPair keys, int days, List<byte[]> extensions) {
        /** The fields are those of RFC 5280, 4.1 "Basic Certificate Fields". */
        HeldCertificate sign(X500Principal issuer, PrivateKey issuerKey) throws GeneralSecurityException {
            boolean isRsa = issuerKey.getAlgorithm().equals("RSA");
            byte[] algorithm = isRsa ? SHA256_WITH_RSA : SHA256_WITH_ECDSA;
            BigInteger serialNumber = new BigInteger(126, new SecureRandom()).setBit(126);
            ZonedDateTime now = ZonedDateTime.now(ZoneOffset.UTC);
            byte[] fields = der(
                    SEQUENCE,
                    VERSION_3,
                    der(INTEGER, serialNumber.toByteArray()),
                    algorithm,
                    issuer.getEncoded(),
                    der(SEQUENCE, time(now.minus(CLOCK_SKEW)), time(now.plusDays(days))),
                    subject.getEncoded(),
                    keys.getPublic().getEncoded(),
                    der(EXTENSIONS, der(SEQUENCE, extensions.toArray(byte[][]::new))));
            Signature signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSA");
            signature.initSign(issuerKey);
            signature.update(fields);
            byte[] signed = der(SEQUENCE, fields, algorithm, der(BIT_STRING, new byte[1], signature.sign()));
            return new HeldCertificate(keys, (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(signed)));
        }
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static byte[] keyId(PublicKey key) throws GeneralSecurityException {
        return Arrays.copyOf(MessageDigest.getInstance("SHA-256").digest(key.getEncoded()), 20);
    }

    private static byte[] alternativeNames(List<String> hosts) throws UnknownHostException {
        List<byte[]> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(
                    host.matches("[0-9.]+|.*:.*")
                            ? der(IP_ADDRESS, InetAddress.getByName(host).getAddress())
                            : der(DNS_NAME, host.getBytes(StandardCharsets.US_ASCII)));
        }
        return der(SEQUENCE, names.toArray(byte[][]::new));
    }

    private static byte[] time(ZonedDateTime time) {
        boolean isShort = time.getYear() < 2050;
        String text = DateTimeFormatter.ofPattern((isShort ? "uu" : "uuuu") + "MMddHHmmss'Z'", Locale.ROOT)
                .format(time);
        return der(isShort ? UTC_TIME : GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] extension(byte[] id, byte[] value) {
        return der(SEQUENCE, id, der(OCTET_STRING, value));
    }

    private static byte[] criticalExtension(byte[] id, byte[] value) {
        return der(SEQUENCE, id, TRUE, der(OCTET_STRING, value));
    }

    /** Encodes an element of less than 64 KiB. Its length takes as few bytes as possible. */
    private static byte[] der(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >> 8);
        } else if (length > 0x7F) {
            out.write(0x81);
        }
        out.write(length);
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
