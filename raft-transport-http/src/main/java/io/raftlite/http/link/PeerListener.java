package io.raftlite.http.link;

import io.raftlite.Message;
import io.raftlite.http.codec.WireHeaders;

/** Learns what has become of the requests to a peer. Called on any network thread, and never under the lock of a link. */
public interface PeerListener {
    /**
     * Records that the peer is reachable and accepts our messages.
     *
     * @param startedNanos when the request or the channel was started
     */
    void accepted(WireHeaders headers, long startedNanos);

    /** Records that the peer has accepted a message, and had no response to it. */
    void acceptedWithoutResponse();

    /** Records a response of the node with these headers, and returns whether its responses may be received. */
    boolean onResponse(WireHeaders headers);

    void receive(Message response);

    /** Records that a request, or a whole channel, was refused or lost. */
    void failed(Failure failure, long startedNanos);

    /** Called when the peer's node has been silent for an election timeout. */
    void silent();
}
