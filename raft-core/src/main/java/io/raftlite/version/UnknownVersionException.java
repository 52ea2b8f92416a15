package io.raftlite.version;

/**
 * Thrown for intact data of a version that the program lacks. It needs another release, and no repair.
 *
 * @hidden
 */
public final class UnknownVersionException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    public UnknownVersionException(String message) {
        super(message);
    }
}
