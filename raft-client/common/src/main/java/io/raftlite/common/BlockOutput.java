package io.raftlite.common;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** An output stream that cuts its bytes into blocks of one size. Only the last block may be shorter, and none is empty. */
public abstract class BlockOutput extends OutputStream {
    private final ByteBuffer block;

    protected BlockOutput(int blockBytes) {
        this.block = ByteBuffer.allocate(blockBytes);
    }

    /** Consumes a block, which begins at the start of its array. The next block uses the same array. */
    protected abstract void put(ByteBuffer block) throws IOException;

    @Override
    public final void write(int b) throws IOException {
        makeSpace();
        block.put((byte) b);
    }

    @Override
    public final void write(byte[] bytes, int offset, int count) throws IOException {
        for (int written = 0; written < count; ) {
            makeSpace();
            int part = Math.min(count - written, block.remaining());
            block.put(bytes, offset + written, part);
            written += part;
        }
    }

    private void makeSpace() throws IOException {
        if (!block.hasRemaining()) {
            endBlock();
        }
    }

    /** Ends the last block; call it after the last write. */
    public final void endBlock() throws IOException {
        if (block.position() > 0) {
            put(block.slice(0, block.position()));
            block.clear();
        }
    }
}
