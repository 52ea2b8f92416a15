package io.raftlite.client.older;

import io.raftlite.client.KeyPage;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.RequestOptions;
import io.raftlite.client.keys.StoreRequests;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.StoreTransaction;
import java.net.HttpURLConnection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the frames that a node of 1.10 does not know: a transaction with an idempotency key, a read that waits for an index, and a query for a
 * lock. Once a node of a group has refused one, all nodes of that group get the replacements for a minute. Thread-safe.
 *
 * <p>A replacement has the key of its frame, so the attempts of one write may use either.
 */
public final class OlderNodes {
    private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A node takes 16 KiB before the body of a request, and a character may take nine bytes there. */
    private static final int MAX_ENCODED_KEY_LENGTH = 8 << 10;

    private static final int MAX_READ_WAITERS = 100;
    private static final String NOT_FOUND =
            "{\"code\":\"not-found\",\"outcome\":\"not-applied\",\"detail\":\"the key has no value\"}";

    private volatile long untilNanos = System.nanoTime();

    /** Returns whether a response says that the node lacks this frame, and there is a replacement. */
    public boolean refuse(ClientRequest request, NodeResponse response) {
        boolean isUnknown = response.problem()
                .filter(problem -> problem.code().equals(ErrorCodes.MALFORMED)
                        && problem.detail().contains("unknown kind"))
                .isPresent();
        if (!isUnknown || replacement(request).isEmpty()) {
            return false;
        }
        untilNanos = System.nanoTime() + REMEMBERED_NANOS;
        return true;
    }

    /** Returns whether a transaction may have failed because the node lacks {@link StoreTransaction.Action#CHANGE}. */
    public static boolean mayLackChange(RaftClientException refusal) {
        return refusal.code().equals(ErrorCodes.MALFORMED) || refusal.code().equals(ErrorCodes.INVALID_COMMAND);
    }

    /** Returns what to send for a request: that very object, unless it needs a replacement now. */
    public ClientRequest requestFor(ClientRequest request, long nowNanos) {
        if (nowNanos - untilNanos >= 0) {
            return request;
        }
        return replacement(request)
                .map(other -> request.incarnation().map(other::of).orElse(other))
                .orElse(request);
    }

    private static Optional<ClientRequest> replacement(ClientRequest request) {
        if (!request.isBatchable()) {
            return Optional.empty();
        }
        CommandFrames.Command frame = request.frame();
        RequestOptions options = request.options();
        return switch (frame.kind()) {
            case TRANSACTION -> request.isKeyed() ? keyed(frame) : Optional.empty();
            case QUEUE -> ofQueue(QueueQuery.decode(frame.bytes()), options);
            case KEY -> frame.minIndex() == 0 ? Optional.empty() : Optional.of(valueAfterIndex(frame, options));
            case PLAIN -> frame.minIndex() == 0 ? Optional.empty() : Optional.of(queryAfterIndex(frame, options));
        };
    }

    private static Optional<ClientRequest> keyed(CommandFrames.Command frame) {
        StoreTransaction transaction = StoreTransaction.decode(frame.bytes());
        return transaction.versionNeeded() < StoreTransaction.TTL_KEEPING_VERSION
                ? Optional.of(TransactionJson.request(transaction).keyed(frame.key()))
                : Optional.empty();
    }

    private static Optional<ClientRequest> ofQueue(QueueQuery query, RequestOptions options) {
        String waiter = StoreRequests.encode(query.name()).replace("%2F", "/") + "/" + query.token();
        return switch (query.question()) {
            case WAITERS_AHEAD ->
                Optional.of(ClientRequest.get(ApiRoute.LOCK, waiter)
                        .with(new RequestOptions(
                                RequestOptions.NONE.consistency(), options.batching(), options.waitMillis())));
            case WRITERS_AHEAD ->
                Optional.of(StoreRequests.scan(query.name() + "/00", "", MAX_READ_WAITERS, "&leased=true"));
            // No route shows the lease of a key.
            case OWN_TOKENS -> Optional.empty();
        };
    }

    /** Reads a key as the first of its prefix, because a path cannot contain every key. For a very long one, a linearizable read must do. */
    private static ClientRequest valueAfterIndex(CommandFrames.Command frame, RequestOptions options) {
        String key = key(frame);
        return StoreRequests.encode(key).length() > MAX_ENCODED_KEY_LENGTH
                ? ClientRequest.value(key)
                : StoreRequests.scan(key, "", 1, "&minIndex=" + frame.minIndex())
                        .with(RequestOptions.of(options.consistency()));
    }

    private static String key(CommandFrames.Command frame) {
        return StandardCharsets.UTF_8.decode(frame.bytes()).toString();
    }

    private static ClientRequest queryAfterIndex(CommandFrames.Command frame, RequestOptions options) {
        ClientRequest query = ClientRequest.query(frame.bytes());
        String rest = "?minIndex=" + frame.minIndex();
        return new ClientRequest(query.route(), rest, options, query.content(), false, "", false, Optional.empty())
                .alone();
    }

    /** Returns the response to the replacement of a request as the response to its frame. */
    public static NodeResponse resultOf(ClientRequest request, NodeResponse response) {
        if (!response.isFromNode() || response.done().isPresent()) {
            return response;
        }
        CommandFrames.Command frame = request.frame();
        return switch (frame.kind()) {
            case TRANSACTION ->
                NodeResponse.done(
                        response.from(), TransactionJson.result(StoreTransaction.decode(frame.bytes()), response));
            case QUEUE ->
                done(response, QueueQuery.result(isAnyAhead(QueueQuery.decode(frame.bytes()), response) ? 1 : 0));
            case KEY -> value(key(frame), response);
            case PLAIN -> response;
        };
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
                .orElseGet(() -> new NodeResponse(page.from(), HttpURLConnection.HTTP_NOT_FOUND, "", NOT_FOUND));
    }

    private static NodeResponse done(NodeResponse response, ByteBuffer result) {
        return NodeResponse.done(response.from(), new CommandFrames.Done(result, 0, 0, false));
    }
}
