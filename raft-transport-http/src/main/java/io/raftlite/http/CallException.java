package io.raftlite.http;

import java.io.IOException;

/**
 * A peer could not be called, or did not respond.
 *
 * @hidden
 */
public final class CallException extends IOException {
    private static final long serialVersionUID = 1L;

    private final boolean isSent;

    CallException(String reason, boolean isSent) {
        super(reason);
        this.isSent = isSent;
    }

    /** Returns whether the peer may have received and executed the call. */
    public boolean isSent() {
        return isSent;
    }
}
