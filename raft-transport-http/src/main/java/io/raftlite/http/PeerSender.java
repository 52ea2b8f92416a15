package io.raftlite.http;

import io.raftlite.Envelope;
import io.raftlite.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one group to one peer: on a channel of each link, or as JSON. Nothing blocks and every queue is
 * bounded. Messages that do not fit are dropped; the core sends them again when the response to a heartbeat shows that the
 * peer is reachable.
 *
 * <p>A proxy between plain nodes may refuse the upgrade that opens a link. Requests then go as JSON. Whenever the peer is heard,
 * the link is probed, and used once it is accepted.
 */
final class PeerSender {

    private final Links links;
    private final Envelope hello;
    private final LocalHandshake self;
    private final Peer peer;
    private final Wire wire;
    private final boolean mayFallBack;
    private volatile Peering peering;
    private Links.Pair pair;
    private volatile boolean isClosed;
    private volatile OutboundChannel control;
    private volatile OutboundChannel bulk;

    /** Null while the requests go on the links. */
    private volatile @Nullable JsonSender json;

    PeerSender(Peer peer, Peer.Shared shared) {
        this.links = shared.links();
        this.self = shared.self();
        this.hello = self.envelope(peer.id(), 0);
        this.peer = peer;
        this.wire = shared.wire();
        // A thousand groups must not each send JSON.
        this.mayFallBack = shared.isPlain();
        this.peering = peer.peering();
        this.pair = links.acquire(peering);
        this.control = new OutboundChannel(pair.control(), this, self, peering, peer);
        this.bulk = new OutboundChannel(pair.bulk(), this, self, peering, peer);
        this.json = wire == Wire.JSON ? new JsonSender(links, self, () -> peering, peer) : null;
    }

    /** Returns the envelope that opens a channel. */
    Envelope hello() {
        return hello;
    }

    /** Sends a request as soon as possible; a short one replaces a waiting one of its kind. */
    void send(Message request) {
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            jsonSender.send(request);
        } else {
            (request instanceof Message.AppendRequest ? bulk : control).send(request);
        }
    }

    /** Sends a call on the link, and returns false if it must go as a request of its own. */
    boolean send(PeerCall call) {
        return json == null && bulk.send(call);
    }

    /**
     * Sends these and later requests as JSON if a failure may mean that a proxy has refused the link. Returns whether requests go
     * as JSON; if so, the failure of a link says nothing about the peer.
     */
    synchronized boolean fallsBack(Failure failure, List<Message> unsent) {
        Refusal refusal = failure.refusal();
        JsonSender jsonSender = json;
        if (jsonSender == null) {
            if (refusal == null || !refusal.isForLink() || !mayFallBack || isClosed) {
                return false;
            }
            jsonSender = new JsonSender(links, self, () -> peering, peer);
            json = jsonSender;
            if (unsent.isEmpty()) {
                jsonSender.probe(hello);
            }
        }
        unsent.forEach(jsonSender::send);
        return true;
    }

    /** Returns whether requests go as JSON only because the link was refused. */
    boolean isUpgradeRefused() {
        return json != null && wire == Wire.STREAM;
    }

    /** Called when the peer has accepted a channel. */
    synchronized void stopJson() {
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            json = null;
            jsonSender.close();
        }
    }

    /** Sends later messages to the peer's new address, including those that wait for the old one. */
    synchronized void update(Peering other) {
        if (isClosed) {
            return;
        }
        boolean hasMoved = !other.address().equals(peering.address());
        peering = other;
        if (!hasMoved) {
            control.update(other);
            bulk.update(other);
            return;
        }
        Links.Pair before = pair;
        List<OutboundChannel> old = List.of(control, bulk);
        pair = links.acquire(other);
        control = new OutboundChannel(pair.control(), this, self, other, peer);
        bulk = new OutboundChannel(pair.bulk(), this, self, other, peer);
        old.forEach(channel -> channel.close().forEach(this::send));
        links.release(before);
    }

    /** Called when a message of the peer has arrived. */
    void heard() {
        if (isUpgradeRefused()) {
            // Open the control channel first, or the peer takes the end of the JSON connections for a disconnect. If
            // that one is open, only the bulk link was refused.
            (control.isAccepted() ? bulk : control).probe();
        }
        endBackoff();
    }

    /** Called when the peer is known to be reachable: waiting messages are sent without further backoff. */
    synchronized void endBackoff() {
        pair.control().endBackoff();
        pair.bulk().endBackoff();
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            jsonSender.endBackoff();
        }
    }

    /** Checks who is at the peer's address, without a message to send. With {@link Wire#JSON}, the next message shows it. */
    void probe() {
        JsonSender jsonSender = json;
        if (jsonSender == null) {
            control.probe();
        } else if (wire == Wire.STREAM) {
            jsonSender.probe(hello);
        }
    }

    /** Aborts the requests in flight, except those to the run {@code current} of the peer's process. */
    void abort(long current) {
        control.abort(current);
        bulk.abort(current);
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            jsonSender.abort();
        }
    }

    /** Aborts the requests in flight, and sends nothing more. */
    synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            control.close();
            bulk.close();
            stopJson();
            links.release(pair);
        }
    }
}
