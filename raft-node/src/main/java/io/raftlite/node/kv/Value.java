package io.raftlite.node.kv;

/**
 * The value of a key.
 *
 * @param version the index of the command that last changed the key
 * @param lease the lease to which the key belongs; 0 for none
 */
record Value(String text, long version, long lease) {
    /** Creates the value of a key without a lease. */
    Value(String text, long version) {
        this(text, version, 0);
    }
}
