package io.raftlite.http;

import io.raftlite.NodeId;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/**
 * Executes the calls that peers forward to this node. The transport does not interpret their bytes.
 *
 * @hidden
 */
@FunctionalInterface
public interface Callee {
    /**
     * Handles a call on a network thread, which it must not block. The future never fails.
     *
     * @param memory the share of the budget for the result; released when the result is sent
     * @throws IllegalArgumentException with a message for the sender, if the bytes are invalid; nothing was done then
     */
    CompletableFuture<ByteBuffer> take(NodeId from, ByteBuffer call, ByteBudget.Share memory);
}
