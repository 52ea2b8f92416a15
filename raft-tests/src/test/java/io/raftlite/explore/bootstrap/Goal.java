package io.raftlite.explore.bootstrap;

/** What the operator of a scope wants, and must get from each state once the faults have stopped. */
enum Goal {
    /** Anything may be lost, so only safety is checked. */
    NONE,
    /** All founders have one log. The operator only starts them. */
    FIRST_START,
    /** All founders have a log from the backup. The operator starts each of them once on an empty disk with {@code --restore}. */
    RESTORE,
    /** The latest recovery has a leader, and the empty founders have joined. The operator restarts the survivors, and follows advice. */
    RECOVERY;

    /** Returns whether the loss of a disk would undo what the operator has done. */
    boolean needsDiskOf(Node node) {
        return switch (this) {
            case NONE -> false;
            case FIRST_START -> true;
            case RESTORE -> node.flags == Flags.RESTORE;
            case RECOVERY -> node.plan != 0 || node.cluster >= Node.RECOVERY;
        };
    }
}
