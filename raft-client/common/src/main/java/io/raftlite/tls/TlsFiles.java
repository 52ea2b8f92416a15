package io.raftlite.tls;

import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The files for TLS, all in PEM.
 *
 * @param authorities the certificates of trusted certificate authorities (CAs); if empty, those that Java trusts
 * @param certificate the own certificate, followed by any intermediate certificates
 * @param key the private key of the own certificate
 * @param keyPassword a file with the password of the key
 */
public record TlsFiles(
        Optional<Path> authorities, Optional<Path> certificate, Optional<Path> key, Optional<Path> keyPassword) {
    public TlsFiles {
        if (certificate.isPresent() != key.isPresent()) {
            throw new IllegalArgumentException("a certificate and its key go together: give both or none");
        }
        if (keyPassword.isPresent() && key.isEmpty()) {
            throw new IllegalArgumentException("the password of a key needs the key: give both or none");
        }
    }

    /** Returns whether no file is set. */
    public boolean isEmpty() {
        return all().findAny().isEmpty();
    }

    Stream<Path> all() {
        return Stream.of(authorities, certificate, key, keyPassword).flatMap(Optional::stream);
    }
}
