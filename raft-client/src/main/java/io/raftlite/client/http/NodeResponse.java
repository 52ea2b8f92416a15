package io.raftlite.client.http;

import com.google.gson.JsonObject;
import io.raftlite.client.text.Advice;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.client.text.Endpoint;
import io.raftlite.client.text.Json;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.CommandFrames.Done;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.RecordJson;
import io.raftlite.protocol.StatusResponse;
import java.net.HttpURLConnection;
import java.net.ProtocolException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The HTTP response of a node, or its response to one command of a batch.
 *
 * @param from the node that was asked
 * @param location the target of a redirect; empty for other responses
 * @param json the body; empty unless it is a JSON object. Never modified
 * @param done the outcome of the command, if it was done
 * @param each the responses to the commands of a batch, in order; empty if one response is for all
 */
public record NodeResponse(
        URI from, int status, String location, JsonObject json, Optional<Done> done, List<NodeResponse> each) {
    public static final int OK = 200;
    private static final String UNREADABLE_BATCH =
            "its responses to a batch are unreadable; it may be newer than this client";
    private static final JsonObject NO_JSON = new JsonObject();

    /** Enough for 10,000 groups with nine members. */
    private static final int MAX_VALUES_OF_GROUPS = 1_000_000;

    // These statuses mean that the request was rejected before it was processed. A proxy may send any other status
    // after it forwarded the request: 408 and 499 mean that the response took too long, and 302, 303 and 2xx may follow
    // a request that was done.
    private static final Set<Integer> REFUSALS =
            Set.of(301, 307, 308, 400, 401, 403, 404, 405, 411, 413, 414, 415, 417, 421, 426, 429, 431);

    private static final List<String> NODE_FIELDS = Stream.of(ApiRoute.values())
            .flatMap(route -> route.nodeFields().stream())
            .distinct()
            .toList();

    /** An RFC 9457 problem document. {@code leader} is the address of the leader, if the response has it. */
    public record Problem(
            String code, String detail, Advice hint, String outcome, boolean retryable, Optional<URI> leader) {
        public boolean isNotApplied() {
            return outcome.equals("not-applied");
        }

        /** The quota of sessions has no code of its own, because generated clients would refuse a new one. */
        public boolean isSessionQuota() {
            return code.equals(ErrorCodes.OVERLOADED) && !retryable;
        }

        /** Returns whether a code means that the leader is overloaded or full, but still leads. */
        public static boolean isBusy(String code) {
            return code.equals(ErrorCodes.OVERLOADED)
                    || code.equals(ErrorCodes.DISK_FULL)
                    || code.equals(ErrorCodes.MEMORY_FULL);
        }
    }

    public NodeResponse(URI from, int status, String location, String body) {
        this(from, status, location, Json.object(body).orElse(NO_JSON));
    }

    private NodeResponse(URI from, int status, String location, JsonObject json) {
        this(from, status, location, json, done(json), List.of());
    }

    /** Reads a list of groups, which may have more values than any other response. */
    static NodeResponse ofGroups(URI from, String body) {
        return new NodeResponse(
                from, OK, "", Json.object(body, MAX_VALUES_OF_GROUPS).orElse(NO_JSON));
    }

    /** Reads a body, which has the responses to a batch, or else text. */
    public static NodeResponse of(URI from, int status, String location, String type, ByteBuffer body)
            throws ProtocolException {
        return status == OK && type.equals(CommandFrames.CONTENT_TYPE)
                ? new NodeResponse(from, OK, "", NO_JSON, Optional.empty(), ofBatch(from, body))
                : new NodeResponse(
                        from,
                        status,
                        location,
                        StandardCharsets.UTF_8.decode(body).toString());
    }

    /** Returns a page of keys with the index of its read, which a node sends only as a header. */
    NodeResponse atIndex(String header) {
        if (!header.matches("\\d{1,18}")) {
            return this;
        }
        JsonObject page = new JsonObject();
        json.entrySet().forEach(field -> page.add(field.getKey(), field.getValue()));
        page.addProperty("index", Long.parseLong(header));
        return new NodeResponse(from, status, location, page, done, each);
    }

    /** Creates the response to a successful command of a batch. */
    public static NodeResponse done(URI from, Done result) {
        return new NodeResponse(from, OK, "", NO_JSON, Optional.of(result), List.of());
    }

    /**
     * Reads the response to each command of a batch.
     *
     * @throws ProtocolException if there is no response, or an unreadable one; any of the commands may have been done
     */
    public static List<NodeResponse> ofBatch(URI from, ByteBuffer body) throws ProtocolException {
        List<NodeResponse> responses = new ArrayList<>();
        try {
            for (ByteBuffer frame : CommandFrames.split(body)) {
                responses.add(of(from, CommandFrames.readResult(frame)));
            }
        } catch (IllegalArgumentException unreadable) {
            throw (ProtocolException) new ProtocolException(UNREADABLE_BATCH).initCause(unreadable);
        }
        if (responses.isEmpty()) {
            throw new ProtocolException(UNREADABLE_BATCH);
        }
        return responses;
    }

    private static NodeResponse of(URI from, CommandFrames.Result result) {
        if (result instanceof Done done) {
            return done(from, done);
        }
        ByteBuffer document = ((CommandFrames.Failed) result).document();
        JsonObject json =
                Json.object(StandardCharsets.UTF_8.decode(document).toString()).orElse(NO_JSON);
        return new NodeResponse(from, (int) Json.number(json, "status"), "", json);
    }

    /** Reads the outcome of a command. Other servers may send {@code success}, too, so the other fields are required. */
    private static Optional<Done> done(JsonObject json) {
        long index = Json.number(json, "index");
        if (!Json.isTrue(json, "success") || !Json.has(json, "result") || index <= 0) {
            return Optional.empty();
        }
        ByteBuffer value = StandardCharsets.UTF_8.encode(Json.string(json, "result"));
        return Optional.of(new Done(value, index, Json.number(json, "term"), Json.isTrue(json, "replayed")));
    }

    /** Returns whether it is a success with a field that only nodes send. */
    public boolean isFromNode() {
        return isSuccess() && (done.isPresent() || !Collections.disjoint(NODE_FIELDS, json.keySet()));
    }

    /** Reads this as the response to a request for the node's status. */
    StatusResponse nodeStatus() {
        return isSuccess() ? RecordJson.read(StatusResponse.class, json) : StatusResponse.NONE;
    }

    public boolean isSuccess() {
        return status >= 200 && status < 300;
    }

    /** Returns whether the status means that nothing was done, even if a proxy sent it. */
    public boolean isRefusal() {
        return REFUSALS.contains(status);
    }

    /** Returns the problem, if a node sent it: other servers send a {@code code}, but no {@code outcome}. */
    public Optional<Problem> problem() {
        if (!Json.has(json, "code") || !Json.has(json, "outcome")) {
            return Optional.empty();
        }
        String detail = Json.string(json, "detail");
        return Optional.of(new Problem(
                Json.string(json, "code"),
                isUnauthorized() ? detail.replaceFirst(";.*", "") : detail,
                isUnauthorized() ? Advice.TOKEN : hint(),
                Json.string(json, "outcome"),
                Json.isTrue(json, "retryable"),
                Endpoint.member(Json.string(Json.object(json, "leader"), "url"))));
    }

    /** The node's hint for a binary value names a parameter, which users of this client do not send. */
    private Advice hint() {
        return Json.string(json, "code").equals(ErrorCodes.NOT_TEXT)
                ? Advice.BYTES
                : Advice.of(Json.string(json, "hint"));
    }

    /** Returns where to look for the group, if the node does not have it. */
    public List<URI> otherNodes() {
        return Json.string(json, "code").equals(ErrorCodes.NO_GROUP) ? Endpoint.members(json, "nodes") : List.of();
    }

    /** Returns the code of the problem, or {@code no-node} if no node has sent one. */
    public String code() {
        return problem().map(Problem::code).orElse(ClientCodes.NO_NODE);
    }

    public boolean isRetryable() {
        return problem().filter(Problem::retryable).isPresent();
    }

    /** Returns whether the node asks for a token. Its hint is then meant for programs that send headers. */
    boolean isUnauthorized() {
        return status == HttpURLConnection.HTTP_UNAUTHORIZED;
    }

    /** Returns why it is not a success: the detail of the problem, or that no node sent this response. */
    public String reason() {
        return problem().map(Problem::detail).orElse("does not respond like a node of Raft Lite (HTTP " + status + ")");
    }

    /**
     * Returns the member at which a redirect asks to repeat a request, with its group if it has one. Empty if the target is
     * anything else than the same path at a member: there the request would mean something else.
     */
    public Optional<URI> redirect(String pathAndQuery) {
        String target = location.split("\\?", 2)[0];
        String path = pathAndQuery.split("\\?", 2)[0];
        return target.endsWith(path)
                ? Endpoint.member(target.substring(0, target.length() - path.length()))
                : Optional.empty();
    }
}
