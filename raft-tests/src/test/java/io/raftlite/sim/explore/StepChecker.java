package io.raftlite.sim.explore;

import io.raftlite.Configuration;
import io.raftlite.Entry;
import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Ready;
import io.raftlite.Status;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Checks every step against the guarantees of Raft, paper Figure 3: election safety, log matching, leader completeness,
 * state machine safety. It also checks that nothing is promised before it is durable, and that each request has one
 * outcome.
 */
final class StepChecker {
    private StepChecker() {}

    static void require(boolean holds, String guarantee, Object detail) {
        if (!holds) {
            throw new ExplorationException(guarantee + System.lineSeparator() + detail);
        }
    }

    private static void require(boolean holds, Supplier<String> guarantee) {
        if (!holds) {
            throw new ExplorationException(guarantee.get());
        }
    }

    /** Checks that no message promises anything that is not durable. */
    static void sent(NodeId from, DiskState disk, Message message) {
        if (message instanceof Message.PreVoteRequest || message instanceof Message.PreVoteResponse) {
            return;
        }
        HardState durable = disk.hardState();
        require(message.term() <= durable.term(), "a term was spoken of before it was durable", message);
        boolean later = durable.term() > message.term();
        if (message instanceof Message.VoteRequest) {
            boolean voted = durable.votedFor().equals(from);
            require(later || voted, "a candidate asked for votes before its own was durable", message);
        } else if (message instanceof Message.VoteResponse vote && vote.granted()) {
            boolean voted = durable.votedFor().equals(vote.envelope().to());
            require(later || voted, "a vote was given before it was durable", message);
        } else if (message instanceof Message.AppendResponse response && response.success()) {
            require(
                    response.matchIndex() <= disk.durable().size(),
                    "entries were acknowledged before they were durable",
                    message);
        }
    }

    /** Checks log matching: two logs with the same entry at an index have the same entries before it. */
    static void wrote(List<ServerState> others, ServerState writer, DiskState disk) {
        for (ServerState other : others) {
            if (!other.id().equals(writer.id())) {
                requireMatch(disk.written(), other.disk().written());
                requireMatch(disk.written(), other.disk().durable());
            }
        }
    }

    private static void requireMatch(List<Entry> one, List<Entry> two) {
        boolean agree = false;
        for (int i = Math.min(one.size(), two.size()) - 1; i >= 0; i--) {
            Entry entry = one.get(i);
            agree |= entry.term() == two.get(i).term();
            require(!agree || entry.equals(two.get(i)), "log matching: two logs agree on an entry, not on", entry);
        }
    }

    /** Checks the status of a server after a step in which it did not restart. */
    static void observe(GlobalState state, ServerState before, DiskState disk, Status now, HistoryVariables history) {
        Status was = before.status();
        require(now.term() >= was.term(), "the term never falls", now);
        require(now.commitIndex() >= was.commitIndex(), "what is committed is not taken back", now);
        require(
                now.term() > was.term()
                        || was.votedFor().isNone()
                        || now.votedFor().equals(was.votedFor()),
                "a vote stands for its term",
                now);
        if (now.isLeader() && !(was.isLeader() && was.term() == now.term())) {
            leads(state.nodes().indexOf(before), now, disk, history);
            elected(state, before, disk, now);
        }
        commits(state, before, disk, now, history);
        configured(disk, now);
        durable(disk, now);
        if (now.isLeader() && now.commitIndex() > was.commitIndex()) {
            EntryId last = disk.written().get((int) now.commitIndex() - 1).id();
            require(last.term() == now.term(), "a leader counts copies of the entries of its own term only", last);
        }
    }

    /** Checks that entries that a server considers durable are on its disk, and no unfinished write removes them. */
    private static void durable(DiskState disk, Status now) {
        for (int i = 0; i < now.durableIndex(); i++) {
            EntryId id = disk.written().get(i).id();
            require(DiskState.holds(disk.durable(), id), "what counts as durable is on the disk", id);
        }
    }

    /** Checks that a server uses the latest configuration of its log, committed or not. */
    private static void configured(DiskState disk, Status now) {
        long latest = 0;
        for (Entry entry : disk.written()) {
            latest = entry.type() == Entry.Type.CONFIGURATION ? entry.index() : latest;
        }
        require(now.configurationIndex() == latest, "a server acts by the latest configuration of its log", now);
    }

