package io.raftlite.driver;

import io.raftlite.Clock;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Status;
import io.raftlite.Transport;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps empty members from founding a log while they can hear one that has data. A majority that has lost its disks looks like a new
 * cluster to itself, and only the member with data knows better. Its own pre-votes may come too late, or never:
 *
 * <pre>
 *   A, B   empty      elect each other after 500 ms
 *   C      1 1 1      asks for pre-votes after 900 ms; with priority 0, or without a vote, not at all
 * </pre>
 *
 * So a member with a log and without a leader announces that log. The announcement is a pre-vote request for term 0, which only
 * carries the handshake. An empty member drops the pre-votes of a first election until it has heard that every founder is empty, or
 * has heard nothing of a log for ten election timeouts. The protocol tolerates any loss of messages. Thread-safe.
 */
final class FoundingFilter {

    private static final int ELECTION_TIMEOUTS = 10;

    private final RaftConfig config;
    private final Clock clock;
    private final long waitNanos;
    private final Set<NodeId> founders;

    /** The other founders that are not known to be empty. */
    private final Set<NodeId> awaited;

    private long lastSignOfLogNanos;
    private volatile long nextAnnouncementNanos;

    FoundingFilter(RaftConfig config, Configuration initial, Clock clock) {
        this.config = config;
        this.clock = clock;
        this.waitNanos = ELECTION_TIMEOUTS * config.electionTimeout().toNanos();
        this.founders = new TreeSet<>(initial.voters());
        this.awaited = new TreeSet<>(founders);
        this.lastSignOfLogNanos = clock.nanoTime();
        awaited.remove(config.self());
    }

    /** Returns whether a message may reach the replica. */
    boolean passes(Message message, boolean isLogEmpty) {
        if (message instanceof Message.Heartbeat || message instanceof Message.AppendRequest) {
            nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos();
        }
        boolean isAnnouncement = message instanceof Message.PreVoteRequest && message.term() == 0;
        return (!isLogEmpty || passesAtEmptyLog(message)) && !isAnnouncement;
    }

    private synchronized boolean passesAtEmptyLog(Message message) {
        NodeId from = message.envelope().from();
        if (message.envelope().handshake().map(Handshake::logId).orElse(0L) != 0) {
            lastSignOfLogNanos = clock.nanoTime();
            if (founders.contains(from)) {
                awaited.add(from);
            }
            return true;
        }
        boolean isEmptyCandidate = message instanceof Message.PreVoteRequest request
                && request.lastLog().index() == 0;
        boolean isGrant = message instanceof Message.PreVoteResponse response && response.granted();
        if (!isEmptyCandidate && !isGrant) {
            return true;
        }
        awaited.remove(from);
        return awaited.isEmpty() || clock.nanoTime() - lastSignOfLogNanos >= waitNanos;
    }

    /** Sends the announcements that are due. The loop calls this at least twice in each election timeout. */
    void announce(Status status, Transport transport) {
        if (status.logId() == 0 || status.isLeader() || clock.nanoTime() < nextAnnouncementNanos) {
            return;
        }
        nextAnnouncementNanos = clock.nanoTime() + config.electionTimeout().toNanos() / 2;
        for (NodeId voter : status.configuration().voters()) {
            if (!voter.equals(config.self())) {
                Envelope envelope = new Envelope(config.cluster(), config.self(), voter, config.incarnation(), 0, 0)
                        .with(Handshake.of(status, config.incarnation(), voter));
                transport.send(new Message.PreVoteRequest(envelope, 0, EntryId.ZERO));
            }
        }
    }
}
