package io.raftlite.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.util.List;

/** Detects a Java that lacks the algorithm of a key. Its own errors would blame the key, or the peer. */
final class KeyAlgorithms {
    private KeyAlgorithms() {}

    /** Throws an exception with a message for users, unless this Java can use at least one of the keys in a file. */
    static void requireAny(Path file, List<PublicKey> keys) throws IOException {
        if (keys.stream().noneMatch(KeyAlgorithms::isSupported)) {
            throw new IOException("this Java lacks the algorithm " + keys.get(0).getAlgorithm() + ", which " + file
                    + " needs: use a complete Java, or give jlink the module jdk.crypto.ec");
        }
    }

    private static boolean isSupported(PublicKey key) {
        try {
            KeyFactory.getInstance(key.getAlgorithm());
            return true;
        } catch (NoSuchAlgorithmException missing) {
            return false;
        }
    }
}
