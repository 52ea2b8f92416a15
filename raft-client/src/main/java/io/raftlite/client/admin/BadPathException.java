package io.raftlite.client.admin;

import java.io.IOException;

/** A file or directory that cannot be what an operation needs. The message has the reason, the hint what to give instead. */
public final class BadPathException extends IOException {
    private final String hint;

    public BadPathException(String message, String hint) {
        super(message);
        this.hint = hint;
    }

    public String hint() {
        return hint;
    }
}
