package io.raftlite.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.NodeId;

/**
 * Receives what a transport learns of the other nodes. It is called on any thread, and must not block.
 *
 * @hidden
 */
public interface EvidenceListener {

    /** Receives how a request to a founder has ended. */
    void onResponse(NodeId founder, Evidence evidence);

    /** Receives a request of a node that has a log. */
    void onCall(NodeId caller, Evidence evidence);

    /** Receives the handshake of a caller whose committed configuration has another disk for this node. */
    void onBar(Handshake caller);

    /** Receives how a request to a member has ended, if that differs from the last time. */
    default void onDisk(NodeId member, PeerDisk disk) {}

    /** Receives the disk whose recovery a member has {@linkplain KnownRecovery#isOverruled overruled}; 0 if there is none any more. */
    default void onOverruled(NodeId member, long survivorDisk) {}

    /** Receives the proof of another member, if it may be newer than that of this one. */
    default void onProof(BindingProof proof) {}
}
