package io.raftlite.node.http;

import io.raftlite.node.calls.Calls;

/** The text in a request is far larger than any command; the message is for the client. */
public final class TooLargeException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Enough for the base64 of the largest command, and for the field names of a transaction. */
    private static final int MAX_TEXT_BYTES = 2 * Calls.MAX_COMMAND_BYTES;

    private TooLargeException(String sentence) {
        super(sentence);
    }

    /** Refuses text before it is decoded, which takes up to six times its size. */
    public static void check(int textBytes) {
        if (textBytes > MAX_TEXT_BYTES) {
            throw new TooLargeException("the body has " + textBytes + " bytes of text; for a command, at most "
                    + Calls.MAX_COMMAND_BYTES + " are allowed");
        }
    }
}
