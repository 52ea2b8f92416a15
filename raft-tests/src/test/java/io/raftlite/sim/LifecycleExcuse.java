package io.raftlite.sim;

/**
 * The cases in which a run of the lifecycle gives up a guarantee, because the manual does. A search prints how many runs have used
 * each, and {@code simulation.md} has their conditions.
 */
enum LifecycleExcuse {
    SOLE_FOUNDER_NOT_CALLED,
    FOUNDERS_OUT_OF_REACH,
    ALL_FOUNDERS_EMPTY,
    LATER_GROUP_OUT_OF_REACH,
    UNRECORDED_FOUNDER,
    REMOVED_NODE_OUT_OF_REACH,
    NAME_OF_REMOVED_FIXED_GROUP,
    MAJORITY_LOST,
    NO_INTACT_QUORUM,
    OLD_COPY_UNNOTICED,
    OLD_SOLE_VOTER,
    OLD_MAJORITY_WITHOUT_PROOF,
    TIME_OF_LOST_WRITE,
    INDEXES_OF_LOST_RESTORE,
    OFFLINE_PLANS_DIFFER,
    LOST_NODES_OUT_OF_REACH,
    SURVIVORS_OUT_OF_REACH,
    NEW_COPY_OF_LOST_NODES,
    GROUP_FILE_MISSING,
    TRASH_ON_FULL_DISK,
    NEW_GROUP_WITHOUT_ITS_FOUNDERS,
    HALT_OF_EARLIER_RELEASE,
    HALT_ON_FAILED_DISK,
    HALT_ON_SHORT_DISK,
    HALT_ON_DAMAGED_DISK,
    HALT_ON_REPLACED_DISK,
    HALT_OF_LOST_NODE;

    /** Returns whether an everyday run accepts this excuse. These only stop a process, or drop a copy that was given up already. */
    boolean isEveryday() {
        return switch (this) {
            case HALT_OF_EARLIER_RELEASE, HALT_ON_FAILED_DISK, HALT_ON_SHORT_DISK, TRASH_ON_FULL_DISK -> true;
            default -> false;
        };
    }
}
