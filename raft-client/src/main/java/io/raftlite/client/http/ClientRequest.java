package io.raftlite.client.http;

import com.google.gson.JsonObject;
import io.raftlite.client.text.Json;
import io.raftlite.common.ConditionWait;
import io.raftlite.common.Durations;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ApiRoute.Trait;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.protocol.StoreTransaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A request for the leader.
 *
 * @param pathAndQuery the path, with its parameters
 * @param content the body of a POST or a PUT; empty for a GET, and for a write that is a DELETE
 * @param isWrite whether it may change something, so that it must not be repeated while its outcome is unknown
 * @param idempotencyKey the key by which nodes recognise a repeated request; empty for none
 * @param isRepeatable whether a write takes effect at most once, however often it is sent
 * @param incarnation the cluster incarnation that its session or position belongs to; empty if it has neither
 */
public record ClientRequest(
        String pathAndQuery,
        Optional<RequestContent> content,
        boolean isWrite,
        String idempotencyKey,
        boolean isRepeatable,
        Optional<KnownIncarnation> incarnation) {
    /** The parameter for a long poll: how long the node may delay its response. */
    public static final String WAIT = "wait=";

    private static final String[] OF_ANY_MACHINE = ApiRoute.with(Trait.ANY_MACHINE).stream()
            .map(route -> route.area() + "/")
            .distinct()
            .toArray(String[]::new);
    private static final String[] OF_STORE =
            ApiRoute.with(Trait.STORE_COMMAND).stream().map(ApiRoute::prefix).toArray(String[]::new);

    /** A node reads its whole state for a digest or a snapshot, which may be a database of many gigabytes. */
    private static final Duration WHOLE_STATE_TIMEOUT = Duration.ofMinutes(10);

    private static final String QUERY = "GET";

    /** The component that serves a request. */
    public enum Target {
        /** Any state machine that takes bytes. */
        ANY_MACHINE,
        /** The key-value store. */
        STORE,
        /** The node, whatever its state machine is. */
        NODE
    }

    ClientRequest(String pathAndQuery, Optional<RequestContent> content, boolean isWrite) {
        this(pathAndQuery, content, isWrite, "", false, Optional.empty());
    }

    /** Returns this request bound to one cluster incarnation. */
    public ClientRequest of(KnownIncarnation cluster) {
        return new ClientRequest(pathAndQuery, content, isWrite, idempotencyKey, isRepeatable, Optional.of(cluster));
    }

    /** Adds an idempotency key if this is a write. */
    public ClientRequest keyed(String key) {
        return isWrite ? new ClientRequest(pathAndQuery, content, true, key, true, incarnation) : this;
    }

    /** Marks a write as harmless when it is repeated. */
    public ClientRequest repeatable() {
        return new ClientRequest(pathAndQuery, content, isWrite, idempotencyKey, true, incarnation);
    }

    /** Adds the session and the sequence number to a command. */
    public ClientRequest inSession(SessionWindow.Position position) {
        byte[] frame = CommandFrames.inSession(content.orElseThrow().bytes(), position);
        Optional<RequestContent> numbered =
                Optional.of(RequestContent.ofFrame(frame, content.get().isReadingWrite()));
        return new ClientRequest(pathAndQuery, numbered, true, "", true, incarnation);
    }

    /** Returns whether this command or query can join a batch for the same path. A read with options cannot. */
    public boolean isBatchable() {
        return content.isPresent()
                && content.get().type().equals(CommandFrames.CONTENT_TYPE)
                && pathAndQuery.indexOf('?') < 0;
    }

    /** Returns whether the state machine executes this request and returns a result. */
    public boolean isCommand() {
        return content.isPresent() && target() != Target.NODE;
    }

    /** Returns whether this is a query for the state machine of an application, which may take any time. */
    public boolean mayBeSlow() {
        return !isWrite && pathAndQuery.startsWith(ApiRoute.MACHINE_READ.path());
    }

    /** Returns the component that serves this request. */
    public Target target() {
        if (startsWithAny(OF_ANY_MACHINE)) {
            return Target.ANY_MACHINE;
        }
        return startsWithAny(OF_STORE) ? Target.STORE : Target.NODE;
    }

    private boolean startsWithAny(String[] prefixes) {
        for (String prefix : prefixes) {
            if (pathAndQuery.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the node that is asked serves this request from its own state, whether it leads or not. */
    public boolean isAboutNode() {
        return pathAndQuery.equals(ApiRoute.SNAPSHOT.path()) || pathAndQuery.equals(ApiRoute.CLUSTER.path());
    }

    /** Returns the size of the body in bytes. */
    public int length() {
        return content.isPresent() ? content.get().bytes().length : 0;
    }

    /** Opens a session. A repeated request does no harm, because unused sessions expire. */
    public static ClientRequest register() {
        return new ClientRequest(
                ApiRoute.SESSIONS.path(), Optional.of(RequestContent.of(RequestContent.JSON, "{}")), false);
    }

    public boolean opensSession() {
        return pathAndQuery.equals(ApiRoute.SESSIONS.path());
    }

    /** Returns whether it must not be sent again while its outcome is unknown. */
    public boolean isOnce() {
        return isWrite && !isRepeatable;
    }

    /** Returns the timeout of one attempt, given the time that is left for all of them, and the usual timeout. */
    public Duration attemptTimeout(Duration left, Duration usual) {
        if (pathAndQuery.startsWith(ApiRoute.DIGEST.path())
                || pathAndQuery.equals(ApiRoute.SNAPSHOT.path())
                || pathAndQuery.equals(ApiRoute.RECOVER.path())) {
            // Another attempt would begin the same work again, beside the first one.
            return left.compareTo(WHOLE_STATE_TIMEOUT) < 0 ? WHOLE_STATE_TIMEOUT : left;
        }
        if (isWrite && isRepeatable && pathAndQuery.startsWith(ApiRoute.GROUP.prefix())) {
            // A follower needs about eight round trips for a change of the catalog. Three attempts still fit.
            Duration longer = Durations.min(left.dividedBy(3), usual.multipliedBy(2));
            return longer.compareTo(usual) > 0 ? longer : Durations.min(left, usual);
        }
        return isOnce() ? left : Durations.min(left, usual);
    }

    /** Creates a command of the store. */
    public static ClientRequest command(String command) {
        ByteBuffer bytes = ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8));
        return new ClientRequest(
                ApiRoute.SUBMIT_BATCH.path(), Optional.of(RequestContent.frame(bytes)), !isQuery(command));
    }

    /** Creates a command of the store that will get an idempotency key, or a query with options. */
    public static ClientRequest command(String command, String parameters) {
        RequestContent body = RequestContent.of(
                RequestContent.JSON, Json.of("command", command).toString());
        return new ClientRequest(ApiRoute.SUBMIT.path() + parameters, Optional.of(body), !isQuery(command));
    }

    private static boolean isQuery(String command) {
        String stripped = command.stripLeading();
        return stripped.regionMatches(true, 0, QUERY, 0, QUERY.length())
                && (stripped.length() == QUERY.length() || Character.isWhitespace(stripped.charAt(QUERY.length())));
    }

    /** Creates a command of any bytes for the log of the store. */
    public static ClientRequest data(byte[] command) {
        return new ClientRequest(
                ApiRoute.SUBMIT_BATCH.path(), Optional.of(RequestContent.frame(ByteBuffer.wrap(command))), true);
    }

    /** Creates a transaction for a batch. One that only reads needs no session, which a reader's token could not open. */
    public static ClientRequest transaction(StoreTransaction transaction) {
        byte[] frame = CommandFrames.command(CommandFrames.Kind.TRANSACTION, transaction.encoded());
        ClientRequest request = new ClientRequest(
                ApiRoute.SUBMIT_BATCH.path(),
                Optional.of(RequestContent.ofFrame(frame, transaction.isReadingWrite())),
                true);
        return transaction.isReadOnly() ? request.repeatable() : request;
    }

    /** Creates a read of any key's bytes for a batch. */
    public static ClientRequest value(String key) {
        byte[] frame =
                CommandFrames.command(CommandFrames.Kind.KEY, ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8)));
        return new ClientRequest(
                ApiRoute.SUBMIT_BATCH.path(), Optional.of(RequestContent.ofFrame(frame, false)), false);
    }

    /** Returns whether this is a frame that a node before release 1.7 refuses. */
    public boolean isStoreFrame() {
        return isBatchable() && CommandFrames.kindOf(content.orElseThrow().bytes()) != CommandFrames.Kind.PLAIN;
    }

    /** Creates a command for any state machine. */
    public static ClientRequest command(ByteBuffer command) {
        return new ClientRequest(ApiRoute.MACHINE_SUBMIT.path(), Optional.of(RequestContent.frame(command)), true);
    }

    /** Creates a command for any state machine that will get an idempotency key. */
    public static ClientRequest single(ByteBuffer command) {
        byte[] copy = new byte[Objects.requireNonNull(command, "bytes").remaining()];
        command.duplicate().get(copy);
        return new ClientRequest(
                ApiRoute.MACHINE_SUBMIT.path(), Optional.of(new RequestContent(RequestContent.BYTES, copy)), true);
    }

    /** Creates a query for any state machine; {@code parameters} has its options. */
    public static ClientRequest query(ByteBuffer query, String parameters) {
        return new ClientRequest(
                ApiRoute.MACHINE_READ.path() + parameters, Optional.of(RequestContent.frame(query)), false);
    }

    /** Creates a query that the node delays until the state has changed after an index. */
    public static ClientRequest blockingQuery(ByteBuffer query, long index, Duration wait) {
        return new ClientRequest(
                ApiRoute.MACHINE_READ.path() + ConditionWait.parameters(index, wait), single(query).content, false);
    }

    /** Asks for the version of the commands that every member knows. */
    public static ClientRequest commonVersion() {
        return get(ApiRoute.MACHINE_VERSION.path());
    }

    /** Combines requests for the same path, and for one cluster, into a batch. */
    public static ClientRequest batchOf(List<ClientRequest> requests) {
        int length = 0;
        for (ClientRequest request : requests) {
            length += request.length();
        }
        ByteBuffer frames = ByteBuffer.allocate(length);
        Optional<KnownIncarnation> incarnation = Optional.empty();
        for (ClientRequest request : requests) {
            frames.put(request.content.orElseThrow().bytes());
            incarnation = incarnation.isPresent() ? incarnation : request.incarnation;
        }
        RequestContent batch = new RequestContent(CommandFrames.CONTENT_TYPE, frames.array());
        return new ClientRequest(requests.get(0).pathAndQuery, Optional.of(batch), true, "", false, incarnation);
    }

    public static ClientRequest put(String path, JsonObject body) {
        RequestContent content =
                new RequestContent(RequestContent.JSON, body.toString().getBytes(StandardCharsets.UTF_8), "PUT", false);
        return new ClientRequest(path, Optional.of(content), true).repeatable();
    }

    public static ClientRequest post(String path, JsonObject body) {
        return post(path, body, true);
    }

    /** Like {@link #post(String, JsonObject)}, also for a request that changes nothing. */
    public static ClientRequest post(String path, JsonObject body, boolean isWrite) {
        return new ClientRequest(path, Optional.of(RequestContent.of(RequestContent.JSON, body.toString())), isWrite);
    }

    public static ClientRequest post(String pathAndQuery, String text) {
        return new ClientRequest(pathAndQuery, Optional.of(RequestContent.of(RequestContent.TEXT, text)), true);
    }

    /** Creates a DELETE, which is safe to repeat because its path names one resource. */
    public static ClientRequest delete(String path) {
        return new ClientRequest(path, Optional.empty(), true).repeatable();
    }

    public static ClientRequest get(String pathAndQuery) {
        return new ClientRequest(pathAndQuery, Optional.empty(), false);
    }

    /** Returns whether this is a long poll, which must not count against the limit of concurrent requests. */
    boolean mayWait() {
        return pathAndQuery.startsWith(ApiRoute.LOCK.prefix()) && pathAndQuery.contains(WAIT);
    }

    /** Returns whether this request removes a waiter from the queue of a lock. */
    boolean isRelease() {
        return isWrite && content.isEmpty() && pathAndQuery.startsWith(ApiRoute.LOCK.prefix());
    }

    /** Returns the path with the parameter that makes a follower name the leader instead of forwarding the request. */
    public String withoutForwarding() {
        return pathAndQuery + (pathAndQuery.indexOf('?') < 0 ? "?" : "&") + "forward=false";
    }
}
