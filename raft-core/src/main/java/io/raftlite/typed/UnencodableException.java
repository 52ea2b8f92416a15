package io.raftlite.typed;

/** The codec refuses a value. An exception of the program's own code, as of an adapter, has another class. */
final class UnencodableException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    UnencodableException(String reason) {
        super(reason);
    }
}
