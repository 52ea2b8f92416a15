package io.raftlite.client.older;

import io.raftlite.client.Consistency;
import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.RequestOptions;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.client.text.Keys;
import io.raftlite.common.Futures;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.Scan;
import io.raftlite.protocol.StoreTransaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the frames that a node of 1.10 does not know: a transaction with an idempotency key, a read that waits for an index or for another result, a scan, and a
 * query for a lock. Once a node of a group has refused one, all nodes of that group get the replacements for a minute. Thread-safe.
 *
 * <p>A replacement has the key of its frame, so the attempts of one write may use either.
 */
public final class OlderNodes {
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A node takes 16 KiB before the body of a request, and a character may take nine bytes there. */
    private static final int MAX_ENCODED_KEY_LENGTH = 8 << 10;

    private static final int MAX_READ_WAITERS = 100;

    /** Parts of a path that would lead to another path. */
    private static final Pattern DOTS = Pattern.compile("(^|/)\\.\\.?(/|$)");

    /** Sends a request to the leader, and repeats it as its kind allows. */
    public interface Sender {
        CompletableFuture<NodeResponse> send(ClientRequest request);
    }

    /** Sends what stands for a frame, and returns the response that the frame would have. */
    private interface Replacement {
        CompletableFuture<NodeResponse> send(Sender sender);
    }

    private final LongSupplier clock;
    private volatile long untilNanos;

    /** @param clock returns the time in nanoseconds */
    public OlderNodes(LongSupplier clock) {
        this.clock = clock;
        this.untilNanos = clock.getAsLong();
    }

    /** Returns whether a transaction may have failed because the node lacks {@link StoreTransaction.Action#CHANGE}. */
    public static boolean mayLackChange(RaftClientException refusal) {
        return refusal.code().equals(ErrorCodes.MALFORMED) || refusal.code().equals(ErrorCodes.INVALID_COMMAND);
    }

    /** Sends a frame, or its replacement if a node lacks it. */
    public CompletableFuture<NodeResponse> send(ClientRequest frame, Sender sender) {
        Sender bound = other -> sender.send(frame.incarnation().map(other::of).orElse(other));
        Optional<Replacement> known = clock.getAsLong() - untilNanos < 0 ? replacement(frame) : Optional.empty();
        if (known.isPresent()) {
            return known.get().send(bound);
        }
        return sender.send(frame).exceptionallyCompose(failure -> {
            if (!(Futures.unwrap(failure) instanceof RaftClientException first) || !isUnknownKind(first)) {
                return CompletableFuture.failedFuture(failure);
            }
            Replacement replacement = replacement(frame).orElseThrow(() -> first);
            untilNanos = clock.getAsLong() + REMEMBERED_NANOS;
            return replacement
                    .send(bound)
                    .exceptionallyCompose(second -> CompletableFuture.failedFuture(outcomeOfBoth(first, second)));
        });
    }

    private static boolean isUnknownKind(RaftClientException refusal) {
        return refusal.code().equals(ErrorCodes.MALFORMED)
                && String.valueOf(refusal.getMessage()).contains("unknown kind");
    }

    /** The frame may have reached a newer node before it was refused. A failure of its replacement says nothing about that attempt. */
    private static Throwable outcomeOfBoth(RaftClientException first, Throwable second) {
        return first instanceof OutcomeUnknown && Futures.unwrap(second) instanceof RaftClientException last
                ? new OutcomeUnknown(first.getMessage() + "; then " + last.getMessage(), last.code(), first.hint())
                : second;
    }

    private static Optional<Replacement> replacement(ClientRequest request) {
        CommandFrames.Command frame = request.frame();
        RequestOptions options = request.options();
        return switch (frame.kind()) {
            case TRANSACTION -> request.isKeyed() ? keyed(frame) : Optional.empty();
            case QUEUE -> ofQueue(QueueQuery.decode(frame.bytes()), options);
            case SCAN ->
                Optional.of(sender -> sender.send(OlderScans.request(Scan.decode(frame.bytes())))
                        .thenApply(response ->
                                done(response, OlderScans.page(response.json()).encode())));
            case KEY, PLAIN ->
                frame.minIndex() == 0
                        ? Optional.empty()
                        : Optional.of(sender -> options.waitMillis() > 0
                                ? sender.send(ClientRequest.queryAfterChange(
                                        frame.bytes(), frame.minIndex(), Duration.ofMillis(options.waitMillis())))
                                : readAfterIndex(frame, options, sender));
        };
    }

    private static Optional<Replacement> keyed(CommandFrames.Command frame) {
        StoreTransaction transaction = StoreTransaction.decode(frame.bytes());
        if (transaction.versionNeeded() >= StoreTransaction.TTL_KEEPING_VERSION) {
            return Optional.empty();
        }
        return Optional.of(sender -> sender.send(
                        TransactionJson.request(transaction).keyed(frame.key()))
                .thenApply(
                        response -> NodeResponse.done(response.from(), TransactionJson.result(transaction, response))));
    }

