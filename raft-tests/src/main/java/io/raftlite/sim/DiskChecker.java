package io.raftlite.sim;

import static io.raftlite.sim.SafetyChecker.require;

import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks each vote and acknowledgement against what the disk of its server has, and had before. A broken promise rarely leads to two
 * leaders or a lost write, so a search that waits for those misses most such faults.
 */
final class DiskChecker {
    /** An index in the log of the leader of a term. */
    private record Position(long term, long index) {}

    /** The last entry that a disk has acknowledged, and the term of the leader that it has told so. */
    private record Acknowledgement(long incarnation, long term, EntryId entry) {}

    /** The last entry of each append. */
    private final Map<Position, EntryId> offered = new HashMap<>();

    private final Map<NodeId, Acknowledgement> acknowledgements = new HashMap<>();

    /** Checks that a message promises nothing that is not durable. */
    void sent(CheckedServer from, Message message) {
        HardState durable = from.storage().durableState();
        require(message.term() <= durable.term(), () -> "a term was spoken of before it was durable: " + message);
        if (message instanceof Message.VoteRequest) {
            require(
                    durable.term() > message.term() || durable.votedFor().equals(from.id()),
                    () -> "a candidate asked for votes before its own was durable: " + message);
        } else if (message instanceof Message.VoteResponse vote && vote.granted()) {
            NodeId candidate = vote.envelope().to();
            require(
                    durable.term() > message.term() || durable.votedFor().equals(candidate),
                    () -> "a vote was given before it was durable: " + message);
        } else if (message instanceof Message.AppendResponse response && response.success()) {
            acknowledged(from, response.matchIndex(), message);
        } else if (message instanceof Message.InstallSnapshotResponse response) {
            acknowledged(from, response.matchIndex(), message);
        } else if (message instanceof Message.AppendRequest append
                && !append.entries().isEmpty()) {
            offered.put(
                    new Position(append.term(), append.lastIndex()),
                    append.entries().get(append.entries().size() - 1).id());
        }
    }

    private void acknowledged(CheckedServer from, long matchIndex, Message message) {
        ModelLog durable = from.storage().durableLog();
        require(
                matchIndex <= durable.lastIndex(),
                () -> "entries were acknowledged before they were durable: " + message);
        EntryId entry = offered.get(new Position(message.term(), matchIndex));
        // The leader of a later term may have replaced the entry while the response waited for its write.
        if (entry == null || from.storage().durableState().term() > message.term()) {
            return;
        }
        require(durable.holds(entry), () -> "another entry than the leader's was acknowledged: " + message);
        acknowledgements.put(from.id(), new Acknowledgement(from.incarnation(), message.term(), entry));
    }

    /** Checks that a server still knows the term and the vote on its disk, and has what it has acknowledged in this term. */
    void stepped(CheckedServer server, Status now) {
        HardState durable = server.storage().durableState();
        require(
                now.term() > durable.term()
                        || (now.term() == durable.term()
                                && (durable.votedFor().isNone()
                                        || durable.votedFor().equals(now.votedFor()))),
                () -> "a server has forgotten the term or the vote on its disk: " + server.id() + " has " + durable);
        Acknowledgement last = acknowledgements.get(server.id());
        if (last != null
                && last.term == now.term()
                && last.incarnation == server.incarnation()
                && !server.hasForgotten()) {
            require(
                    server.storage().log().holds(last.entry),
                    () -> "a server has dropped an entry that it has acknowledged in this term: " + server.id()
                            + " lacks " + last.entry);
        }
    }
}
