package io.raftlite.node.storage;

import java.io.IOException;

/** An operation has failed because the disk is full. It may be repeated when there is free space. */
sealed class DiskFullException extends IOException {
    private static final long serialVersionUID = 1L;

    /** No file descriptor is free. Like a full disk, that is temporary, and callers retry. */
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
