package io.raftlite;

import io.raftlite.RaftException.Rejected.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;

/**
 * Executes membership changes at the leader: one change at a time, with a joint configuration for every change of
 * voters. Raft paper §6 "Cluster membership changes"; dissertation chapter 4.
 *
 * <p>A step is taken only when the leader's own no-op and the latest configuration are committed, whichever leader
 * appended it. The single-server change of the dissertation as first published lacked this condition, so that two
 * leaders could commit with majorities that do not overlap (Ongaro: <i>bug in single-server membership changes</i>,
 * raft-dev, 2015).
 *
 * <pre>
 *   {A B C}   →   {A B C} and {A B D}, both must agree   →   {A B D}
 *             change                                    leave, by the leader of that time
 * </pre>
 */
final class MembershipChanger {
    /** How long a voter must be unresponsive to count as dead; longer than a usual restart. */
    private static final long DEAD_NANOS = Duration.ofSeconds(10).toNanos();

    private final Server server;
    private final long noOpIndex;
    private final long sinceNanos;
    private final long bindAtNanos;
    private final Function<NodeId, PeerState> peers;

    /** @param peers returns the state of every other member in the configuration */
    MembershipChanger(Server server, long noOpIndex, long sinceNanos, Function<NodeId, PeerState> peers) {
        this.server = server;
        this.noOpIndex = noOpIndex;
        this.sinceNanos = sinceNanos;
        this.bindAtNanos = sinceNanos + server.electionTimeoutNanos();
        this.peers = peers;
    }

    /**
     * Gives an id to a log that has none; see {@link Founding}. That entry need not wait for a commit, because the voters stay the
     * same. It records the incarnations of the majority that has elected this leader, so servers with other disks can never
     * form a quorum of it, as when they replay the log.
     */
    void appendLogId(SortedMap<NodeId, Long> voters) {
        if (hasLogId()) {
            return;
        }
        Configuration next = server.configuration();
        for (Map.Entry<NodeId, Long> voter : voters.entrySet()) {
            Optional<Member> member = next.member(voter.getKey());
            if (member.isPresent()) {
                next = next.with(member.get().boundTo(voter.getValue()));
            }
        }
        // Servers without incarnations have nothing to make an id from.
        if (next.logId() == LogId.NONE) {
            return;
        }
        append(next);
        if (voters.size() == next.members().size()) {
            // No entry with further incarnations will follow. In every release, a new log has its members at index 2
            // and its first command or rise at 3; scripts and examples show these numbers.
            append(server.configuration());
        }
    }

    /** Appends the configuration of a {@link Recovery}, which ends it. It need not wait for a commit, because nothing changes. */
    void appendRecovered() {
        append(server.configuration());
    }

    /** Begins a change, or refuses it with the reason. */
    void change(long request, ConfigurationChange change) {
        if (mayBegin(request, change.expectedIndex())) {
            begin(request, change, server.configuration());
        }
    }

    /** Returns whether a change can begin now, and else fails its request. */
    private boolean mayBegin(long request, long expectedIndex) {
        Configuration before = server.configuration();
        long index = server.configurations().latest().index();
        if (server.commitIndex() < noOpIndex) {
            server.fail(
                    request,
                    1,
                    new RaftException.Overloaded("this leader was elected a moment ago; try again shortly"));
        } else if (before.isJoint() || index > server.commitIndex()) {
            reject(request, Reason.CONFLICT, "another change is in progress since index " + index + ": " + before);
        } else if (expectedIndex != 0 && expectedIndex != index) {
            reject(request, Reason.CONFLICT, "the configuration is that of index " + index + ", not " + expectedIndex);
        } else {
            return true;
        }
        return false;
    }

    private void begin(long request, ConfigurationChange change, Configuration before) {
        for (NodeId successor : change.successors(before)) {
            if (!change.force() && !canVote(successor)) {
                reject(
                        request,
                        Reason.UNSAFE,
                        successor + " cannot replace a voter yet: "
                                + peers.apply(successor).status(server.now()).progress());
                return;
            }
        }
        Configuration after;
        try {
            after = change.applyTo(before, this::promoted);
        } catch (IllegalArgumentException impossible) {
            reject(request, Reason.INVALID_CHANGE, String.valueOf(impossible.getMessage()));
            return;
        }
        long live = after.voters().stream().filter(this::isLive).count();
        if (!change.force() && live * 2 <= after.voters().size()) {
            reject(
                    request,
                    Reason.UNSAFE,
                    "only " + live + " of the voters " + after.voters()
                            + " are reachable: the cluster would lose its majority");
            return;
        }
        enter(request, after);
    }

