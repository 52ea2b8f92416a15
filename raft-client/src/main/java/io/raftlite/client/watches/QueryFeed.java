package io.raftlite.client.watches;

import io.raftlite.client.Answer;
import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.callbacks.Callbacks;
import io.raftlite.client.calls.ClientContext;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.protocol.CommandFrames;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import okio.ByteString;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a watch with the results of a query, as if they were the values of one key. It is a wait whose condition is never met, and that begins again
 * after each failure. The next poll follows the listener's return, so a slow listener skips results.
 */
public final class QueryFeed implements WatchDelivery.Feed {
    private static final Logger logger = LoggerFactory.getLogger(QueryFeed.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ClientContext cluster;
    private final Function<Predicate<NodeResponse>, CompletableFuture<?>> waits;
    private final WatchDelivery delivery;
    private final CompletableFuture<Void> firstResult = new CompletableFuture<>();
    private volatile CompletableFuture<?> wait = firstResult;
    private volatile boolean isClosed;

    // One step runs at a time.
    private volatile @Nullable ByteBuffer last;
    private volatile String lastFailure = "";

    private QueryFeed(
            ClientContext cluster,
            Function<Predicate<NodeResponse>, CompletableFuture<?>> waits,
            Consumer<Answer> listener) {
        this.cluster = cluster;
        this.waits = waits;
        this.delivery = new WatchDelivery(
                this,
                change -> listener.accept(
                        new Answer(ByteBuffer.wrap(change.bytes().orElseThrow()), change.index(), 0, false)));
    }

    /** Blocks until the first result has arrived, but does not wait for the listener. {@code waits} begins a wait for a condition, or throws. */
    public static WatchDelivery begin(
            ClientContext cluster,
            Function<Predicate<NodeResponse>, CompletableFuture<?>> waits,
            Consumer<Answer> listener) {
        QueryFeed feed = new QueryFeed(cluster, waits, listener);
        try {
            // If the first response is fast, the thread that begins the wait also calls the listener.
            cluster.callbacks().execute(feed::await);
            ClientFutures.await(feed.firstResult);
            return feed.delivery;
        } catch (RaftClientException notBegun) {
            feed.delivery.close();
            throw notBegun;
        }
    }

    private void await() {
        try {
            wait = waits.apply(this::take);
        } catch (RaftClientException refusal) {
            wait = CompletableFuture.failedFuture(refusal);
        }
        if (isClosed) {
            wait.cancel(false);
        }
        var _ = wait.whenComplete((never, failure) -> {
            if (!isClosed) {
                onFailure(ClientFutures.toClientException(failure));
            }
        });
    }

    private boolean take(NodeResponse response) {
        firstResult.complete(null);
        lastFailure = "";
        CommandFrames.Done result = response.done().orElseThrow();
        List<KeyChange> changes = result.bytes().equals(last) ? List.of() : List.of(change(result));
        last = result.bytes();
        WatchPosition position =
                new WatchPosition(result.index(), cluster.leader().incarnation());
        delivery.take(new WatchDelivery.Update(changes, position, System.nanoTime()));
        delivery.deliver();
        return false;
    }

    private static KeyChange change(CommandFrames.Done result) {
        return new KeyChange(
                "", Optional.of(ByteString.of(result.bytes().duplicate()).base64()), result.index(), true);
    }

    private void onFailure(RaftClientException reason) {
        if (firstResult.completeExceptionally(reason) || cluster.isClosed()) {
            delivery.fail(reason);
            return;
        }
        if (!reason.code().equals(lastFailure)) {
            lastFailure = reason.code();
            logger.warn("the watch of a query gets no result, and keeps trying reason={}", reason.getMessage());
        }
        cluster.connections().later(PAUSE.toNanos(), () -> {
            if (!isClosed) {
                await();
            }
        });
    }

    @Override
    public Callbacks callbacks() {
        return cluster.callbacks();
    }

    @Override
    public void remove(WatchDelivery watch) {
        isClosed = true;
        wait.cancel(false);
    }
}
