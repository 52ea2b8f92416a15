package io.raftlite.client.imports;

import io.raftlite.client.text.Keys;
import io.raftlite.protocol.Content;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * One key of a file to import.
 *
 * @param name the key, which is binary in some entries of etcd
 * @param ttl what is left of its own TTL
 * @param isLeased whether it belongs to the lease of a client
 * @param hasFlags whether Consul has stored a number other than 0 beside the value
 */
record ImportEntry(Content name, Content value, Optional<Duration> ttl, boolean isLeased, boolean hasFlags) {
    /** The lengths, codes, version, lease and TTL of one condition and one step, as a transaction has them in the log. */
    private static final int FIELD_BYTES = 40;

    /** Returns the key; a binary one in base64. */
    String key() {
        return name.toString();
    }

    /** Returns what the entry adds to a transaction that sets its key if that is absent. */
    int sizeBytes() {
        return FIELD_BYTES + 2 * key().getBytes(StandardCharsets.UTF_8).length + value.bytes().length;
    }

    /** Returns whether only a store of version 4 can hold the entry. */
    boolean needsRise() {
        return value.isBinary() || !Keys.isPlain(key());
    }
}
