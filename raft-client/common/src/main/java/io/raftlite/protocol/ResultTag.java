package io.raftlite.protocol;

import java.nio.ByteBuffer;
import okio.ByteString;

/** Names the result that a caller has, so that a node can hold its query while the result is the same. */
public final class ResultTag {
    private static final int BYTES = 16;

    private ResultTag() {}

    /** Returns the first half of the SHA-256 of a result, in hexadecimal digits. It leaves the buffer's position. */
    public static String of(ByteBuffer result) {
        return ByteString.of(result.duplicate()).sha256().substring(0, BYTES).hex();
    }
}
