package io.raftlite.sim;

/**
 * The rare protocol situations whose coverage is counted: random runs must reach each of them to test it.
 *
 * @hidden
 */
public enum Situation {
    /** A majority holds an entry of an earlier term than the leader's, which must not commit it yet. Raft paper, Figure 8. */
    FIGURE_8("an older term's entry at a majority, not committed"),
    /** A follower replaces entries with those of the leader. */
    TRUNCATION("a log truncated"),
    /** A follower truncates its log while an earlier write, perhaps of the same entries, is not durable yet. */
    TRUNCATION_IN_FLIGHT("a log truncated with a write in flight"),
    /** A configuration is reverted because its entry is dropped. */
    CONFIGURATION_TRUNCATED("a configuration truncated"),
    /** A snapshot replaces a log whose last writes are not durable yet. */
    INSTALL_IN_FLIGHT("a snapshot installed with a write in flight"),
    /** A snapshot is offered to a server that already has its entries. */
    SNAPSHOT_NOT_NEEDED("a snapshot offered in vain"),
    /** A server starts an election while it pulls or saves a snapshot. */
    SNAPSHOT_DURING_ELECTION("a candidate that pulls or saves a snapshot"),
    /** Two servers are candidates in the same term. */
    RIVAL_CANDIDATES("two candidates for one term"),
    /** An old leader does not know yet that there is a leader of a later term. */
    TWO_LEADERS("two leaders, of different terms"),
    /** A leader is elected in a joint configuration. */
    JOINT_LEADER_CHANGE("a leader elected in a joint configuration"),
    /** A leader is not a voter of the current configuration. */
    LEADER_OUTSIDE("a leader outside of its own configuration"),
    /** A leader steps down in its own term: it hears no majority, its disk hangs, or it was removed. */
    STEP_DOWN_IN_TERM("a leader that gives up by itself"),
    /** A leader steps down while reads are waiting. */
    READ_AT_STEP_DOWN("a read pending at step-down"),
    /** A leader steps down with entries that are not committed. */
    TAIL_AT_STEP_DOWN("entries uncommitted at step-down"),
    /** A read needs a round of messages, although an earlier one in this term relied on a lease. */
    LEASE_EXPIRED("a lease expired before a read"),
    /** A leader continues because the target of a transfer did not take over. */
    TRANSFER_GIVEN_UP("a transfer given up"),
    /** Commands that arrived in several loop iterations, during one replication round, are proposed together. */
    PROPOSED_TOGETHER("commands that gathered during a round"),
    /** A leader commits an entry that is durable at a majority, but not yet on its own disk. */
    COMMITTED_BEFORE_OWN_DISK("a commit before the leader's own disk"),
    /** A server refuses a pre-vote only because it hears a leader. */
    PRE_VOTE_REFUSED("a pre-vote refused for a leader that is heard"),
    /** The leader of an earlier term still sends appends. */
    PAST_LEADER_HEARD("an append of a leader of the past"),
    /**
     * A response arrives from a server that was removed and added again in the same term since it sent the response.
     */
    STALE_ANSWER("an answer from before a removal and return"),
    /** A server learns that it was removed. */
    REMOVED_TOLD("a removed server that is told so"),
    /** A member gets another address. */
    MEMBER_MOVED("a member moved"),
    /** A command of a session is retried, and gets the stored result of its first attempt. */
    RETRY_ANSWERED("a retry answered by the first answer"),
    /** A client has several commands in flight in one session, and the results arrive in another order. */
    SESSION_OVERTAKEN("a command of a session answered before an earlier one"),
    /** A stale read does not reflect something that was known when it began. */
    READ_BEHIND("a read behind what was known"),
    /** A process ends before a write is durable. */
    WRITE_AT_CRASH("a write outstanding at a crash"),
    /** A process ends before its term or vote is durable. */
    VOTE_AT_CRASH("a term or vote outstanding at a crash"),
    /** A write waits because the disk is full. */
    DISK_FULL("a write that waits for room"),
    /** A server refuses to start, because a durable bit on its disk has flipped. */
    DAMAGE_REFUSED("a damaged disk refused"),
    /** A server lacks entries that it had confirmed, because its disk was replaced by an old copy, and is refused. */
    FORGETFUL_REFUSED("a server refused for what it has forgotten"),
    /** A follower is notified that its connection to the leader ended, but the leader is running. */
    LIVE_LEADER_LOST("a connection to a live leader reset"),
    /** A server that cannot apply the log becomes a member, and must not vote. */
    UNFIT_MEMBER("a new member that cannot apply the log"),

