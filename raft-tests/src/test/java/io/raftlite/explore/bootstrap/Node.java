package io.raftlite.explore.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A node of the model: its disk, and what its process knows. */
final class Node {
    static final List<NodeId> IDS = List.of(NodeId.of("A"), NodeId.of("B"), NodeId.of("C"), NodeId.of("D"));

    /** A recovery appends the set of its survivors to the cluster id, as one more digit to this base. */
    static final int RECOVERY = 1 << World.MAX_NODES;

    enum State {
        DOWN,
        /** It responds, but has not opened its group. */
        STARTING,
        OPEN
    }

    final int index;

    int incarnation = 1;

    /** Null while no process has used the disk. */
    @Nullable
    Flags flags;

    int cluster;

    @Nullable
    Log log;

    boolean isWiped;
    boolean isCondemned;

    /** The cluster id that a stored plan gives; 0 without a plan. */
    int plan;

    /** The checker's own record that a member has shown this disk to be a replacement. */
    boolean isWarned;

    State process = State.DOWN;
    boolean isLeader;

    @Nullable
    Decision decision;

    /** The latest response and the latest call of each node. Copies share the arrays, so a change replaces them. */
    private @Nullable Evidence[] responses = new Evidence[World.MAX_NODES];

    private @Nullable Evidence[] calls = responses;

    Node(int index) {
        this.index = index;
    }

    Node copy() {
        Node copy = new Node(index);
        copy.incarnation = incarnation;
        copy.flags = flags;
        copy.cluster = cluster;
        copy.log = log;
        copy.isWiped = isWiped;
        copy.isCondemned = isCondemned;
        copy.plan = plan;
        copy.isWarned = isWarned;
        copy.process = process;
        copy.isLeader = isLeader;
        copy.decision = decision;
        copy.responses = responses;
        copy.calls = calls;
        return copy;
    }

    int bit() {
        return 1 << index;
    }

    NodeId id() {
        return IDS.get(index);
    }

    boolean isIn(int nodes) {
        return (nodes & bit()) != 0;
    }

    Log log() {
        return Objects.requireNonNull(log);
    }

    boolean hasCommittedLog() {
        return log != null && log.isCommitted();
    }

    boolean isRecovered() {
        return log != null && cluster >= RECOVERY;
    }

    /** Returns whether it exchanges messages. With a stored plan, it only says that it has a log. */
    boolean isServing() {
        return process == State.OPEN && plan == 0;
    }

    boolean isEmptyFounder() {
        return isServing() && log == null && flags != Flags.JOIN;
    }

    /** Returns the handshake of a request, which also names an id that is not committed. */
    Handshake handshakeTo(Node peer) {
        return log == null
                ? new Handshake(incarnation, 0, 0, 0)
                : new Handshake(incarnation, log.incarnationOf(peer), log.id(), log.configurationIndex());
    }

    /** Returns the handshake by which it judges a request. */
    Handshake handshakeFor(Node sender) {
        Handshake own = handshakeTo(sender);
        return hasCommittedLog() ? own : new Handshake(incarnation, own.peerIncarnation(), 0, own.configurationIndex());
    }

    @Nullable
    Evidence responseOf(Node peer) {
        return responses[peer.index];
    }

    @Nullable
    Evidence callOf(Node peer) {
        return calls[peer.index];
    }

    void setResponse(Node peer, Evidence response) {
        responses = responses.clone();
        responses[peer.index] = response;
    }

    void setCall(Node peer, @Nullable Evidence call) {
        calls = calls.clone();
        calls[peer.index] = call;
    }

    void forgetEvidence() {
        responses = new Evidence[World.MAX_NODES];
        calls = responses;
    }

    @Override
    public String toString() {
        String disk =
                flags == null ? "blank" : flags.text + ", cluster " + cluster + ", " + (log == null ? "empty" : log);
        return id() + " " + (isLeader ? "leads" : process.name().toLowerCase(Locale.ROOT)) + " on disk " + incarnation
                + ": " + disk
                + (plan != 0 ? ", a plan" : "") + (isWiped ? ", marked" : "") + (isCondemned ? ", condemned" : "")
                + (decision == null ? "" : "; " + decision.reason().code() + " " + decision.nodes());
    }
}
