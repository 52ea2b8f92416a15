package io.raftlite;

import java.util.Objects;
import java.util.Optional;

/**
 * The header of a {@link Message}: sender, receiver, and the numbers that match a response to its request.
 *
 * @param cluster the id of the sender's cluster; a message of another cluster is dropped
 * @param from the sender
 * @param to the receiver
 * @param incarnation the sender's incarnation: a random number, created with its data, which distinguishes a wiped
 *     server from the one before
 * @param session the membership of the peer that this exchange belongs to, or the requester's incarnation if it belongs
 *     to none; repeated in the response
 * @param nonce the request's number at its sender, repeated in the response
 * @param handshake the sender's handshake, by which the receiver judges a request; empty in a response. If a transport
 *     drops it, the receiver takes the sender for a server of its own log. It does not count for {@link #equals}, because
 *     a transport may send it once for many requests
 */
public record Envelope(
        String cluster,
        NodeId from,
        NodeId to,
        long incarnation,
        long session,
        long nonce,
        Optional<Handshake> handshake) {
    public Envelope {
        EntryId.requireInRange("incarnation", incarnation);
        EntryId.requireInRange("session", session);
        EntryId.requireInRange("nonce", nonce);
    }

    /** An envelope without a handshake. */
    public Envelope(String cluster, NodeId from, NodeId to, long incarnation, long session, long nonce) {
        this(cluster, from, to, incarnation, session, nonce, Optional.empty());
    }

    /** Returns this envelope with the handshake of its sender. */
    public Envelope with(Handshake sender) {
        return new Envelope(cluster, from, to, incarnation, session, nonce, Optional.of(sender));
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Envelope that
                && incarnation == that.incarnation
                && session == that.session
                && nonce == that.nonce
                && cluster.equals(that.cluster)
                && from.equals(that.from)
                && to.equals(that.to);
    }

    @Override
    public int hashCode() {
        return Objects.hash(cluster, from, to, incarnation, session, nonce);
    }
}