    /** Every member of a cluster has quiesced: it has stopped its timer, because nothing happens. */
    SILENCE("a cluster that falls silent"),
    /** A leader crashes while its followers are quiescent. */
    SLEEPING_LEADER_LOST("a leader lost while all slept"),
    /** A quiescent server gets a pre-vote request, and has to find out whether its leader is gone. */
    PRE_VOTE_IN_SLEEP("a pre-vote asked of a server that sleeps"),

    /** A majority loses its disks and bootstraps the cluster again, while other members run with the old log. */
    MAJORITY_LOST("a cluster founded again beside its old log"),

    /** A database is ahead of the snapshot at a start, so commands get their stored results. */
    RESULTS_REPLAYED("a restart with a database ahead of its snapshot"),
    /** A process ends after a command, before the commit of its batch. */
    CRASH_IN_BATCH("a crash in a batch of a database"),
    /** A process ends while it builds or installs another database. */
    CRASH_IN_REPLACEMENT("a crash while a database is replaced"),
    /** A server continues with a copy of the leader's database. */
    FILES_RECEIVED("a database received as files"),
    /** A server builds its database from the leader's stream. */
    STREAM_RECEIVED("a database received as a stream"),
    /** A server builds its database from the snapshot of a state machine in memory. */
    DATABASE_FROM_SNAPSHOT("a database built from a machine in memory"),

    /** A server without a committed log id is called by a leader or candidate of the other one of two logs. */
    SERVER_BETWEEN_LOGS("a server that is drawn into the other of two logs"),

    /** A leader whose state machine hangs, or whose entries are lost, has let another voter lead. */
    STALLED_LEADER_REPLACED("a stalled leader that steps aside"),

    /** All members are slow, or lose their entries, for many stall timeouts. */
    ALL_STALLED("a cluster whose members all stall"),

    /** A barred member is admitted again. */
    MEMBER_REPAIRED("a member repaired"),

    /** A server starts on an image of its disk from before a change of the members. */
    OLD_CONFIGURATION_RESTORED("an image of an earlier configuration"),
    /** A disk with proof that it is outdated is asked to vote for a log of its old configuration. */
    OUTDATED_ASKED("an outdated copy asked for its vote"),
    /**
     * A limit: an old copy that is its own only voter elects itself, before a leader has called it. An image from before the
     * log's first entry may never be noticed.
     */
    OLD_SOLE_VOTER("excused: an old sole voter before a leader calls"),
    /** A limit: an old copy forms a majority with removed or lagging members, and none of them has seen proof. */
    OLD_MAJORITY("excused: an old majority without proof"),
    /** A limit: a server of a second history halts, because a leader contradicts its committed entries. */
    HALT_BETWEEN_HISTORIES("excused: a halt between two histories"),
    /**
     * A limit: both histories have used one term, so that a server cannot tell their entries apart. This excuses no sole voter
     * whose image has the log's id, unless it has added a voter since.
     */
    TERM_IN_BOTH_HISTORIES("excused: one term in both histories"),
    /** An old copy leads as the only voter, and a leader with a later configuration calls it. */
    OLD_SOLE_VOTER_CALLED("an old sole voter called by the leader"),

    /** The version of the group rises by one. */
    VERSION_RAISED("a rise of the version"),
    /** A server returns to the earlier release of its program before a rise. */
    RELEASE_ROLLED_BACK("a release rolled back"),
    /** The earlier release halts at a rise, and the later one continues with its data. */
    HALT_AT_RISE("an old release halts at a rise"),
    /** A server starts on an image of its disk from before a rise. */
    IMAGE_BEFORE_RISE("an image from before a rise"),
    /** A limit: a snapshot does not say that its log has had no command, so a leader that has restored one takes the group for an old one. */
    SNAPSHOT_BEFORE_FIRST_RISE("excused: a new group restarts from a snapshot before its rise");

    private final String description;

    Situation(String description) {
        this.description = description;
    }

    /** Returns the situation in a few words. */
    @Override
    public String toString() {
        return description;
    }
}