    /**
     * Checks that a server that hears a leader does not vote for others, except in a transfer of leadership; and that a
     * pre-vote changes nothing.
     */
    static void received(Message message, Status was, Status now) {
        boolean same = now.term() == was.term()
                && now.votedFor().equals(was.votedFor())
                && now.leader().equals(was.leader())
                && now.role() == was.role();
        boolean isPreVote = message instanceof Message.PreVoteRequest;
        require(same || !isPreVote, "a pre-vote changes nothing at its receiver", message);
        boolean deposes = message instanceof Message.VoteRequest request
                && !request.transfer()
                && !was.leader().equals(request.envelope().from());
        require(
                same || !deposes || !EnabledActions.hearsLeader(was),
                "who hears a leader helps nobody to depose it",
                message);
    }

    /** Checks that a leader that is not a voter of a committed configuration steps down at its next tick. */
    static void ticked(Status was, Status now) {
        boolean isOut = was.isLeader()
                && was.configurationIndex() <= was.commitIndex()
                && !was.configuration().isJoint()
                && !was.configuration().isVoter(was.self());
        require(!isOut || !now.isLeader(), "a leader that was voted out steps down", now);
    }

    /**
     * Checks that a server does not vote for a log whose last entry has an earlier term, or the same term and a lower
     * index. Raft paper §5.4.1.
     *
     * <p>A repeated request may arrive after the winner's entries. Refusing it casts no vote, although the earlier one is still recorded.
     */
    static void voted(Message.VoteRequest request, DiskState disk, Status was, Status now, List<Message> sent) {
        boolean grants = sent.stream().anyMatch(one -> one instanceof Message.VoteResponse vote && vote.granted());
        if (grants || (hasVoted(now, request) && !hasVoted(was, request))) {
            List<Entry> log = disk.written();
            long term = log.isEmpty() ? 0 : log.get(log.size() - 1).term();
            EntryId last = request.lastLog();
            boolean upToDate = last.term() > term || (last.term() == term && last.index() >= log.size());
            require(upToDate, "a vote goes to a log that is as up to date as one's own", request);
        }
    }

    static boolean hasVoted(Status server, Message.VoteRequest request) {
        return server.votedFor().equals(request.envelope().from()) && server.term() == request.term();
    }

    /** Checks that entries that a leader counts as stored by a peer are durable there. */
    static void matchIndexes(DiskState disk, Status leader, GlobalState state) {
        for (Status.Peer peer : leader.peers()) {
            for (ServerState node : state.nodes()) {
                if (node.id().equals(peer.id()) && peer.matchIndex() > 0) {
                    EntryId match =
                            disk.written().get((int) peer.matchIndex() - 1).id();
                    require(
                            DiskState.holds(node.disk().durable(), match)
                                    || hadBeforeRollback(state, node, lost -> DiskState.holds(lost.durable(), match)),
                            "what a leader counts at a peer, the peer holds durably",
                            peer);
                }
            }
        }
    }

    private static boolean hadBeforeRollback(GlobalState state, ServerState node, Predicate<DiskState> test) {
        return state.history().copies().lostDisk(node.id()).filter(test).isPresent();
    }

    /** Checks election safety and leader completeness for a new leader. */
    private static void leads(int position, Status now, DiskState disk, HistoryVariables history) {
        require(history.leads(now.term(), position), "election safety: a term is won once", now);
        long committed = history.committedBefore(now.term());
        for (long index = 1; index <= committed; index++) {
            EntryId id = history.entry(index).id();
            require(
                    DiskState.holds(disk.written(), id),
                    () -> "leader completeness: " + now.self() + " leads term " + now.term() + " without the committed "
                            + id);
        }
    }

    /**
     * Checks that a new leader has durable votes of a majority. A voter that is now in a later term may have voted
     * before.
     */
    private static void elected(GlobalState state, ServerState self, DiskState own, Status now) {
        Predicate<DiskState> voted = disk -> disk.hardState().term() > now.term()
                || (disk.hardState().term() == now.term()
                        && disk.hardState().votedFor().equals(now.self()));
        require(
                isAtMajority(state, self, own, now.configuration(), voted),
                "a leader has the votes of a majority",
                now);
    }

