package io.raftlite.health;

import io.raftlite.protocol.StatusResponse.Condition;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The states of a member, the worst first. Several may apply, and views show the first. */
public enum MemberHealth {
    /** Its data is an old copy. */
    OUTDATED,
    DAMAGED,
    /** Its node has failed to open it, for another cause than damage. */
    FAILED,
    HALTED,
    /** The others refuse it, because its data is lost or old. */
    REFUSED,
    /** Its messages are refused for a cause that no repair ends. */
    DISCONNECTED,
    DOWN,
    /** Its node runs, but has not opened the group. */
    STARTING,
    STOPPING,
    DISK_FULL,
    STALLED,
    /** It does not follow the leader, or there is none. */
    NO_LEADER,
    LAGGING,
    /** It does its work in the protocol, but something else fails. */
    WARNING,
    OK;

    /** Returns the state with this code; empty for any other text. */
    public static Optional<MemberHealth> ofCode(String code) {
        return Arrays.stream(values())
                .filter(state -> state.code().equals(code))
                .findAny();
    }

    /** Returns the state that follows from a condition alone, also from one of a later release. */
    public static MemberHealth of(Condition condition) {
        if (condition.kind().isEmpty()) {
            return condition.unready() ? STALLED : WARNING;
        }
        return switch (condition.kind().get()) {
            case OUTDATED -> OUTDATED;
            case DATA_DAMAGED, LOG_DAMAGED -> DAMAGED;
            case OPEN_FAILED -> FAILED;
            case HALTED -> HALTED;
            case REFUSED -> REFUSED;
            case STOPPING -> STOPPING;
            case DISK_FULL -> DISK_FULL;
            case PROTOCOL_STALLED, NO_THREADS, DISK_STALLED, COMMIT_STALLED, APPLY_STALLED -> STALLED;
            case LEFT_BEHIND, NO_LEADER, FOUNDER_MISSING, BOOTSTRAP_BLOCKED, RECOVERED_ELSEWHERE, RECOVERY_HELD ->
                NO_LEADER;
            case CATCHING_UP -> LAGGING;
            case RECOVERED_BESIDE,
                    SNAPSHOT_DAMAGED,
                    SNAPSHOT_FAILING,
                    REPLAY_DIFFERS,
                    DATA_DIFFERS,
                    DATA_CHECK_FAILING,
                    BACKUP_FAILING,
                    TASK_FAILING,
                    SESSION_QUOTA,
                    WAITERS_REFUSED -> WARNING;
            case STEPPED_ASIDE, DRILL, STATE_UNFAITHFUL, DATA_UNCHECKED, OVERLOADED -> OK;
        };
    }

    /** Returns the code for programs, such as {@code disk-full}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the group can rely on such a member when another one fails. */
    public boolean isReliable() {
        return this == LAGGING || this == WARNING || this == OK;
    }
}
