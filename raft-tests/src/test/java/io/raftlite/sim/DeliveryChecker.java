package io.raftlite.sim;

import io.raftlite.Envelope;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the messages that the links deliver to the replicas of one group, because Raft would tolerate, and so hide,
 * many bugs of the links.
 */
final class DeliveryChecker implements Observer {
    /** The last index of an append between two members. */
    private record End(NodeId from, NodeId to, long index) {
        End(Envelope envelope, long index) {
            this(envelope.from(), envelope.to(), index);
        }
    }

    private final Set<Message> sent = new HashSet<>();

    /** Each append that was sent, without its entries. */
    private final Set<Message> trimmed = new HashSet<>();

    /** How many appends with this end were sent, and have not arrived with their entries. */
    private final Map<End, Integer> missing = new HashMap<>();

    /** The index of the newest configuration that each disk has ever had, by incarnation. */
    private final Map<Long, Long> newest = new HashMap<>();

    @Override
    public void onSend(SimServer server, Message message) {
        sent.add(message);
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()) {
            missing.merge(new End(append.envelope(), append.lastIndex()), 1, Integer::sum);
            trimmed.add(new Message.AppendRequest(
                    append.envelope(),
                    append.term(),
                    append.previous(),
                    List.of(),
                    append.leaderCommit(),
                    append.readSequence()));
        }
    }

    /** A link sends an append without its entries only if it has dropped the one before; see {@code SendQueue.trimAfterGap}. */
    private boolean isTrimmedAfterGap(Message message) {
        return message instanceof Message.AppendRequest append
                && trimmed.contains(append)
                && missing.containsKey(
                        new End(append.envelope(), append.previous().index()));
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        if (now.configurationIndex() != before.configurationIndex()) {
            newest.merge(server.incarnation(), now.configurationIndex(), Math::max);
        }
    }

    @Override
    public void onReceive(SimServer server, Message message) {
        SafetyChecker.require(
                message.envelope().to().equals(server.id()) && (sent.contains(message) || isTrimmedAfterGap(message)),
                () -> "a link delivers what nobody has sent to this member of this group: " + message);
        if (message instanceof Message.AppendRequest append && !append.entries().isEmpty()) {
            missing.computeIfPresent(
                    new End(append.envelope(), append.lastIndex()), (end, count) -> count == 1 ? null : count - 1);
        }
        long incarnation = message.envelope().incarnation();
        Status status = server.status();
        long bound = status.configuration()
                .member(message.envelope().from())
                .map(Member::incarnation)
                .orElse(0L);
        // A sender with another incarnation is legal only if it has had a newer configuration: it may have been removed
        // and added again. Or its bar is not committed, and it has had the configuration before that.
        long had = newest.getOrDefault(incarnation, 0L);
        boolean mayBarBeLost = bound == Member.NO_DISK
                && status.configurationIndex() > status.commitIndex()
                && had >= status.committedConfigurationIndex();
        SafetyChecker.require(
                bound == 0 || bound == incarnation || had > status.configurationIndex() || mayBarBeLost,
                () -> "a member with a wiped disk is admitted: " + message);
    }
}
