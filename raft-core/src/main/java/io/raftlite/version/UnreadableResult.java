package io.raftlite.version;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Stands for the result of a typed command that the codec has refused. Results are replicated and compared, so it names no cause.
 *
 * @hidden
 */
public final class UnreadableResult {
    public static final String REASON =
            "it has a null, or a collection that cannot be written (unreadable-result); the log of each member names it";

    /** No encoded value begins with the first byte. The others set it apart from the results of a machine on bytes. */
    private static final ByteBuffer MARK = StandardCharsets.ISO_8859_1.encode("\377unreadable-result");

    private UnreadableResult() {}

    public static ByteBuffer bytes() {
        return ByteBuffer.allocate(MARK.limit()).put(0, MARK, 0, MARK.limit());
    }

    public static boolean is(ByteBuffer result) {
        return MARK.equals(result);
    }

    /** Returns whether a result has this one as a part, as after a user's wrapper has added bytes of its own. */
    public static boolean isIn(ByteBuffer result) {
        for (int start = result.position(); start <= result.limit() - MARK.limit(); start++) {
            if (result.get(start) == MARK.get(0) && is(result.slice(start, MARK.limit()))) {
                return true;
            }
        }
        return false;
    }
}
