package io.raftlite;

import io.raftlite.Message.ReadIndexRequest;
import io.raftlite.Message.ReadIndexResponse;

/**
 * Confirms that the leader still leads before reads are served: with a round of heartbeats, a follower's request, or a lease.
 * Dissertation §6.4 "Processing read-only queries more efficiently".
 */
final class ReadConfirmation {
    /** The requested lease, as a share of the base election timeout. */
    private static final long LEASE_PERCENT = 80;

    /** The share of the lease that is used; the rest allows for clocks that run at different rates. */
    private static final long RELIED_ON_PERCENT = 90;

    private final Server server;
    private final ReadQueue reads;
    private final Replication replication;
    private final LeadershipTransfer transfer;

    ReadConfirmation(Server server, ReadQueue reads, Replication replication, LeadershipTransfer transfer) {
        this.server = server;
        this.reads = reads;
        this.replication = replication;
        this.transfer = transfer;
    }

    /** Releases the reads of every round that a majority has echoed. */
    void confirm() {
        if (reads.isEmpty()) {
            return;
        }
        long echoed = server.quorum()
                .reachedBy(id -> id.equals(server.self())
                        ? reads.sequence()
                        : replication.peer(id).ackedReadSequence());
        for (ReadQueue.Waiting read : reads.confirm(echoed, server.now())) {
            if (read.followerRequest().isPresent()) {
                respond(read.followerRequest().get(), read.index());
            } else {
                server.results().add(new Ready.ReadConfirmed(read.request(), read.index()));
            }
        }
    }

    /**
     * Responds to a follower at once if it and this leader are a quorum; else after a round.
     *
     * <p>The follower sent the request in our term after its reads had begun, and we still lead that term. Terms never fall, so
     * neither had voted in a later term when the reads began. Every quorum that could elect the next leader contains one of the two.
     * So there was none, and all that was committed by then is at or below {@code index}. No clock is involved.
     *
     * <p>The term of a server can fall with its disk, so the request counts only if an echo of that incarnation would. It may have been
     * delayed for any time, so it confirms no other read and no lease, and is no contact.
     */
    void request(ReadIndexRequest request, long index) {
        Envelope envelope = request.envelope();
        PeerState peer = replication.find(envelope.from()).orElse(null);
        boolean counts = peer != null
                && request.term() == server.term()
                && peer.incarnation() == envelope.incarnation()
                && !peer.isForgetful();
        // Only a round repeats the offer of a snapshot.
        // Without it, the entries for this read would wait for the next heartbeat.
        boolean isInstalling = peer != null && peer.progress().installing().isPresent();
        if (!isInstalling && counts && isQuorumWith(envelope.from())) {
            respond(envelope, index);
        } else {
            reads.add(envelope, index);
        }
    }

    private boolean isQuorumWith(NodeId follower) {
        return server.quorum().isHeldBy(id -> id.equals(server.self()) || id.equals(follower));
    }

    private void respond(Envelope request, long index) {
        server.outbox()
                .sendAfterTerm(new ReadIndexResponse(
                        server.envelopes().response(request), server.term(), true, index, server.commitIndex()));
    }

    /** Returns for how long the next heartbeat asks voters to vote for nobody else; 0 for no lease. */
    long leaseMillis() {
        boolean wanted = server.config().leaseReads() && !transfer.everSentTimeoutNow();
        long millis = server.config().electionTimeout().toMillis() * LEASE_PERCENT / 100;
        return wanted ? Math.min(millis, Voting.LONGEST_PROMISE.toMillis()) : 0;
    }

    /**
     * Returns whether a majority has promised, for long enough, to vote for nobody else.
     *
     * <p>At the leader a promise counts from when the heartbeat was sent, which is earlier than at the voter.
     * Dissertation §6.4.1 "Using clocks to reduce messaging for read-only queries".
     */
    boolean holdsLease(long now) {
        long since = server.quorum()
                .reachedBy(id ->
                        id.equals(server.self()) ? now : replication.peer(id).leasedSinceNanos());
        boolean promised = since != Long.MIN_VALUE && leaseMillis() > 0;
        return promised && now - since < leaseMillis() * 1_000_000 * RELIED_ON_PERCENT / 100;
    }

    /** Discards all lease promises, including those in responses that are still in flight. */
    void endLease() {
        replication.peers().forEach(PeerState::endLease);
    }
}
