package io.raftlite.sim;

import static io.raftlite.sim.SafetyChecker.require;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records the votes and acknowledgements of each member across all of its disks. A disk forgets them when it is wiped or rolled back,
 * so they may count again only after the cluster has made them void, and the member has its entries back.
 */
final class PromiseLedger {

    private record Ballot(NodeId voter, long term) {}

    private final Function<NodeId, @Nullable CheckedServer> servers;
    private final CommittedLog committedLog;

    /** The candidate of each vote that has counted. */
    private final Map<Ballot, NodeId> votes = new HashMap<>();

    private final Map<NodeId, Long> acknowledged = new HashMap<>();

    /** The committed index up to which each member had acknowledged the log when a leader gave up its disk. */
    private final Map<NodeId, Long> owed = new HashMap<>();

    private final Map<NodeId, Configuration> configurations = new HashMap<>();

    PromiseLedger(Function<NodeId, @Nullable CheckedServer> servers, CommittedLog committedLog) {
        this.servers = servers;
        this.committedLog = committedLog;
    }

    void sent(NodeId from, Message message) {
        if (message instanceof Message.AppendResponse response && response.success()) {
            acknowledged.merge(from, response.matchIndex(), Math::max);
        } else if (message instanceof Message.VoteResponse vote && vote.granted() && counts(vote)) {
            NodeId candidate = vote.envelope().to();
            NodeId earlier = votes.putIfAbsent(new Ballot(from, vote.term()), candidate);
            require(
                    earlier == null || earlier.equals(candidate),
                    () -> "two votes of one member count in a term: " + from + " has voted for " + earlier + " and "
                            + candidate + " in term " + vote.term());
        }
    }

    /** Drops the votes that an image may lack. Nothing keeps such a disk from voting again until a leader notices it. */
    void rolledBack(NodeId member, long termOfImage) {
        votes.keySet().removeIf(ballot -> ballot.voter.equals(member) && ballot.term >= termOfImage);
    }

    private boolean counts(Message.VoteResponse vote) {
        Configuration ofCandidate = configurations.getOrDefault(vote.envelope().to(), Configuration.EMPTY);
        NodeId voter = vote.envelope().from();
        return ofCandidate.isVoter(voter)
                && admits(
                        ofCandidate.member(voter).orElseThrow(), vote.envelope().incarnation());
    }

    private static boolean admits(Member member, long incarnation) {
        return member.incarnation() == 0 || member.incarnation() == incarnation;
    }

    void stepped(Status before, Status now) {
        configurations.put(now.self(), now.configuration());
        if (!now.isLeader() || !before.isLeader() || now.configurationIndex() == before.configurationIndex()) {
            return;
        }
        for (Member member : before.configuration().members()) {
            long recorded = now.configuration()
                    .member(member.id())
                    .map(Member::incarnation)
                    .orElse(0L);
            if (member.incarnation() != 0 && recorded != member.incarnation()) {
                givenUp(member.id());
            }
        }
        for (NodeId voter : now.configuration().voters()) {
            Member member = now.configuration().member(voter).orElseThrow();
            Optional<Long> asVoter = before.configuration()
                    .member(voter)
                    .filter(earlier -> earlier.kind() == Member.Kind.VOTER)
                    .map(Member::incarnation);
            if (!asVoter.equals(Optional.of(member.incarnation()))) {
                requireEntries(member);
            }
        }
    }

    /** A candidate without this change cannot win any more, once the others have committed it; leader completeness checks that. */
    private void givenUp(NodeId member) {
        votes.keySet().removeIf(ballot -> ballot.voter.equals(member));
        owed.put(member, Math.min(acknowledged.getOrDefault(member, 0L), committedLog.lastIndex()));
    }

    private void requireEntries(Member voter) {
        CheckedServer server = servers.apply(voter.id());
        long index = owed.getOrDefault(voter.id(), 0L);
        require(
                server == null
                        || !admits(voter, server.incarnation())
                        || server.storage().durableLog().lastIndex() >= index,
                () -> "a member gets a vote before it has its entries again: " + voter.id() + " had acknowledged index "
                        + index);
    }
}
