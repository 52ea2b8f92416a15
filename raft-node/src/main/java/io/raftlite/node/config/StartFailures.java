package io.raftlite.node.config;

import io.raftlite.node.NodeException;

/** Makes the exception with which a start fails. */
public final class StartFailures {
    private StartFailures() {}

    /** Wraps a failure whose message says what to do already. */
    public static NodeException of(Exception cause) {
        return new NodeException(String.valueOf(cause.getMessage()), cause);
    }
}
