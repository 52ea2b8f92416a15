package io.raftlite.mutants;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.HardState;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends a leader of three the read index requests that must wait for a round. B has not voted, and nothing is committed. So no
 * configuration binds B to a disk yet, and only the leader's own checks stand in the way.
 */
final class ReadRequestScenario {
    private static final String CLUSTER = "reads";
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final long TERM = 2;
    private static final long DISK = 22;

    private final List<Message> sent = new ArrayList<>();
    private final Raft leader;

    private ReadRequestScenario() {
        SnapshotMeta birth = SnapshotMeta.birth(Configuration.ofVoters(List.of(A, B, C)));
        RecoveredState disk =
                new RecoveredState(new HardState(TERM - 1, NodeId.NONE), 0, birth, List.of(), List.of(), 0, List.of());
        leader = new Raft(RaftConfig.builder(A, CLUSTER).seed(1).build(), disk, sent::add, () -> 0);
        leader.campaign();
        leader.receive(new Message.PreVoteResponse(responseTo(C, Message.PreVoteRequest.class), TERM - 1, true));
        leader.persisted(leader.ready().persist().orElseThrow().sequence());
        leader.receive(new Message.VoteResponse(responseTo(C, Message.VoteRequest.class), TERM, true));
        leader.receive(new Message.AppendResponse(
                responseTo(B, Message.AppendRequest.class),
                TERM,
                true,
                leader.status().lastIndex(),
                EntryId.ZERO,
                0));
    }

    /** Returns the violation; the empty text if there was none. */
    static String run() {
        ReadRequestScenario run = new ReadRequestScenario();
        if (!run.respondsAtOnce(TERM, DISK)) {
            return "a follower that is a quorum with its leader needs no round";
        }
        if (run.sent.stream()
                .anyMatch(message ->
                        message instanceof Message.ReadIndexResponse response && response.readIndex() == 0)) {
            return "a read index is at least that of the first entry of the leader";
        }
        if (run.respondsAtOnce(TERM - 1, DISK)) {
            return "a request of an earlier term confirms no leader";
        }
        if (run.respondsAtOnce(TERM, DISK + 1)) {
            return "a request from another disk confirms no leader";
        }
        run.leader.disconnected(B);
        run.leader.receive(new Message.AppendResponse(
                run.responseTo(B, Message.AppendRequest.class), TERM, false, 0, EntryId.ZERO, 0));
        return run.respondsAtOnce(TERM, DISK) ? "a request of a forgetful member confirms no leader" : "";
    }

    private boolean respondsAtOnce(long term, long incarnation) {
        sent.clear();
        leader.receive(new Message.ReadIndexRequest(new Envelope(CLUSTER, B, A, incarnation, incarnation, 1), term));
        var _ = leader.ready();
        return sent.stream().anyMatch(Message.ReadIndexResponse.class::isInstance);
    }

    private Envelope responseTo(NodeId peer, Class<? extends Message> kind) {
        var _ = leader.ready();
        Envelope request = sent.stream()
                .filter(kind::isInstance)
                .map(Message::envelope)
                .filter(envelope -> envelope.to().equals(peer))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        return new Envelope(CLUSTER, peer, A, DISK, request.session(), request.nonce());
    }
}
