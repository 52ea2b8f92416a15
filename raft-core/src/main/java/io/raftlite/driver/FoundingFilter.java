package io.raftlite.driver;

import io.raftlite.Clock;
import io.raftlite.Configuration;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import java.util.Set;
import java.util.TreeSet;

/**
 * Keeps an empty member from founding a log while it can hear one that has data. A majority that has lost its disks looks like a new
 * cluster to itself. A member with data and without a leader asks for pre-votes within two election timeouts, but the empty ones may
 * be faster:
 *
 * <pre>
 *   A, B   empty      elect each other after 500 ms
 *   C      1 1 1      asks for pre-votes after 900 ms, which would have told them
 * </pre>
 *
 * So an empty member drops the pre-votes of a first election until it has heard that every founder is empty, or has heard nothing of
 * a log for four election timeouts. The protocol tolerates any loss of messages. Thread-safe.
 */
final class FoundingFilter {

    private static final int ELECTION_TIMEOUTS = 4;

    private final Clock clock;
    private final long waitNanos;
    private final Set<NodeId> founders;

    /** The other founders that are not known to be empty. */
    private final Set<NodeId> awaited;

    private long lastSignOfLogNanos;

    FoundingFilter(RaftConfig config, Configuration initial, Clock clock) {
        this.clock = clock;
        this.waitNanos = ELECTION_TIMEOUTS * config.electionTimeout().toNanos();
        this.founders = new TreeSet<>(initial.voters());
        this.awaited = new TreeSet<>(founders);
        this.lastSignOfLogNanos = clock.nanoTime();
        awaited.remove(config.self());
    }

    /** Returns whether a message may reach a member whose log is empty. */
    synchronized boolean passes(Message message) {
        NodeId from = message.envelope().from();
        boolean isEmptyCandidate = message instanceof Message.PreVoteRequest request
                && request.lastLog().index() == 0;
        boolean isGrant = message instanceof Message.PreVoteResponse response && response.granted();
        if (isEmptyCandidate || isGrant) {
            awaited.remove(from);
            return awaited.isEmpty() || clock.nanoTime() - lastSignOfLogNanos >= waitNanos;
        }
        if (message.envelope().handshake().map(Handshake::logId).orElse(0L) != 0) {
            lastSignOfLogNanos = clock.nanoTime();
            if (founders.contains(from)) {
                awaited.add(from);
            }
        }
        return true;
    }
}