    /**
     * Checks state machine safety: a committed entry never changes, is the same everywhere, and is durable at a
     * majority.
     */
    private static void commits(
            GlobalState state, ServerState before, DiskState disk, Status now, HistoryVariables history) {
        for (long index = before.status().commitIndex() + 1; index <= now.commitIndex(); index++) {
            Entry entry = disk.written().get((int) index - 1);
            if (index <= history.lastIndex()) {
                Entry known = history.entry(index);
                require(
                        known.equals(entry),
                        () -> now.self() + " committed " + entry.id() + " where " + known.id() + " is committed");
            } else {
                boolean held = isHeld(state, before, disk, now.configuration(), entry.id())
                        || isHeld(state, before, disk, before.status().configuration(), entry.id());
                require(held, "an entry is committed, and not durable at a majority", entry.id());
                require(
                        entry.type() != Entry.Type.COMMAND || !history.isRefused(RequestNumbers.of(entry)),
                        "a command is committed that was told to be lost",
                        entry.id());
                history.commit(entry, now.term());
            }
        }
    }

    private static boolean isHeld(
            GlobalState state, ServerState self, DiskState own, Configuration configuration, EntryId id) {
        return isAtMajority(state, self, own, configuration, disk -> DiskState.holds(disk.durable(), id));
    }

    private static boolean isAtMajority(
            GlobalState state,
            ServerState self,
            DiskState own,
            Configuration configuration,
            Predicate<DiskState> test) {
        return isAtMajority(state, self, own, configuration.voters(), test)
                && (!configuration.isJoint() || isAtMajority(state, self, own, configuration.outgoing(), test));
    }

    private static boolean isAtMajority(
            GlobalState state, ServerState self, DiskState own, List<NodeId> half, Predicate<DiskState> test) {
        long held = state.nodes().stream()
                .filter(node -> half.contains(node.id()))
                .filter(node -> test.test(node.id().equals(self.id()) ? own : node.disk())
                        || hadBeforeRollback(state, node, test))
                .count();
        return held * 2 > half.size();
    }

    /** Checks that every server applies only committed and durable entries, in order, each once per run. */
    static void applied(Ready.Apply range, long appliedBefore, DiskState disk, HistoryVariables history) {
        require(range.first() == appliedBefore + 1, "each entry is applied once, in order", range);
        for (long index = range.first(); index <= range.last(); index++) {
            require(index <= history.lastIndex(), "only what is committed is applied", range);
            EntryId id = history.entry(index).id();
            require(DiskState.holds(disk.durable(), id), "only what is durable here is applied", id);
        }
        for (Entry entry : range.entries()) {
            require(entry.equals(history.entry(entry.index())), "what is applied is what was committed", entry);
        }
    }

    /** Checks that each request has one outcome, and that it is correct. */
    static void completed(Ready.Result result, HistoryVariables history) {
        if (result instanceof Ready.Committed committed) {
            for (int i = 0; i < committed.count(); i++) {
                committed(committed.firstRequest() + i, committed.first().index() + i, history);
            }
        } else if (result instanceof Ready.ReadConfirmed read) {
            complete(read.request(), history);
            require(
                    read.index() >= history.committedAt(read.request()),
                    "a read sees all that was committed before it was asked",
                    read);
        } else if (result instanceof Ready.Transferred transferred) {
            complete(transferred.request(), history);
        } else if (result instanceof Ready.Failed failed) {
            for (int i = 0; i < failed.count(); i++) {
                failed(failed.firstRequest() + i, failed.cause(), history);
            }
        }
    }

    private static void complete(long request, HistoryVariables history) {
        require(history.complete(request), "each request has one outcome", "request " + request);
    }

    private static void committed(long request, long index, HistoryVariables history) {
        complete(request, history);
        require(index <= history.lastIndex(), "only what is committed is acknowledged", "request " + request);
        Entry entry = history.entry(index);
        require(
                entry.type() != Entry.Type.COMMAND || RequestNumbers.of(entry) == request,
                "a command is acknowledged where another one is committed",
                entry.id());
    }

    private static void failed(long request, RaftException cause, HistoryVariables history) {
        complete(request, history);
        if (RequestNumbers.isProposal(request) && cause instanceof RaftException.NotLeader) {
            history.refuse(request);
            for (long index = 1; index <= history.lastIndex(); index++) {
                Entry entry = history.entry(index);
                require(
                        entry.type() != Entry.Type.COMMAND || RequestNumbers.of(entry) != request,
                        "a command is told to be lost that is committed",
                        entry.id());
            }
        }
    }
}
