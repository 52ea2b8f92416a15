package io.raftlite.node.routing;

/** A node has certainly changed nothing, and another one should be asked. */
final class NotServedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean isAbsent;

    /** @param isAbsent whether the node has neither the group nor a reason to expect it */
    NotServedException(boolean isAbsent) {
        super("the node does not serve the group", null, false, false);
        this.isAbsent = isAbsent;
    }

    boolean isAbsent() {
        return isAbsent;
    }
}
