package io.raftlite.node.kv;

import io.raftlite.protocol.Content;

/**
 * The value of a key.
 *
 * @param version the index of the command that last changed the key
 * @param lease the lease to which the key belongs; 0 for none
 */
record Value(Content content, long version, long lease) {
    Value(String text, long version, long lease) {
        this(Content.of(text), version, lease);
    }

    /** Creates the value of a key without a lease. */
    Value(String text, long version) {
        this(text, version, 0);
    }
}
