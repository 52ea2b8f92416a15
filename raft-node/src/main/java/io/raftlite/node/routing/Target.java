package io.raftlite.node.routing;

import io.raftlite.node.calls.Call;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A member of a group, which forwards commands to its leader. Each method makes one attempt, and does not block. The futures fail
 * with a {@link io.raftlite.RaftException}, or with {@link NotServedException}.
 */
interface Target {
    CompletableFuture<Session> register();

    /** Submits commands with sequence numbers in a session. The future contains a completed one for each. */
    CompletableFuture<List<CompletableFuture<Applied>>> submit(Session session, List<Call.Submit> commands);

    CompletableFuture<Applied> submit(ByteBuffer command, Origin.Keyed key);

    CompletableFuture<Applied> read(ByteBuffer query);

    /** Reads once the state has changed after an index, or after {@code wait} at the latest. The future may be canceled. */
    CompletableFuture<Applied> poll(ByteBuffer query, long index, Duration wait);

    CompletableFuture<Integer> commonVersion();

    CompletableFuture<Void> raiseVersion(int version);
}
