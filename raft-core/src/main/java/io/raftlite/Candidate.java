package io.raftlite;

import io.raftlite.Message.VoteRequest;
import io.raftlite.Message.VoteResponse;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The candidate role: asks for votes to become the leader of its term. Raft paper §5.2.
 *
 * <p>Vote requests are sent, and its own vote counts, only when term and vote are durable. Otherwise a candidate could
 * win, crash, forget its vote, and win the same term again.
 *
 * <p>On slow disks an election may take longer than the election timeout. So the timeout grows by the time that the
 * candidate needed to write its own vote, and a candidate that asks for pre-votes again keeps its votes until it starts
 * a new candidacy.
 */
final class Candidate extends Role {
    /** The incarnation of each server that has granted its vote. */
    private final TreeMap<NodeId, Long> granted = new TreeMap<>();

    private final long firstNonce;
    private final boolean transfer;
    private boolean isVoteDurable;
    private long deadlineNanos = Long.MAX_VALUE;

    /** @param transfer whether the leader requested this election with {@code TimeoutNow} */
    Candidate(Server server, boolean transfer) {
        super(server);
        this.transfer = transfer;
        this.firstNonce = server.envelopes().nextNonce();
    }

    Candidate(Server server, Candidate other) {
        super(server);
        this.granted.putAll(other.granted);
        this.firstNonce = other.firstNonce;
        this.transfer = other.transfer;
        this.isVoteDurable = other.isVoteDurable;
        this.deadlineNanos = other.deadlineNanos;
    }

    @Override
    Role copy(Server server) {
        return new Candidate(server, this);
    }

    @Override
    void hash(StateHash hash, long now) {
        hash.add(3).add(firstNonce).add(transfer).add(isVoteDurable).add(isVoteDurable ? deadlineNanos - now : 0);
        granted.forEach((voter, incarnation) -> hash.add(voter).add(incarnation));
    }

    @Override
    Status.RoleName name() {
        return Status.RoleName.CANDIDATE;
    }

    @Override
    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Sends a vote request to every other voter. The outbox holds the requests until our own vote is durable. */
    void begin() {
        for (NodeId peer : server.otherVoters()) {
            server.outbox()
                    .sendAfterTerm(new VoteRequest(
                            server.envelopes().request(peer),
                            server.term(),
                            server.log().lastId(),
                            transfer));
        }
    }

    @Override
    Optional<Candidate> candidacy() {
        return Optional.of(this);
    }

    /**
     * Counts our own vote once it is durable, and starts the timer, because the requests have just been sent. The other
     * voters' disks may be as slow as ours.
     */
    @Override
    void persisted() {
        if (!isVoteDurable && server.outbox().isTermDurable()) {
            isVoteDurable = true;
            deadlineNanos = server.now() + server.drawElectionTimeout() + server.slowWriteNanos();
            grantedBy(server.self(), server.config().incarnation());
        }
    }

    @Override
    public void on(VoteResponse response) {
        Envelope envelope = response.envelope();
        if (envelope.nonce() < firstNonce
                || envelope.session() != server.config().incarnation()) {
            return;
        }
        NodeId from = envelope.from();
        server.logger().info(ServerLogger.Tag.VOTE, "{} {} its vote", from, response.granted() ? "gives" : "refuses");
        if (response.granted()) {
            grantedBy(from, envelope.incarnation());
        }
    }

    private void grantedBy(NodeId voter, long incarnation) {
        granted.put(voter, incarnation);
        if (isVoteDurable && server.recovery().isElectedBy(granted::containsKey)) {
            if (transfer) {
                // The cluster has not failed, so the time of this election counts too.
                server.logClock().contacted(server.term() - 1, server.now());
            }
            server.becomeLeader(granted);
        }
    }

    @Override
    void tick(long now) {
        if (now < deadlineNanos) {
            return;
        }
        if (server.eligibility().mayCampaign(now)) {
            server.becomePreCandidate(
                    "no majority of votes in term " + server.term() + ", only from " + granted.keySet());
        } else {
            server.becomeFollower(server.term(), NodeId.NONE, "may not stand at present");
        }
    }

    @Override
    void check() {
        Checks.check(server.votedFor().equals(server.self()), "a candidate has voted for itself", server.votedFor());
        Checks.check(!isVoteDurable || server.outbox().isTermDurable(), "a candidacy is durable", server.term());
    }
}
