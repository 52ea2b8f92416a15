package io.raftlite.node.storage;

import java.io.IOException;

/** A data directory cannot be used. The message says what to do. */
public sealed class StorageException extends IOException permits NewerFormatException {
    /**
     * What to do about an unusable directory. An older copy or an empty one would lack votes and entries that this node
     * has acknowledged.
     */
    static final String REMEDY =
            "; keep this directory, and replace this member with a new one: raft-client members replace"
                    + " (with --group NAME if only one of several groups is affected)";

    private static final long serialVersionUID = 1L;

    StorageException(String message) {
        super(message);
    }

    StorageException(String message, Throwable cause) {
        super(message, cause);
    }
}
