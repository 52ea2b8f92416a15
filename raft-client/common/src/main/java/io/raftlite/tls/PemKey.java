package io.raftlite.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads a private key: PKCS#8, plain or encrypted, or the older formats PKCS#1 (RSA) and SEC 1 (elliptic curves). Java
 * reads only PKCS#8, so the older ones are wrapped in it.
 */
final class PemKey {
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private final PemFile file;
    private final Optional<Path> passwordFile;

    PemKey(PemFile file, Optional<Path> passwordFile) {
        this.file = file;
        this.passwordFile = passwordFile;
    }

    /** Reads the first key of the file, which must have the same algorithm as the public key. */
    PrivateKey read(PublicKey publicKey) throws IOException {
        for (PemFile.Block block : file.blocks()) {
            if (block.label().endsWith("PRIVATE KEY")) {
                try {
                    return KeyFactory.getInstance(publicKey.getAlgorithm())
                            .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(block, publicKey)));
                } catch (GeneralSecurityException otherKind) {
                    throw new IOException(
                            "the key in " + file.path() + " cannot be used with the certificate, whose key is "
                                    + publicKey.getAlgorithm() + ": give the key that was made for it",
                            otherKind);
                } catch (IndexOutOfBoundsException | IllegalArgumentException damaged) {
                    throw new IOException("the key in " + file.path() + " is damaged", damaged);
                }
            }
        }
        throw new IOException(
                file.path() + " has no private key: it must be PEM, with a line -----BEGIN PRIVATE KEY-----");
    }

    private byte[] pkcs8(PemFile.Block block, PublicKey publicKey) throws IOException {
        if (block.headers().contains("ENCRYPTED")) {
            throw new IOException("the key in " + file.path() + " is encrypted in an old format that Java cannot read;"
                    + " convert it: openssl pkcs8 -topk8 -in " + file.path() + " -out NEW_KEY");
        }
        return switch (block.label()) {
            case "PRIVATE KEY" -> block.bytes();
            case "ENCRYPTED PRIVATE KEY" -> decrypt(block.bytes());
            case "EC PRIVATE KEY" -> wrap(withoutCurve(block.bytes()), publicKey);
            default -> wrap(block.bytes(), publicKey);
        };
    }

    /**
     * Wraps a key in PKCS#8: a version, the algorithm, and the key in its older format. The public key has the same
     * algorithm.
     */
    private static byte[] wrap(byte[] key, PublicKey publicKey) {
        byte[] known = publicKey.getEncoded();
        int kind = contentStart(known, 0);
        return element(
                SEQUENCE, VERSION_0, Arrays.copyOfRange(known, kind, end(known, kind)), element(OCTET_STRING, key));
    }

    /** Removes the curve after version and key in SEC 1, because Java does not accept it there. */
    private static byte[] withoutCurve(byte[] key) {
        int version = contentStart(key, 0);
        return element(SEQUENCE, Arrays.copyOfRange(key, version, end(key, end(key, version))));
    }

    /** Returns the start of the content of a DER element. */
    private static int contentStart(byte[] der, int element) {
        int length = der[element + 1];
        return element + 2 + (length < 0 ? length & 0x7F : 0);
    }

    /** Returns the end of a DER element. */
    private static int end(byte[] der, int element) {
        int start = contentStart(der, element);
        if (der[element + 1] >= 0) {
            return start + der[element + 1];
        }
        int length = 0;
        for (int i = element + 2; i < start; i++) {
            length = (length << 8) | (der[i] & 0xFF);
        }
        if (length < 0 || length > der.length - start) {
            throw new IllegalArgumentException("an element ends after the key");
        }
        return start + length;
    }

    private static byte[] element(int tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0x7F) {
            out.write(0x82);
            out.write(length >> 8);
        }
        out.write(length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    private byte[] decrypt(byte[] encrypted) throws IOException {
        if (passwordFile.isEmpty()) {
            throw new IOException("the key in " + file.path() + " is encrypted: also give the file with its password");
        }
        char[] password = TextFiles.lines(PemFile.bytes(passwordFile.get())).stream()
                .findFirst()
                .orElse("")
                .toCharArray();
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encrypted);
            // For PBES2, the scheme of openssl, the name of the cipher is in the parameters.
            String cipherName = String.valueOf(info.getAlgParameters());
            Cipher cipher = Cipher.getInstance(cipherName);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(cipherName).generateSecret(new PBEKeySpec(password)),
                    info.getAlgParameters());
            return info.getKeySpec(cipher).getEncoded();
        } catch (GeneralSecurityException | IOException wrong) {
            throw new IOException(
                    "the key in " + file.path() + " cannot be decrypted with the password in " + passwordFile.get()
                            + "; if the password is right, convert the key, with a password of ASCII characters:"
                            + " openssl pkcs8 -topk8 -v2 aes-256-cbc -in " + file.path() + " -out NEW_KEY",
                    wrong);
        }
    }
}
