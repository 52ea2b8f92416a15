package io.raftlite.bootstrap;

import io.raftlite.Handshake;
import io.raftlite.NodeId;

/** Receives what a transport learns of the other nodes. It is called on any thread, and must not block. */
public interface EvidenceListener {

    /** Receives how a request to a founder has ended. */
    void onResponse(NodeId founder, Evidence evidence);

    /** Receives a request of a node that has a log. */
    void onCall(NodeId caller, Evidence evidence);

    /** Receives the handshake of a caller whose committed configuration has another disk for this node. */
    void onBar(Handshake caller);
}
