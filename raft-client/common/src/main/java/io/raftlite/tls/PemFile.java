package io.raftlite.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file in PEM: blocks of Base64 between BEGIN and END lines. Text outside of the blocks is ignored.
 *
 * @param path the path, for error messages
 */
record PemFile(Path path, List<Block> blocks) {
    private static final int MAX_BYTES = 4 << 20;
    private static final Pattern BLOCK = Pattern.compile("(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----");
    /** RFC 1421 puts lines such as {@code Proc-Type: 4,ENCRYPTED} before the Base64. */
    private static final Pattern HEADERS = Pattern.compile("(?:\\s*[A-Za-z-]+:[^\\n]*\\n)*");

    /**
     * A block.
     *
     * @param headers the lines before the Base64; only old encrypted keys have them
     */
    @SuppressWarnings("ArrayRecordComponent") // nobody compares blocks
    record Block(String label, String headers, byte[] bytes) {}

    static PemFile read(Path path) throws IOException {
        if (Files.size(path) > MAX_BYTES) {
            throw new IOException(path + " is too large for a file of certificates: check the path");
        }
        return new PemFile(path, blocks(path, String.join("\n", TextFiles.lines(bytes(path)))));
    }

    /** Reads a file; the message of an exception has the path and the reason. */
    static byte[] bytes(Path path) throws IOException {
        try {
            return Files.readAllBytes(path);
        } catch (IOException failure) {
            throw unreadable(path, failure);
        }
    }

    /** Returns an exception with a message for users. */
    static IOException unreadable(Path path, IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return new IOException("there is no file " + path, failure);
        }
        return failure instanceof AccessDeniedException
                ? new IOException("this user has no permission to read " + path, failure)
                : new IOException("cannot read " + path + ": " + failure.getMessage(), failure);
    }

    private static List<Block> blocks(Path path, String text) throws IOException {
        List<Block> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(text);
        while (block.find()) {
            String body = block.group(2);
            Matcher headers = HEADERS.matcher(body);
            int end = headers.lookingAt() ? headers.end() : 0;
            try {
                byte[] bytes = Base64.getMimeDecoder().decode(body.substring(end));
                blocks.add(new Block(block.group(1), body.substring(0, end).strip(), bytes));
            } catch (IllegalArgumentException damaged) {
                throw new IOException(path + " is damaged: its " + block.group(1) + " is not Base64", damaged);
            }
        }
        return blocks;
    }

    /** Returns the certificates in the order of the file; at least one. */
    List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label().equals("CERTIFICATE") || block.label().equals("X509 CERTIFICATE")) {
                certificates.add(certificate(block.bytes()));
            }
        }
        if (certificates.isEmpty()) {
            throw new IOException(
                    path + " has no certificate: it must be PEM, with a line -----BEGIN CERTIFICATE-----");
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] der) throws IOException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
        } catch (CertificateException damaged) {
            throw new IOException(path + " has a damaged certificate: " + damaged.getMessage(), damaged);
        }
    }
}
