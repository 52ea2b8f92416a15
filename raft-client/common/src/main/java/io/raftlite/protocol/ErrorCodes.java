package io.raftlite.protocol;

/**
 * The codes of the errors that nodes send to clients; {@code http-api.md} explains each. They are strings, because a client passes
 * on the code of a newer node without knowing it.
 */
public final class ErrorCodes {
    public static final String MALFORMED = "malformed";
    public static final String INVALID_COMMAND = "invalid-command";
    public static final String UNAUTHORIZED = "unauthorized";
    public static final String FORBIDDEN = "forbidden";
    public static final String CERTIFICATE_REQUIRED = "certificate-required";
    public static final String FORBIDDEN_ORIGIN = "forbidden-origin";
    public static final String GROUP_REQUIRED = "group-required";
    public static final String BAD_BACKUP = "bad-backup";
    public static final String INVALID_CHANGE = "invalid-change";
    public static final String NOT_FOUND = "not-found";
    public static final String NO_SUCH_PATH = "no-such-path";
    public static final String METHOD_NOT_ALLOWED = "method-not-allowed";
    public static final String NOT_A_NUMBER = "not-a-number";
    public static final String NOT_TEXT = "not-text";
    public static final String CONFLICT = "conflict";
    public static final String UNSAFE = "unsafe";
    public static final String ALREADY_SEEN = "already-seen";
    public static final String RESTORED = "restored";
    public static final String NOT_EMPTY = "not-empty";
    public static final String WRONG_CLUSTER = "wrong-cluster";
    public static final String CATALOG_CHANGED = "catalog-changed";
    public static final String HISTORY_GONE = "history-gone";
    public static final String CLUSTER_REPLACED = "cluster-replaced";
    public static final String SESSION_EXPIRED = "session-expired";
    public static final String LEASE_EXPIRED = "lease-expired";
    public static final String COMPARE_FAILED = "compare-failed";
    public static final String PRECONDITION_FAILED = "precondition-failed";
    public static final String TOO_LARGE = "too-large";
    public static final String INTERNAL = "internal";
    public static final String NOT_LEADER = "not-leader";
    public static final String NO_LEADER = "no-leader";
    public static final String OVERLOADED = "overloaded";
    public static final String NODE_STOPPING = "node-stopping";
    public static final String NO_GROUP = "no-group";
    public static final String NOT_FORWARDED = "not-forwarded";
    public static final String NODE_STOPPED = "node-stopped";
    public static final String OUTCOME_UNKNOWN = "outcome-unknown";
    public static final String DISK_FULL = "disk-full";
    public static final String MEMORY_FULL = "memory-full";

    private ErrorCodes() {}
}