    private static Optional<Replacement> ofQueue(QueueQuery query, RequestOptions options) {
        if (query.question() == QueueQuery.Question.OWN_TOKENS) {
            // No route shows the lease of a key.
            return Optional.empty();
        }
        if (!Keys.isPlain(query.name()) || DOTS.matcher(query.name()).find()) {
            return Optional.of(_ -> CompletableFuture.failedFuture(StoreRequests.invalid(
                    "a node of 1.10 takes only a lock name of one word without '=', and without a part '.' or '..', unlike '"
                            + query.name() + "'",
                    "upgrade all nodes to 2.0, or choose another name")));
        }
        String waiter = StoreRequests.encode(query.name()).replace("%2F", "/") + "/" + query.token();
        ClientRequest request = query.question() == QueueQuery.Question.WAITERS_AHEAD
                ? ClientRequest.get(ApiRoute.LOCK, waiter)
                        .with(RequestOptions.alone(Consistency.LINEARIZABLE, Duration.ofMillis(options.waitMillis())))
                : StoreRequests.listing(query.name() + "/00", "", MAX_READ_WAITERS, "&leased=true");
        return Optional.of(sender -> sender.send(request)
                .thenApply(response -> done(response, QueueQuery.result(isAnyAhead(query, response) ? 1 : 0))));
    }

    /** Most nodes have reached the index, and a batch is far cheaper than a request. So only a read that may have seen an earlier state waits. */
    private static CompletableFuture<NodeResponse> readAfterIndex(
            CommandFrames.Command frame, RequestOptions options, Sender sender) {
        boolean isOfKey = frame.kind() == CommandFrames.Kind.KEY;
        RequestOptions plain = RequestOptions.of(options.consistency());
        ClientRequest read =
                (isOfKey ? ClientRequest.value(key(frame)) : ClientRequest.query(frame.bytes())).with(plain);
        CompletableFuture<NodeResponse> first = sender.send(read);
        Supplier<CompletableFuture<NodeResponse>> waiting =
                () -> isOfKey ? awaitValue(frame, plain, sender) : sender.send(awaiting(read, frame.minIndex()));
        return first.handle((response, failure) -> mayBeBefore(frame.minIndex(), response, failure))
                .thenCompose(isEarly -> isEarly ? waiting.get() : first);
    }

    /** A rejection by the state machine has no index. */
    private static boolean mayBeBefore(long index, @Nullable NodeResponse response, @Nullable Throwable failure) {
        if (response != null) {
            return response.done().orElseThrow().index() < index;
        }
        return failure != null
                && Futures.unwrap(failure) instanceof RaftClientException reason
                && !reason.isRetryable()
                && !reason.code().equals(ErrorCodes.CLUSTER_REPLACED);
    }

    /** Reads a key as the first of its prefix, because a path cannot contain every key. For a very long one, a linearizable read must do. */
    private static CompletableFuture<NodeResponse> awaitValue(
            CommandFrames.Command frame, RequestOptions options, Sender sender) {
        String key = key(frame);
        if (StoreRequests.encode(key).length() > MAX_ENCODED_KEY_LENGTH) {
            return sender.send(ClientRequest.value(key));
        }
        return sender.send(StoreRequests.listing(key, "", 1, "&minIndex=" + frame.minIndex())
                        .with(options))
                .thenApply(page -> value(key, page));
    }

    private static String key(CommandFrames.Command frame) {
        return StandardCharsets.UTF_8.decode(frame.bytes().duplicate()).toString();
    }

    private static ClientRequest awaiting(ClientRequest query, long index) {
        return new ClientRequest(
                        query.route(),
                        "?minIndex=" + index,
                        query.options(),
                        query.content(),
                        false,
                        "",
                        false,
                        Optional.empty())
                .alone();
    }

    /** Any writer in the queue counts, also a later one. The reader then joins the queue, which is always safe. */
    private static boolean isAnyAhead(QueueQuery query, NodeResponse response) {
        if (query.question() == QueueQuery.Question.WAITERS_AHEAD) {
            return !Json.isTrue(response.json(), "held");
        }
        KeyPage queue = StoreRequests.page(response.json());
        return queue.next().isPresent()
                || queue.items().stream()
                        .anyMatch(waiter -> waiter.isBinary() || !waiter.value().endsWith(QueueQuery.SHARED));
    }

    private static NodeResponse value(String key, NodeResponse page) {
        return StoreRequests.page(page.json()).items().stream()
                .filter(item -> item.key().equals(key))
                .findFirst()
                .map(item -> done(page, ByteBuffer.wrap(item.bytes())))
                .orElseThrow(() -> new RaftClientException.No("the key has no value", ErrorCodes.NOT_FOUND, ""));
    }

    private static NodeResponse done(NodeResponse response, ByteBuffer result) {
        return NodeResponse.done(response.from(), new CommandFrames.Done(result, 0, 0, false));
    }
}