    private void enter(long request, Configuration after) {
        append(server.configuration().enterJoint(after));
        server.track(request, server.log().lastId(), 1);
    }

    /** Takes a step of a repair, or refuses it with the reason. */
    void repair(long request, RepairStep step) {
        if (!mayBegin(request, step.expectedIndex())) {
            return;
        }
        Member member = server.configuration().member(step.member()).orElse(null);
        if (member == null) {
            reject(request, Reason.INVALID_CHANGE, step.member() + " is not a member");
        } else if (step.kind() == RepairStep.Kind.BAR) {
            bar(request, member, step.force());
        } else if (member.isBarred()) {
            enter(request, server.configuration().with(member.boundTo(0)));
        } else {
            reject(request, Reason.INVALID_CHANGE, member.id() + " is not barred, which is the first step of a repair");
        }
    }

    private void bar(long request, Member member, boolean force) {
        NodeId id = member.id();
        List<NodeId> voters = server.configuration().voters();
        long others = voters.stream()
                .filter(voter -> !voter.equals(id) && isLive(voter))
                .count();
        if (id.equals(server.self())) {
            reject(request, Reason.INVALID_CHANGE, id + " leads; transfer the leadership first");
        } else if (!force && !member.isForgetful() && isLive(id)) {
            reject(request, Reason.INVALID_CHANGE, id + " follows the leader, so it needs no repair");
        } else if (others * 2 <= voters.size()) {
            reject(
                    request,
                    Reason.UNSAFE,
                    "without " + id + ", only " + others + " of the voters " + voters + " are reachable");
        } else {
            Member.Kind kind = member.kind() == Member.Kind.LEARNER ? Member.Kind.LEARNER : Member.Kind.JOINING;
            enter(request, server.configuration().with(member.as(kind).boundTo(Member.NO_DISK)));
        }
    }

    /** A member that has forgotten entries may have responded a moment ago, but it is refused until its repair. */
    private boolean isLive(NodeId id) {
        return id.equals(server.self())
                || (server.configuration().contains(id)
                        && server.configuration().incarnationOf(id) != Member.NO_DISK
                        && !peers.apply(id).isForgetful()
                        && peers.apply(id).contactAgeNanos(server.now()) < server.electionTimeoutNanos());
    }

    private void reject(long request, Reason reason, String message) {
        server.fail(request, 1, new RaftException.Rejected(reason, message));
    }

    private void append(Configuration next) {
        // A recovered log keeps the derived id: a new member that replays it may meet an original one.
        boolean keepsId = hasLogId() || next.recoveries() > 0;
        Configuration configuration = keepsId ? next : next.withLogId(LogId.original(next.members(), server.term()));
        server.append(Entry.of(
                server.nextId(), server.role().logTimeMillis(), Entry.Type.CONFIGURATION, configuration.encode()));
    }

    /** Returns whether the leader's no-op and the latest configuration are committed. */
    private boolean isLatestCommitted() {
        return server.commitIndex() >= noOpIndex
                && server.configurations().latest().index() <= server.commitIndex();
    }

    private boolean hasLogId() {
        return server.configuration().logId() != LogId.NONE;
    }

    /** Takes the next step of a change, if the configuration and the progress of the peers require one. */
    void proceed(long now) {
        Configuration current = server.configuration();
        if (!isLatestCommitted()) {
            return;
        }
        if (current.isJoint()) {
            append(current.leaveJoint());
            return;
        }
        Configuration next = withForgetfulMembersBarred(current);
        if (next.equals(current)) {
            next = promoted(current);
        }
        if (next.equals(current)) {
            next = bound(current, now);
        }
        if (!next.equals(current)) {
            append(current.enterJoint(next));
        }
    }

    /**
     * Gives the incarnation {@link Member#NO_DISK} to members that lack entries which they had acknowledged, so that
     * every server refuses them like a wiped one. They may also have forgotten their votes, and a majority may depend
     * on what they have lost.
     */
    private Configuration withForgetfulMembersBarred(Configuration current) {
        Configuration next = current;
        for (Member member : current.members()) {
            if (!member.id().equals(server.self()) && peers.apply(member.id()).isForgetful()) {
                next = next.with(member.boundTo(Member.NO_DISK));
            }
        }
        return next;
    }

