package io.raftlite.node.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.raftlite.RaftException;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.calls.Shortage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The errors of the API, as in RFC 9457 "Problem Details for HTTP APIs". Each has a code for programs, and says whether
 * the request took effect and whether it may be repeated.
 */
public enum Problem {
    MALFORMED(400, "malformed", "The request is malformed", Outcome.NOT_APPLIED, false, "see /openapi.json"),
    INVALID_COMMAND(
            400, "invalid-command", "The command is invalid", Outcome.NOT_APPLIED, false, "correct the command"),
    UNAUTHORIZED(
            401,
            "unauthorized",
            "The request needs a valid token",
            Outcome.NOT_APPLIED,
            false,
            "send the header Authorization: Bearer TOKEN; 'raft-node token' makes tokens"),
    FORBIDDEN(
            403,
            "forbidden",
            "The token does not allow that",
            Outcome.NOT_APPLIED,
            false,
            "use another token, or have its line changed in the file of tokens"),
    CERTIFICATE_REQUIRED(
            403,
            "certificate-required",
            "The request needs a client certificate",
            Outcome.NOT_APPLIED,
            false,
            "give the client a certificate: --tls-cert and --tls-key"),
    FORBIDDEN_ORIGIN(
            403,
            "forbidden-origin",
            "The request comes from another site",
            Outcome.NOT_APPLIED,
            false,
            "call the node by its own address, and not from a web page of another site"),
    GROUP_REQUIRED(
            400,
            "group-required",
            "The request names no group",
            Outcome.NOT_APPLIED,
            false,
            "see which there are: raft-client groups; the paths of one begin with /groups/NAME"),
    BAD_BACKUP(
            400,
            "bad-backup",
            "The backup is damaged",
            Outcome.NOT_APPLIED,
            false,
            "take another one: raft-client backup"),
    INVALID_CHANGE(
            400,
            "invalid-change",
            "This change of members is not possible",
            Outcome.NOT_APPLIED,
            false,
            "see the members: raft-client members"),
    NOT_FOUND(
            404, "not-found", "The key has no value", Outcome.APPLIED, false, "set it: raft-client \"SET KEY=value\""),
    NO_SUCH_PATH(404, "no-such-path", "The path does not exist", Outcome.NOT_APPLIED, false, "see /openapi.json"),
    METHOD_NOT_ALLOWED(
            405,
            "method-not-allowed",
            "The path does not support this method",
            Outcome.NOT_APPLIED,
            false,
            "use a method in the header Allow"),
    NOT_A_NUMBER(
            409, "not-a-number", "The value is not a number", Outcome.APPLIED, false, "read it: raft-client get KEY"),
    CONFLICT(
            409,
            "conflict",
            "Another operation is in progress",
            Outcome.NOT_APPLIED,
            false,
            "see the members: raft-client members"),
    UNSAFE(
            409,
            "unsafe",
            "The cluster might lose its majority",
            Outcome.NOT_APPLIED,
            false,
            "restart the unreachable voters, or repeat the change with --force"),
    ALREADY_SEEN(
            409,
            "already-seen",
            "The answer was given before and is no longer stored",
            Outcome.APPLIED,
            false,
            "number commands upwards, and do not repeat one whose answer has arrived"),
    NOT_EMPTY(
            409,
            "not-empty",
            "The store already has data",
            Outcome.NOT_APPLIED,
            false,
            "restore into a new cluster, or replace the data with --force"),
    WRONG_CLUSTER(
            409,
            "wrong-cluster",
            "The backup belongs to another cluster",
            Outcome.NOT_APPLIED,
            false,
            "give the new cluster the name of the old one, or restore with --force"),
    HISTORY_GONE(
            410,
            "history-gone",
            "The changes since this index are no longer known",
            Outcome.NOT_APPLIED,
            false,
            "read the keys again, then watch without an index"),
    CLUSTER_REPLACED(
            410,
            "cluster-replaced",
            "Another cluster is at this address now",
            Outcome.NOT_APPLIED,
            false,
            "open another session, read the keys again, and send the X-Raft-Life of this answer"),
    SESSION_EXPIRED(
            410,
            "session-expired",
            "The session is unknown or has expired",
            Outcome.NOT_APPLIED,
            false,
            "open another one: POST /api/v1/sessions"),
    LEASE_EXPIRED(
            410,
            "lease-expired",
            "The lease or the place in the queue no longer exists",
            Outcome.NOT_APPLIED,
            false,
            "open another lease: POST /api/v1/leases"),
    COMPARE_FAILED(
            412, "compare-failed", "The key has another value", Outcome.APPLIED, false, "read it: raft-client get KEY"),
    PRECONDITION_FAILED(
            412,
            "precondition-failed",
            "The key has another version",
            Outcome.APPLIED,
            false,
            "read it again, and send the ETag of that answer"),
    TOO_LARGE(413, "too-large", "The request is too large", Outcome.NOT_APPLIED, false, "send smaller requests"),
    INTERNAL(500, "internal", "The node failed on this request", Outcome.UNKNOWN, false, "look at the node's log"),
    NOT_LEADER(
            503,
            "not-leader",
            "This node is not the leader",
            Outcome.NOT_APPLIED,
            true,
            "try again: raft-client status"),
    NO_LEADER(
            503,
            "no-leader",
            "The cluster has no leader",
            Outcome.NOT_APPLIED,
            true,
            "see which nodes are up: raft-client status"),
    OVERLOADED(503, "overloaded", "The node is overloaded", Outcome.NOT_APPLIED, true, "try again later"),
    NODE_STOPPING(503, "node-stopping", "The node is stopping", Outcome.NOT_APPLIED, true, "try another node"),
    NO_GROUP(
            503,
            "no-group",
            "The node does not serve this group",
            Outcome.NOT_APPLIED,
            true,
            "begin the path with /groups/NAME/, and start the group at this node"),
    NODE_STOPPED(
            503,
            "node-stopped",
            "The node stopped during the request",
            Outcome.UNKNOWN,
            false,
            "read the value at another node"),
    OUTCOME_UNKNOWN(
            504,
            "outcome-unknown",
            "The outcome of the request is unknown",
            Outcome.UNKNOWN,
            false,
            "read the value before you repeat the request"),
    DISK_FULL(507, "disk-full", "The node's disk is full", Outcome.NOT_APPLIED, true, "free space on the node's disk"),
    MEMORY_FULL(
            507,
            "memory-full",
            "The store's memory is full",
            Outcome.NOT_APPLIED,
            true,
            "delete keys, or give every node a larger heap: java -Xmx");

