package io.raftlite.sim;

import static io.raftlite.sim.SafetyChecker.require;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Excuses what the manual states as the limit of a rollback: a vote that the lost disk would have refused completes a majority. The
 * {@link OutdatedChecker} has made sure that none of those voters has seen proof.
 *
 * <p>A second history begins then, so the {@link SafetyChecker} retires. The <i>good side</i> are the servers whose disks know a later
 * configuration than that candidate's as committed. They must neither halt nor take its entries. But logs are compared by
 * their terms, so a server cannot tell the histories apart within a term that both have used.
 */
final class RollbackLimits implements Observer {
    private record Ballot(NodeId candidate, long term) {}

    private record Candidacy(Configuration members, long configurationIndex, EntryId lastLog, Set<NodeId> votes) {}

    private final Simulation world;
    private final SimServer copy;
    private final EntryId lostLast;
    private final long lostTerm;
    private final Map<Ballot, Candidacy> candidacies = new HashMap<>();
    private final Set<NodeId> goodSide = new HashSet<>();

    /** The incarnations of the disks whose last entry is of the second history. */
    private final Set<Long> diverged = new HashSet<>();

    private final Map<NodeId, Ballot> followed = new HashMap<>();

    /** Whether the second history began with an only voter whose image has the id of the log, and which has added no voter since. */
    private boolean isOfOnlyVoter;

    /** The elections that were won in the second history, or are about to be. */
    private final Set<Ballot> divergedLeaders = new HashSet<>();

    /** Call it before the rollback of {@code copy}. */
    RollbackLimits(Simulation world, SimServer copy) {
        this.world = world;
        this.copy = copy;
        this.lostLast = copy.storage().last();
        this.lostTerm = copy.storage().issuedState().term();
    }

    /** Returns whether a server is certain to have the first history only. */
    boolean isGood(SimServer server) {
        return divergedLeaders.isEmpty() || goodSide.contains(server.id());
    }

    boolean leadsSecondHistory(SimServer leader) {
        return divergedLeaders.contains(new Ballot(leader.id(), leader.status().term()));
    }

    /** Returns whether the good side can elect a leader by itself. */
    boolean hasGoodMajority() {
        return divergedLeaders.isEmpty() || isQuorum(world.configuration(), goodSide);
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        Ballot ballot = new Ballot(server.id(), now.term());
        if (now.role() == Status.RoleName.CANDIDATE && !candidacies.containsKey(ballot)) {
            EntryId last = server.storage().last();
            candidacies.put(
                    ballot, new Candidacy(now.configuration(), now.configurationIndex(), last, new HashSet<>()));
            count(ballot, server.id());
        }
        server.mayHalt(false);
    }

    @Override
    public void onStep(SimServer server, StepKind kind, Supplier<Status> status) {
        if (!divergedLeaders.isEmpty()) {
            Status now = status.get();
            followed.put(server.id(), new Ballot(now.leader(), now.term()));
            boolean leadsAsCopy = server.id().equals(copy.id())
                    && now.isLeader()
                    && divergedLeaders.contains(new Ballot(copy.id(), now.term()));
            if (leadsAsCopy && !isQuorum(now.configuration(), Set.of(copy.id()))) {
                isOfOnlyVoter = false;
            }
        }
    }

    @Override
    public void onWrite(NodeId id, SimStorage storage, Ready.Persist persist) {
        Ballot leader = followed.get(id);
        if (leader == null || (persist.entries().isEmpty() && persist.install().isEmpty())) {
            return;
        }
        long disk = world.server(id).incarnation();
        if (divergedLeaders.contains(leader)) {
            require(
                    !goodSide.contains(id),
                    () -> "the good side takes the entries of an old copy: " + id + " follows " + leader);
            if (divergedLeaders.stream()
                    .anyMatch(ballot -> ballot.term == storage.last().term())) {
                diverged.add(disk);
            }
        } else if (!leader.candidate.isNone()
                && diverged.remove(disk)
                && persist.truncateFrom() == 0
                && persist.install().isEmpty()) {
            spliced(id, persist.entries().get(0).index() - 1);
        }
    }

    /**
     * Judges a server that has appended entries of the first history to one of the second. The {@link OutdatedChecker} has compared
     * their terms. An only voter needs no such difference to notice the other history.
     */
    private void spliced(NodeId id, long previousIndex) {
        require(
                !isOfOnlyVoter || !id.equals(copy.id()),
                () -> "an old sole voter continues its own history with the leader's: " + id + " after index "
                        + previousIndex);
        world.coverage().count(Situation.TERM_IN_BOTH_HISTORIES);
    }

    @Override
    public void onReceive(SimServer server, Message message) {
        boolean hasEntries = message instanceof Message.AppendRequest || message instanceof Message.InstallSnapshot;
        boolean isDiverged =
                divergedLeaders.contains(new Ballot(message.envelope().from(), message.term()));
        server.mayHalt(hasEntries && !isGood(server) && isDiverged != diverged.contains(server.incarnation()));
    }

    @Override
    public void onSend(SimServer server, Message message) {
        if (message instanceof Message.VoteResponse vote && vote.granted()) {
            count(new Ballot(vote.envelope().to(), vote.term()), server.id());
        }
    }

    private void count(Ballot ballot, NodeId voter) {
        Candidacy candidacy = candidacies.get(ballot);
        if (candidacy == null) {
            return;
        }
        candidacy.votes.add(voter);
        boolean wouldRefuse = ballot.term <= lostTerm || !candidacy.lastLog.isAtLeastAsUpToDateAs(lostLast);
        if (!divergedLeaders.isEmpty()) {
            if (diverged.contains(world.server(ballot.candidate).incarnation())
                    || candidacy.configurationIndex < world.configurationIndex()) {
                divergedLeaders.add(ballot);
            }
        } else if (wouldRefuse && candidacy.votes.contains(copy.id()) && isQuorum(candidacy.members, candidacy.votes)) {
            excuse(ballot, candidacy);
        }
    }

    private void excuse(Ballot ballot, Candidacy candidacy) {
        world.coverage().count(candidacy.votes.size() == 1 ? Situation.OLD_SOLE_VOTER : Situation.OLD_MAJORITY);
        world.checker().retire();
        isOfOnlyVoter = candidacy.votes.size() == 1 && candidacy.configurationIndex > 0;
        divergedLeaders.add(ballot);
        for (SimServer server : world.servers()) {
            long known =
                    world.committedLog().configurationIndexAt(server.storage().durableCommitIndex());
            if (known <= candidacy.configurationIndex) {
                continue;
            }
            if (candidacy.members.contains(server.id())
                    && server.storage().last().term() == ballot.term) {
                world.coverage().count(Situation.TERM_IN_BOTH_HISTORIES);
            } else {
                goodSide.add(server.id());
            }
        }
    }

    private static boolean isQuorum(Configuration members, Set<NodeId> some) {
        return isMajority(members.voters(), some) && (!members.isJoint() || isMajority(members.outgoing(), some));
    }

    private static boolean isMajority(List<NodeId> half, Set<NodeId> some) {
        return half.stream().filter(some::contains).count() * 2 > half.size();
    }
}
