package io.raftlite.node.storage;

/** A file was written by a newer version of this program. It is not damaged. */
final class NewerFormatException extends StorageException {
    private static final long serialVersionUID = 1L;

    NewerFormatException(String message) {
        super(message);
    }
}
