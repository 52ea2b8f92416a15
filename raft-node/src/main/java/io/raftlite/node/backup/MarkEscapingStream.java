package io.raftlite.node.backup;

import io.raftlite.common.BlockOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Writes a snapshot of the state machine while no restore is pending. If its bytes begin with the mark of
 * {@link RestoreProtocol}, a "no restore" header precedes them, so that they are not read as a restore.
 */
final class MarkEscapingStream extends BlockOutput {
    private static final int BLOCK_BYTES = 8 << 10;

    private final OutputStream out;
    private boolean isFirst = true;

    MarkEscapingStream(OutputStream out) {
        super(BLOCK_BYTES);
        this.out = out;
    }

    @Override
    protected void put(ByteBuffer block) throws IOException {
        if (isFirst && RestoreProtocol.isReserved(block)) {
            PendingRestore.writeNone(out);
        }
        isFirst = false;
        out.write(block.array(), block.arrayOffset(), block.remaining());
    }
}
