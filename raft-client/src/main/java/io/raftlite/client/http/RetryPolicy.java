package io.raftlite.client.http;

import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.Set;

/**
 * Decides what follows an attempt without success, for each kind of request. It has no state and no clock: the caller takes the step,
 * and keeps the deadline.
 */
public enum RetryPolicy {
    READ,
    /** A write that takes effect once, however often it is sent. */
    REPEATABLE_WRITE,
    /** A write that nodes do not recognise when it is repeated. */
    SINGLE_WRITE,
    /** A restore. A second one would undo all writes since the first. */
    UPLOAD,
    /** A backup or an export. */
    DOWNLOAD,
    /** A watch for whose first event a caller waits. */
    NEW_WATCH,
    /** A watch that has begun. It never gives up, because a token or a certificate can be replaced while it runs. */
    RUNNING_WATCH;

    /** What the caller does next. */
    public enum Step {
        /** Nothing was done. Go to the leader, if the response names one. */
        FOLLOW_LEADER,
        /** Nothing was done. The node is busy, but may still lead. */
        RETRY_LATER,
        /** Nothing was done. */
        RETRY_ELSEWHERE,
        /** The outcome is unknown, and another attempt does no harm. */
        RETRY_UNKNOWN,
        /** Retry, but warn, because no attempt will succeed until somebody acts. */
        WARN_AND_RETRY,
        /** Waiting for this node does not help. Fail if that is so for all nodes. */
        ASK_OTHERS,
        /** The response is final. */
        FAIL,
        /** The outcome is unknown, and another attempt might take effect a second time. */
        FAIL_UNKNOWN
    }

    /** The codes that are final with any status. */
    private static final Set<String> FINAL = Set.of(
            ErrorCodes.NOT_FOUND,
            ErrorCodes.COMPARE_FAILED,
            ErrorCodes.NOT_A_NUMBER,
            ErrorCodes.ALREADY_SEEN,
            ErrorCodes.RESTORED,
            ErrorCodes.INVALID_COMMAND,
            ErrorCodes.MALFORMED,
            ErrorCodes.NO_SUCH_PATH,
            ErrorCodes.CLUSTER_REPLACED);

    /** The refusals of a stream that other nodes would repeat. Any other may be due to the release of one node. */
    private static final Set<String> OF_ALL_NODES =
            Set.of(ErrorCodes.UNAUTHORIZED, ErrorCodes.FORBIDDEN, ErrorCodes.GROUP_REQUIRED, ErrorCodes.HISTORY_GONE);

    public static RetryPolicy of(ClientRequest request) {
        return request.isOnce() ? SINGLE_WRITE : request.isWrite() ? REPEATABLE_WRITE : READ;
    }

    /** Returns the step after an attempt without a response. */
    public Step after(HttpFailure failure) {
        if (failure.sent()) {
            return unknownOutcome();
        }
        if (failure.isDistrust()) {
            return this == RUNNING_WATCH ? Step.WARN_AND_RETRY : Step.ASK_OTHERS;
        }
        return Step.RETRY_ELSEWHERE;
    }

    /**
     * Returns the step after a response that is no success of a node.
     *
     * @param hasEncrypted whether the client has addresses with TLS
     * @param namesIncarnation whether the request was only for one cluster incarnation
     */
    public Step after(NodeResponse response, boolean hasEncrypted, boolean namesIncarnation) {
        NodeResponse.Problem problem = response.problem().orElse(null);
        if (problem == null) {
            return afterForeign(response);
        }
        String code = problem.code();
        if (this == UPLOAD && problem.outcome().equals("unknown")) {
            return Step.FAIL_UNKNOWN;
        }
        if (code.equals(ErrorCodes.NOT_LEADER)) {
            return Step.FOLLOW_LEADER;
        }
        // While a cluster changes to TLS, the client may also know the https:// address of this node.
        boolean isElsewhere = code.equals("not-encrypted") && hasEncrypted;
        // Commands in the same batch were refused, because their session is of another cluster.
        boolean isOfOthers = code.equals(ErrorCodes.CLUSTER_REPLACED) && !namesIncarnation;
        // A transfer costs much: an upload is repeated only if the node invites that,
        // and a download not after a failed copy.
        boolean mayBeFinal = response.status() < 500 || this == UPLOAD || (this == DOWNLOAD && response.status() < 502);
        boolean isFinal = FINAL.contains(code) || problem.isSessionQuota() || (mayBeFinal && !problem.retryable());
        if (isFinal && !isElsewhere && !isOfOthers) {
            return afterRefusal(code);
        }
        if (!problem.isNotApplied()) {
            return unknownOutcome();
        }
        return NodeResponse.Problem.isBusy(code) ? Step.RETRY_LATER : Step.RETRY_ELSEWHERE;
    }

    /** Another server has responded, or a proxy that may have forwarded the request. */
    private Step afterForeign(NodeResponse response) {
        if (this == UPLOAD && response.status() == 307) {
            return Step.FOLLOW_LEADER;
        }
        boolean isWrite = this == REPEATABLE_WRITE || this == SINGLE_WRITE || this == UPLOAD;
        boolean isRefused = isWrite ? response.isRefusal() : response.status() < 500;
        return isRefused ? afterRefusal(response.code()) : unknownOutcome();
    }

    /** Returns the step after a refusal that the same node would repeat. */
    public Step afterRefusal(String code) {
        return switch (this) {
            case READ, REPEATABLE_WRITE, SINGLE_WRITE, UPLOAD -> Step.FAIL;
            case DOWNLOAD, NEW_WATCH -> OF_ALL_NODES.contains(code) ? Step.FAIL : Step.ASK_OTHERS;
            case RUNNING_WATCH -> Step.WARN_AND_RETRY;
        };
    }

    private Step unknownOutcome() {
        return this == SINGLE_WRITE || this == UPLOAD ? Step.FAIL_UNKNOWN : Step.RETRY_UNKNOWN;
    }

    /** Returns the backoff after so many earlier pauses. A watch pauses after each node, and may do so for days. */
    public Duration pause(int pauses) {
        int doublings = Math.min(pauses, 7);
        boolean isWatch = this == NEW_WATCH || this == RUNNING_WATCH;
        return Duration.ofMillis(isWatch ? 20L << doublings : Math.min(500, 50L << doublings));
    }
}
