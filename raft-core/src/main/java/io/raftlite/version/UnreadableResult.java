package io.raftlite.version;

import java.nio.ByteBuffer;

/** Stands for the result of a typed command that the codec has refused. Results are replicated and compared, so it has no text. */
public final class UnreadableResult {
    public static final String REASON =
            "it has a null, or a collection that cannot be written (unreadable-result); the log of each member names it";

    /** No encoded value begins with this byte. */
    private static final byte MARK = -1;

    private UnreadableResult() {}

    public static ByteBuffer bytes() {
        return ByteBuffer.wrap(new byte[] {MARK});
    }

    public static boolean is(ByteBuffer result) {
        return result.remaining() == 1 && result.get(result.position()) == MARK;
    }
}
