package io.raftlite.node.store;

import io.raftlite.node.kv.StoreView;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lets a query capture a {@link StoreView}, which does not fit into its result. Thread-safe. */
final class ViewRequests {
    /** The first byte of such a query, with which no other query of the store begins. */
    private static final byte CODE = 7;

    /** A view with all commands up to an index. */
    record Captured(StoreView view, long index) {}

    /** The open requests; the value is null until the query has run. */
    private final Map<Long, @Nullable StoreView> open = new HashMap<>();

    private long lastId;

    /**
     * Captures the store. The caller must close the view.
     *
     * @param read sends a query to the state machine of this node
     */
    CompletableFuture<Captured> capture(Function<ByteBuffer, CompletableFuture<Applied>> read) {
        long id = begin();
        ByteBuffer query =
                ByteBuffer.allocate(1 + Long.BYTES).put(CODE).putLong(id).flip();
        return read.apply(query)
                .whenComplete((applied, failure) -> {
                    if (failure != null) {
                        close(end(id));
                    }
                })
                .thenApply(applied -> new Captured(Objects.requireNonNull(end(id)), applied.index()));
    }

    private synchronized long begin() {
        open.put(++lastId, null);
        return lastId;
    }

    private synchronized @Nullable StoreView end(long id) {
        return open.remove(id);
    }

    static boolean isRequest(ByteBuffer query) {
        return query.remaining() == 1 + Long.BYTES && query.get(query.position()) == CODE;
    }

    /** Executes a query. One that has timed out may still run, before or after the one that repeats it. */
    synchronized void execute(ByteBuffer query, Supplier<StoreView> capture) {
        long id = query.getLong(query.position() + 1);
        if (open.containsKey(id)) {
            close(open.put(id, capture.get()));
        }
    }

    private static void close(@Nullable StoreView view) {
        if (view != null) {
            view.close();
        }
    }
}