    /**
     * Makes voters of the joining members that have caught up and are reachable; an unreachable one could block the
     * cluster. This also records the incarnation of a member without one: the incarnation that has caught up.
     *
     * <p>While a voter is unresponsive, no vote is added: that would raise the quorum. So of {A B C D} with B dead, one
     * more failure would stop the cluster, but not of {A C D}. A joining member takes the vote of a dead voter instead,
     * which becomes a joining member itself, and votes again when it is back. This is a joint change like any other, so
     * it is safe even if that voter lives.
     */
    private Configuration promoted(Configuration current) {
        Configuration next = current;
        for (Member member : current.members()) {
            if (member.kind() != Member.Kind.JOINING || !canVote(member.id())) {
                continue;
            }
            Optional<Member> dead =
                    next.members().stream().filter(this::isDeadVoter).findFirst();
            if (dead.isPresent()) {
                server.logger()
                        .warn(
                                ServerLogger.Tag.MEMBER,
                                "gives the vote of {} to {}, because it does not respond: start it, or remove it",
                                dead.get().id(),
                                member.id());
                next = next.with(promoted(member)).with(dead.get().as(Member.Kind.JOINING));
            } else if (current.voters().stream().allMatch(this::isLive)) {
                next = next.with(promoted(member));
            }
        }
        return next;
    }

    /**
     * Returns whether a voter has been unresponsive for {@link #DEAD_NANOS}. Only time since the election counts,
     * because the voter may have responded to the previous leader until then.
     */
    private boolean isDeadVoter(Member member) {
        long now = server.now();
        return member.kind() == Member.Kind.VOTER
                && !isLive(member.id())
                && Math.min(peers.apply(member.id()).contactAgeNanos(now), now - sinceNanos) >= DEAD_NANOS;
    }

    private Member promoted(Member member) {
        return canVote(member.id()) ? withIncarnation(member).as(Member.Kind.VOTER) : member.as(Member.Kind.JOINING);
    }

    /**
     * Returns whether a member is reachable and caught up, so that it may become a voter. The leader itself always is;
     * this matters if it was removed, still leads, and is added again.
     */
    private boolean canVote(NodeId id) {
        return id.equals(server.self())
                || (isLive(id) && peers.apply(id).catchUp().keepsUp(server.now()));
    }

    /**
     * Records the incarnations with which members have responded. It waits until all have responded, or for an election
     * timeout, so that a new cluster needs one entry for this, and not one for each member. It does not wait once there
     * are commands, which such a member may acknowledge.
     *
     * <p>Until a voter's incarnation is recorded, its first start cannot be distinguished from a restart with a lost
     * disk. In this time a lost disk violates the assumptions of the protocol, as in Raft in general: the server may
     * vote twice in a term, and acknowledged entries may be lost. Only founding voters go through this time. It lasts
     * from the voter's first vote or acknowledgement until the entry with its incarnation is committed: an election
     * timeout and a round of messages after a leader has heard it, or less if all members respond. Within a term, the
     * leader does not count a second disk of the same member.
     *
     * <p>Afterwards, a server that has the entry neither votes for the empty disk nor counts a vote from it. Servers
     * without the entry may still do so. So a lost disk is tolerated for certain when a majority <em>that does not
     * count the member itself</em> has the entry: every majority that could elect a leader then has one of those
     * servers. It refuses the empty disk as a candidate, and does not count its vote; as a voter it refuses a candidate
     * that lacks the entry, because that log is behind its own.
     *
     * <pre>
     *   A 1 b x   lost now      b binds all; x is committed by A and C
     *   B 1                     B was away since before b
     *   C         wiped         C knows nothing, B knows no other disk of C: B and C can elect each other, without x
     *
     *   B 1 b                   had B received b, it would neither vote for C nor count the vote of C
     * </pre>
     */
    private Configuration bound(Configuration current, long now) {
        Configuration next = current;
        boolean all = true;
        for (Member member : current.members()) {
            Member bound = withIncarnation(member);
            all &= bound.incarnation() != 0;
            next = bound.equals(member) ? next : next.with(bound);
        }
        boolean isUrgent = server.log().lastIndex()
                > Math.max(noOpIndex, server.configurations().latest().index());
        return all || isUrgent || now >= bindAtNanos ? next : current;
    }

    private Member withIncarnation(Member member) {
        if (member.incarnation() != 0) {
            return member;
        }
        boolean isSelf = member.id().equals(server.self());
        return member.boundTo(
                isSelf
                        ? server.config().incarnation()
                        : peers.apply(member.id()).incarnation());
    }

    /** Returns whether no joining member waits to be promoted. */
    boolean hasNoJoiningMember() {
        return server.configuration().members().stream().noneMatch(member -> member.kind() == Member.Kind.JOINING);
    }

    /** Returns whether the leader itself was removed as a voter and should step down. */
    boolean isLeaderRemoved() {
        return isLatestCommitted()
                && !server.configuration().isJoint()
                && !server.configuration().isIncomingVoter(server.self());
    }
}
