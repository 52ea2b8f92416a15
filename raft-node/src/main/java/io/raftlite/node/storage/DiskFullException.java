package io.raftlite.node.storage;

import java.io.IOException;

/** There is no room for a reservation. Nothing was changed, and it may be repeated when there is room. */
sealed class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** No file descriptor is free, which passes as a full disk does. */
    static final class NoDescriptor extends DiskFullException {
        private static final long serialVersionUID = 1L;

        NoDescriptor(IOException cause) {
            super(cause.getMessage() + "; raise the limit for this process with ulimit -n", cause);
        }
    }

    DiskFullException(String message) {
        super(message);
    }

    DiskFullException(String message, Throwable cause) {
        super(message, cause);
    }
}
