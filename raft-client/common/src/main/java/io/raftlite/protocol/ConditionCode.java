package io.raftlite.protocol;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The kinds of a member's {@linkplain StatusResponse.Condition conditions}, the worst first. {@code troubleshooting.md} explains each. */
public enum ConditionCode {
    DATA_DAMAGED,
    OPEN_FAILED,
    HALTED,
    STOPPING,
    PROTOCOL_STALLED,
    NO_THREADS,
    OUTDATED,
    REFUSED,
    LEFT_BEHIND,
    NO_LEADER,
    FOUNDER_MISSING,
    BOOTSTRAP_BLOCKED,
    RECOVERED_ELSEWHERE,
    RECOVERY_HELD,
    CATCHING_UP,
    DISK_FULL,
    DISK_STALLED,
    COMMIT_STALLED,
    APPLY_STALLED,
    STEPPED_ASIDE,
    DRILL,
    RECOVERED_BESIDE,
    LOG_DAMAGED,
    SNAPSHOT_DAMAGED,
    SNAPSHOT_FAILING,
    REPLAY_DIFFERS,
    DATA_DIFFERS,
    DATA_CHECK_FAILING,
    BACKUP_FAILING,
    TASK_FAILING,
    SESSION_QUOTA,
    WAITERS_REFUSED,
    /** This and the following are notes. They are no problems, so only a request with {@code notes=true} gets them. */
    STATE_UNFAITHFUL,
    DATA_UNCHECKED,
    /** Only a request with {@code load=true} gets it. */
    OVERLOADED;

    /** Returns the kind with this code; empty for one of a later release. */
    public static Optional<ConditionCode> of(String code) {
        return Arrays.stream(values()).filter(kind -> kind.code().equals(code)).findAny();
    }

    /** Returns the code in the status and in metrics, such as {@code apply-stalled}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the member runs, but does not do its work in time. */
    public boolean isStall() {
        return this == COMMIT_STALLED || this == APPLY_STALLED || (isOfWholeNode() && this != DISK_FULL);
    }

    /** Returns whether the cause is one that the groups of a node share, so that its idle groups have not noticed it yet. */
    public boolean isOfWholeNode() {
        return this == PROTOCOL_STALLED || this == NO_THREADS || this == DISK_FULL || this == DISK_STALLED;
    }
}
