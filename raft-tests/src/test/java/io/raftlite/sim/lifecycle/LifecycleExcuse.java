package io.raftlite.sim.lifecycle;

/**
 * The cases in which a run of the lifecycle gives up a guarantee, because the manual does. A search prints how many runs have used
 * each. Every guarantee that an excuse does not name must still hold.
 *
 * <p>{@link FoundingChecker} defines a <em>witness</em>, and {@link OldCopyChecker} when a copy must have seen <em>proof</em>.
 */
enum LifecycleExcuse {
    /**
     * The only founder is wiped, and begins before a witness calls it, with either value of {@code --bootstrap}.
     *
     * <p>Excused: a second log. Still checked: the logs are never spliced, the first one loses nothing, and the founder stops.
     */
    SOLE_FOUNDER_NOT_CALLED,

    /**
     * With {@code --bootstrap majority}, the wiped founders of a cluster have reached no witness.
     *
     * <p>Excused: a second log. Still checked: the logs are never spliced, and the first one loses nothing.
     */
    FOUNDERS_OUT_OF_REACH,

    /**
     * With {@code --bootstrap all}, every founder of a cluster has responded that it is empty, and no node that has joined has
     * called them.
     *
     * <p>Excused: a second log. Still checked: the logs are never spliced, and the first one loses nothing.
     */
    ALL_FOUNDERS_EMPTY,

    /**
     * The wiped founders of a fixed group have reached no witness, or no survivor knows that a run-time group was founded. These
     * groups begin after the catalog, so they need only a majority with either value of {@code --bootstrap}.
     *
     * <p>Excused: a second log. Still checked: the logs are never spliced, and the first one loses nothing.
     */
    LATER_GROUP_OUT_OF_REACH,

    /**
     * A founder is wiped before a majority of the others has recorded its incarnation.
     *
     * <p>Excused: all guarantees within that log. Still checked: two logs are never spliced.
     */
    UNRECORDED_FOUNDER,

    /**
     * A voter of a deleted group was removed from the catalog.
     *
     * <p>Excused: a copy serves that has not learned of the delete. Still checked: it stops within 15 s of reaching a member.
     */
    REMOVED_NODE_OUT_OF_REACH,

    /**
     * The nodes of a fixed group were removed from the catalog.
     *
     * <p>Excused: a run-time group gets its name.
     */
    NAME_OF_REMOVED_FIXED_GROUP,

    /**
     * A late registration has replaced the one with the name of a fixed group, until its node corrects that. Earlier
     * releases apply each registration, so the catalog cannot refuse one.
     *
     * <p>Excused: a create that a node executes meanwhile gives the name to a run-time group. Still checked: both groups keep their writes.
     */
    NAME_FREED_BY_LATE_REGISTRATION,

    /**
     * A majority is wiped, and nobody recovers.
     *
     * <p>Excused: liveness. All of safety must still hold.
     */
    MAJORITY_LOST,

    /**
     * The voters of a group whose disks were not hit are no majority, mostly in a group of one or two.
     *
     * <p>Excused: the repair of that group; of all groups, if it is the catalog. All of safety must still hold.
     */
    NO_INTACT_QUORUM,

    /**
     * A leader without committed entries is elected while old copies without proof and lagging members are a majority of the
     * current voters, mostly in a group of one. Or any leader is elected while a flipped bit has cut a log, and no leader has
     * refused that copy.
     *
     * <p>Excused: all guarantees within that group.
     */
    OLD_COPY_UNNOTICED,

    /**
     * An old copy is the only voter of its configuration, and need not have seen proof.
     *
     * <p>Excused: it leads, and acknowledges writes that are lost. As a catalog, it founds again the groups that it was creating.
     * Still checked: it stops at the proof, and is repaired. The current members keep all guarantees.
     */
    OLD_SOLE_VOTER,

    /**
     * Old copies and removed members that need not have seen proof are a majority of an old configuration.
     *
     * <p>Excused: the same as for {@link #OLD_SOLE_VOTER}. Still checked: the copies stop at the proof, and are repaired. The
     * current members keep all guarantees.
     */
    OLD_MAJORITY_WITHOUT_PROOF,