    /** Whether a request took effect. */
    public enum Outcome {
        NOT_APPLIED("not-applied"),
        APPLIED("applied"),
        UNKNOWN("unknown");

        private final String text;

        Outcome(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** The header with the document's {@code outcome}. */
    public static final String OUTCOME_HEADER = "X-Raft-Outcome";

    public static final String CONTENT_TYPE = "application/problem+json";

    private static final int RETRY_AFTER_SECONDS = 1;

    private static final int TEMPORARY_REDIRECT = 307;

    /** The placeholder for the key in a hint. */
    private static final String KEY = "KEY";

    private static final Pattern PLAIN = Pattern.compile("[\\w.:/@%+,-]+");

    private final int status;
    private final String code;
    private final String title;
    private final Outcome outcome;
    private final boolean retryable;
    private final String hint;

    Problem(int status, String code, String title, Outcome outcome, boolean retryable, String hint) {
        this.status = status;
        this.code = code;
        this.title = title;
        this.outcome = outcome;
        this.retryable = retryable;
        this.hint = hint;
    }

    public int status() {
        return status;
    }

    public String code() {
        return code;
    }

    /** Returns the code of the problem that an answer is, if it is one. */
    static Optional<String> code(Answer answer) {
        if (answer.isSuccess()) {
            return Optional.empty();
        }
        try {
            return Optional.ofNullable(fields(answer.body()).get("code")).map(JsonElement::getAsString);
        } catch (JsonParseException | IllegalStateException | UnsupportedOperationException noDocument) {
            return Optional.empty();
        }
    }

    /** Creates the document; {@code host} adds the leader, if known. */
    public Answer answer(String detail, Host host) {
        return answer(status, detail, host, hint);
    }

    /** Creates the document for a request that may still take effect, although the client gets no other answer. */
    public Answer undecided(String detail, Host host) {
        return answer(status, detail, host, hint, Outcome.UNKNOWN);
    }

    /** Creates the document for a problem with one key. The hint has the key if it needs no quoting in a shell. */
    public Answer answer(String detail, Host host, String key) {
        return answer(status, detail, host, PLAIN.matcher(key).matches() ? hint.replace(KEY, key) : hint);
    }

    /** Creates the document with additional fields. */
    public Answer answer(String detail, Host host, Answer.Fields more) {
        return answer(status, detail, host, hint, outcome, more);
    }

    /** Creates the document that asks the client to repeat the request at {@code location}. */
    public Answer redirect(String detail, Host host, String location) {
        return answer(TEMPORARY_REDIRECT, detail, host, "repeat the request at the address in the header Location")
                .with("Location", location);
    }

    private Answer answer(int status, String detail, Host host, String hint) {
        return answer(status, detail, host, hint, outcome);
    }

    private Answer answer(int status, String detail, Host host, String hint, Outcome outcome) {
        return answer(status, detail, host, hint, outcome, json -> {});
    }

    private Answer answer(int status, String detail, Host host, String hint, Outcome outcome, Answer.Fields more) {
        host.count(this);
        Answer answer = Answer.json(status, CONTENT_TYPE, json -> {
            json.name("success").value(false);
            json.name("type").value("urn:raft-lite:problem:" + code);
            json.name("title").value(title);
            json.name("status").value(status);
            json.name("detail").value(detail);
            json.name("code").value(code);
            host.writeLeader(json);
            json.name("outcome").value(outcome.toString());
            json.name("retryable").value(retryable);
            json.name("hint").value(hint);
            more.write(json);
        });
        return answer.with(OUTCOME_HEADER, outcome.toString())
                .with("Retry-After", retryable ? String.valueOf(RETRY_AFTER_SECONDS) : "");
    }

    private static JsonObject fields(ByteBuffer document) {
        String text = StandardCharsets.UTF_8.decode(document.duplicate()).toString();
        return JsonParser.parseString(text).getAsJsonObject();
    }

    /** Creates the document for a request that ended with {@code failure}. */
    public static Answer answer(Throwable failure, Host host) {
        RaftException reason = Calls.reason(failure);
        return of(reason).answer(String.valueOf(reason.getMessage()), host);
    }

    /** Creates the document for an invalid request. */
    public static Answer ofWrong(IllegalArgumentException wrong, Host host) {
        String sentence = String.valueOf(wrong.getMessage());
        if (wrong instanceof ForbiddenException) {
            return FORBIDDEN.answer(sentence, host);
        }
        if (wrong instanceof TooLargeException) {
            return TOO_LARGE.answer(sentence, host);
        }
        return (sentence.startsWith("usage:") ? INVALID_COMMAND : MALFORMED).answer(sentence, host);
    }

    /** Returns the problem for an error of the core. */
    public static Problem of(RaftException error) {
        if (error instanceof RaftException.NotLeader) {
            return NOT_LEADER;
        }
        if (error instanceof RaftException.Overloaded overloaded) {
            return overloaded == Shortage.MEMORY ? MEMORY_FULL : overloaded == Shortage.DISK ? DISK_FULL : OVERLOADED;
        }
        if (error instanceof RaftException.Rejected rejected) {
            return of(rejected.reason());
        }
        return error instanceof RaftException.NodeStopped ? NODE_STOPPED : OUTCOME_UNKNOWN;
    }

    private static Problem of(RaftException.Rejected.Reason reason) {
        return switch (reason) {
            case INVALID -> INVALID_COMMAND;
            case INVALID_CHANGE -> INVALID_CHANGE;
            case TOO_LARGE -> TOO_LARGE;
            case CONFLICT -> CONFLICT;
            case UNSAFE -> UNSAFE;
            case SESSION_EXPIRED -> SESSION_EXPIRED;
            case ALREADY_SEEN -> ALREADY_SEEN;
        };
    }
}
