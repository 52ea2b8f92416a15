package io.raftlite.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An input stream over the blocks that a subclass supplies. */
public abstract class BlockInput extends InputStream {
    private ByteBuffer block = ByteBuffer.allocate(0);
    private boolean hasEnded;

    protected BlockInput() {}

    /** Returns the next block; null at the end, after which it is not called again. */
    @SuppressWarnings("exports") // The annotation is needed only to compile this module.
    protected abstract @Nullable ByteBuffer next() throws IOException;

    @Override
    public final int read() throws IOException {
        return available() > 0 ? block.get() & 0xff : -1;
    }

    @Override
    public final int read(byte[] into, int offset, int count) throws IOException {
        Objects.checkFromIndexSize(offset, count, into.length);
        if (count == 0) {
            return 0;
        }
        int part = Math.min(count, available());
        block.get(into, offset, part);
        return part == 0 ? -1 : part;
    }

    /** Returns more than 0 until the end, because many state machines treat 0 as the end of the stream. */
    @Override
    public final int available() throws IOException {
        while (!block.hasRemaining() && !hasEnded) {
            ByteBuffer next = next();
            hasEnded = next == null;
            block = next == null ? block : next;
        }
        return block.remaining();
    }
}
