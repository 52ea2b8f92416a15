package io.raftlite.sim;

import static io.raftlite.sim.SafetyChecker.require;

import io.raftlite.EntryId;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Checks that a copy which has seen proof that it is outdated neither serves nor helps its old configuration to elect, also after a
 * restart. It records which message has brought proof to which disk, and never asks a server whether it has noticed.
 */
final class OutdatedChecker implements Observer {
    /** The index of a proof that no later configuration ends. */
    private static final long FINAL = Long.MAX_VALUE;

    /** A message that shows a committed configuration without this disk, or a history that this disk has left. */
    private record Proof(long configurationIndex, Object message) {}

    /** Identifies a request at its receiver, and its response. */
    private record Call(NodeId caller, NodeId callee, long nonce) {}

    private final Simulation world;

    /** The proof of each disk, and of its image, by the incarnation. */
    private final Map<Long, Proof> proofs = new HashMap<>();

    private final Map<Long, Proof> proofsOfImages = new HashMap<>();

    /** The requests that must not be granted, each with the violation that this would be. */
    private final Map<Call, String> forbidden = new HashMap<>();

    OutdatedChecker(Simulation world) {
        this.world = world;
    }

    @Override
    public void onImage(SimServer server) {
        proofsOfImages.compute(server.incarnation(), (disk, earlier) -> proofs.get(disk));
    }

    @Override
    public void onRollback(SimServer server) {
        proofs.compute(server.incarnation(), (disk, lost) -> proofsOfImages.get(disk));
    }

    @Override
    public void onReceive(SimServer server, Message message) {
        if (message instanceof Message.PreVoteResponse response) {
            onRemoval(server, response);
        } else if (message instanceof Message.PreVoteRequest request) {
            onCandidate(server, request, request.lastLog());
        } else if (message instanceof Message.VoteRequest request) {
            onCandidate(server, request, request.lastLog());
        } else if (message instanceof Message.AppendRequest || message instanceof Message.Heartbeat) {
            onLeader(server, message);
        }
    }

    private void onRemoval(SimServer server, Message.PreVoteResponse response) {
        Status status = server.status();
        boolean isOfKnownDisk = status.configuration()
                .member(response.envelope().from())
                .filter(member -> member.incarnation() != 0
                        && member.incarnation() != response.envelope().incarnation())
                .isEmpty();
        if (isOfKnownDisk && response.removedAt().index() > status.configurationIndex()) {
            proofs.putIfAbsent(
                    server.incarnation(), new Proof(response.removedAt().index(), response));
        }
    }

    @Override
    public void onBar(SimServer server, Handshake caller) {
        Status status = server.status();
        if (status.logId() != 0
                && status.logId() == caller.logId()
                && caller.configurationIndex() > status.configurationIndex()) {
            proofs.putIfAbsent(server.incarnation(), new Proof(caller.configurationIndex(), caller));
        }
    }

    private void onCandidate(SimServer server, Message request, EntryId lastLog) {
        Proof proof = proofs.get(server.incarnation());
        if (proof != null && lastLog.index() > 0 && lastLog.index() < proof.configurationIndex) {
            world.coverage().count(Situation.OUTDATED_ASKED);
            forbidden.put(call(request), "an outdated copy helps its old configuration to elect: " + describe(server));
        }
    }

    private void onLeader(SimServer server, Message request) {
        Status status = server.status();
        Handshake caller = request.envelope().handshake().orElse(null);
        boolean leadsAlone = status.isLeader()
                && !status.configuration().isJoint()
                && status.configuration().voters().equals(List.of(server.id()));
        if (caller == null || caller.logId() != status.logId()) {
            return;
        }
        if (caller.peerIncarnation() != 0 && caller.peerIncarnation() != server.incarnation()) {
            if (request instanceof Message.Heartbeat beat && beat.leaderCommit() >= caller.configurationIndex()) {
                onBar(server, caller);
            }
        } else if (leadsAlone
                && request.term() >= status.term()
                && caller.configurationIndex() > status.configurationIndex()) {
            world.coverage().count(Situation.OLD_SOLE_VOTER_CALLED);
            proofs.put(server.incarnation(), new Proof(FINAL, request));
        }
        if (request instanceof Message.AppendRequest append && append.previous().index() <= status.commitIndex()) {
            long term = server.storage().term(append.previous().index());
            if (append.previous().index() >= status.firstIndex()
                    && term >= 0
                    && term != append.previous().term()) {
                forbidden.put(call(request), "a follower appends after a committed entry that differs: " + request);
            }
        }
    }

    private static Call call(Message request) {
        return new Call(
                request.envelope().from(),
                request.envelope().to(),
                request.envelope().nonce());
    }

    @Override
    public void onSend(SimServer server, Message message) {
        boolean grants = (message instanceof Message.PreVoteResponse preVote && preVote.granted())
                || (message instanceof Message.VoteResponse vote && vote.granted())
                || (message instanceof Message.AppendResponse response && response.success());
        String violation = grants
                ? forbidden.get(new Call(
                        message.envelope().to(), server.id(), message.envelope().nonce()))
                : null;
        if (violation != null) {
            throw new SimulationException(violation);
        }
    }

    @Override
    public void onRead(SimServer server, Consistency consistency, CompletableFuture<Applied> result) {
        if (proofs.containsKey(server.incarnation())) {
            var _ = result.thenRun(() -> world.failures()
                    .checkInCallback(() -> require(
                            !proofs.containsKey(server.incarnation()),
                            () -> "an outdated copy serves a read: " + describe(server))));
        }
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        Proof proof = proofs.get(server.incarnation());
        if (proof == null) {
            return;
        }
        // A disk without a log id cannot tell which log its proof is of, so any leader may recruit it.
        boolean isRecruited = before.logId() == 0 && !now.leader().isNone() && !now.isLeader();
        if (isRecruited || now.configurationIndex() > proof.configurationIndex) {
            proofs.remove(server.incarnation());
            forbidden.keySet().removeIf(call -> call.callee.equals(server.id()));
            return;
        }
        require(
                !now.isLeader() && now.role() != Status.RoleName.CANDIDATE,
                () -> "an outdated copy leads or campaigns: " + describe(server));
    }

    private String describe(SimServer server) {
        return server + " has seen " + proofs.get(server.incarnation());
    }
}
