package io.raftlite.node.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A data directory cannot be used. The message says what to do. */
public sealed class StorageException extends IOException permits DamagedDataException, NewerFormatException {
    private static final long serialVersionUID = 1L;

    StorageException(String message) {
        super(message);
    }

    StorageException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
