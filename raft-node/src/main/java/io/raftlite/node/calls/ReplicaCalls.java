package io.raftlite.node.calls;

import io.raftlite.replica.Applied;
import io.raftlite.replica.Replica;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Makes a call on the thread of the protocol, and returns the future that it gets. */
public interface ReplicaCalls {
    CompletableFuture<Applied> make(BiConsumer<Replica, CompletableFuture<Applied>> call);
}