    /**
     * The survivors of a recovery lag.
     *
     * <p>Excused: the log time continues from theirs, which may be below that of a lost write. No state may see its time go back.
     */
    TIME_OF_LOST_WRITE,

    /**
     * No survivor has received a restore.
     *
     * <p>Excused: the indexes of the writes after that restore are used again. The indexes of all other lost writes must not be
     * used again.
     */
    INDEXES_OF_LOST_RESTORE,

    /**
     * A group takes no write for ten election timeouts after {@code raft-node recover}.
     *
     * <p>Excused: that command alone does not bring it back. {@code POST /api/v1/recover} must then bring the group back.
     */
    OFFLINE_PLANS_DIFFER,

    /**
     * A survivor applies its plan while a lost node that is back could not be asked, or while the plan is being replaced.
     *
     * <p>Excused: everything: the run ends.
     */
    LOST_NODES_OUT_OF_REACH,

    /**
     * A lost member has not been connected to a recovered member whose disk it has recorded, neither since its start nor for 15 s; if it
     * may be quiescent, for 75 s.
     *
     * <p>Excused: it leads the old log, and acknowledges writes. Still checked: it stops after that contact, and for good.
     */
    SURVIVORS_OUT_OF_REACH,

    /**
     * A drill without the mark runs at its recorded address. At no start before its first leader could it ask a quorum of the old voters.
     *
     * <p>Excused: it serves, and stops production. Still checked: all of a real recovery, and {@code reinstate} brings production back.
     */
    PRODUCTION_OUT_OF_REACH,

    /**
     * Lost nodes have come back with their data after a recovery, have elected a leader out of the survivors' reach, and an empty
     * node has joined them.
     *
     * <p>Excused: that node acknowledges writes of the old cluster. No survivor may acknowledge such writes.
     */
    NEW_COPY_OF_LOST_NODES,

    /**
     * Damage has deleted the file {@code group} of a copy.
     *
     * <p>Excused: the directory stays after a delete or a move, and does not count for a majority. Still checked: the copy does not run.
     */
    GROUP_FILE_MISSING,

    /**
     * The disk was full.
     *
     * <p>Excused: a copy in the trash is removed early.
     */
    TRASH_ON_FULL_DISK,

    /**
     * In this run, a member that was recovered or founded from a backup was elected with a state that has neither a rise nor a
     * write.
     *
     * <p>Excused: writes below the latest version.
     */
    NEW_GROUP_WITHOUT_ITS_FOUNDERS,

    /**
     * A rollout is planned, this process declares no versions, and the cause of the halt says so.
     *
     * <p>Excused: a halt, or a refused start.
     */
    HALT_OF_EARLIER_RELEASE,

    /**
     * A write or an fsync of this process has failed.
     *
     * <p>Excused: a halt, or a refused start.
     */
    HALT_ON_FAILED_DISK,

    /**
     * This process has lacked space or descriptors, and has a database, or a group that was sent a backup.
     *
     * <p>Excused: a halt. Any process may refuse to start.
     */
    HALT_ON_SHORT_DISK,

    /**
     * A file of this disk was damaged, and the cause of the halt says so.
     *
     * <p>Excused: a halt, or a refused start.
     */
    HALT_ON_DAMAGED_DISK,

    /**
     * A sole founder, or one with {@code --restore}, has had another disk, or is rolled back to before it knew the id
     * of its log; or a node has a database, and a group with two logs.
     *
     * <p>Excused: a halt, or a refused start.
     */
    HALT_ON_REPLACED_DISK,

    /**
     * A recovery has given the node up.
     *
     * <p>Excused: a halt, or a refused start.
     */
    HALT_OF_LOST_NODE;

    /** Returns whether an everyday run accepts this excuse. These only stop a process, or drop a copy that was given up already. */
    boolean isEveryday() {
        return switch (this) {
            case HALT_OF_EARLIER_RELEASE, HALT_ON_FAILED_DISK, HALT_ON_SHORT_DISK, TRASH_ON_FULL_DISK -> true;
            default -> false;
        };
    }
}
