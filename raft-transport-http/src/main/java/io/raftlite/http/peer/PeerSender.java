package io.raftlite.http.peer;

import io.raftlite.EntryId;
import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.link.Destination;
import io.raftlite.http.link.Failure;
import io.raftlite.http.link.OutboundCall;
import io.raftlite.http.link.OutboundChannel;
import io.raftlite.http.link.OutboundLink;
import io.raftlite.http.link.OutboundLinks;
import io.raftlite.http.link.PeerListener;
import java.util.List;
import okhttp3.OkHttpClient;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of one group to one peer: on a channel of each link, or as JSON. Nothing blocks and every queue is
 * bounded. Messages that do not fit are dropped; the core sends them again when the response to a heartbeat shows that the
 * peer is reachable.
 *
 * <p>A proxy between plain nodes may refuse the upgrade that opens a link. Requests then go as JSON. Whenever the peer is heard,
 * the link is probed, and used once it is accepted.
 */
public final class PeerSender implements OutboundChannel.Fallback {
    /**
     * How a group sends to all its peers.
     *
     * @param http the client for JSON requests
     * @param isJsonOnly whether links are never used
     * @param mayFallBack whether JSON replaces a refused link. A thousand groups must not each send JSON
     */
    public record Settings(OutboundLinks links, OkHttpClient http, boolean isJsonOnly, boolean mayFallBack) {}

    private final OutboundLinks links;
    private final Envelope hello;
    private final LocalHandshake self;
    private final PeerListener peer;
    private final Settings settings;
    private volatile Destination destination;
    private OutboundLinks.Pair pair;
    private volatile boolean isClosed;
    private volatile OutboundChannel control;
    private volatile OutboundChannel bulk;

    /** Null while the requests go on the links. */
    private volatile @Nullable JsonSender json;

    PeerSender(NodeId id, Destination destination, LocalHandshake self, Settings settings, PeerListener peer) {
        this.links = settings.links();
        this.self = self;
        this.hello = self.envelope(id, 0);
        this.peer = peer;
        this.settings = settings;
        this.destination = destination;
        this.pair = links.acquire(destination);
        this.control = newChannel(pair.control());
        this.bulk = newChannel(pair.bulk());
        this.json = settings.isJsonOnly() ? newJsonSender() : null;
    }

    private OutboundChannel newChannel(OutboundLink link) {
        return new OutboundChannel(link, self, hello, destination, peer, this);
    }

    private JsonSender newJsonSender() {
        return new JsonSender(links.network(), links.timeouts(), settings.http(), self, () -> destination, peer);
    }

    /** Sends a request as soon as possible; a short one replaces a waiting one of its kind. */
    public void send(Message request) {
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            jsonSender.send(request);
        } else {
            (request instanceof Message.AppendRequest ? bulk : control).send(request);
            if (request instanceof Message.VoteRequest) {
                prepareToLead();
            }
        }
    }

    /** Sends a call on the link, and returns false if it must go as a request of its own. */
    public boolean send(OutboundCall call) {
        return json == null && bulk.send(call);
    }

    /**
     * Sends these and later requests as JSON if a failure may mean that a proxy has refused the link. Returns whether requests go
     * as JSON; if so, the failure of a link says nothing about the peer.
     */
    @Override
    public synchronized boolean takesOver(Failure failure, List<Message> unsent) {
        Refusal refusal = failure.refusal();
        JsonSender jsonSender = json;
        if (jsonSender == null) {
            if (refusal == null || !refusal.isForLink() || !settings.mayFallBack() || isClosed) {
                return false;
            }
            jsonSender = newJsonSender();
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
        return json != null && !settings.isJsonOnly();
    }

    @Override
    public void onAccepted() {
        stopFallback();
        // A thousand groups must not each keep an unused channel. They open theirs when they campaign.
        if (settings.mayFallBack()) {
            prepareToLead();
        }
    }

    /** Opens the channel for appends, which would otherwise add up to three round trips to a failover. */
    private void prepareToLead() {
        if (!bulk.isAccepted()) {
            bulk.probe();
        }
    }

    /** Ends the JSON requests. */
    private synchronized void stopFallback() {
        JsonSender jsonSender = json;
        if (jsonSender != null) {
            json = null;
            jsonSender.close();
        }
    }

    /** Sends later messages to the peer's new address, including those that wait for the old one. */
    synchronized void update(Destination other) {
        if (isClosed) {
            return;
        }
        boolean hasMoved = !other.address().equals(destination.address());
        destination = other;
        if (!hasMoved) {
            control.update(other);
            bulk.update(other);
            return;
        }
        OutboundLinks.Pair before = pair;
        List<OutboundChannel> old = List.of(control, bulk);
        pair = links.acquire(other);
        control = newChannel(pair.control());
        bulk = newChannel(pair.bulk());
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

    /** Checks who is at the peer's address, without a message to send. If all requests are JSON, the next message shows it. */
    public void probe() {
        JsonSender jsonSender = json;
        if (jsonSender == null) {
            control.probe();
        } else if (!settings.isJsonOnly()) {
            jsonSender.probe(hello);
        }
    }

    /**
     * Asks for the peer's headers, unless an open channel has them. A proxy may refuse the upgrade of a probe, so JSON asks with a
     * pre-vote for term 0, which every release refuses without any effect.
     */
    public void askForHeaders() {
        JsonSender jsonSender = json;
        if (jsonSender == null) {
            control.probe();
        } else {
            jsonSender.send(new Message.PreVoteRequest(hello, 0, EntryId.ZERO));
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
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            control.close();
            bulk.close();
            stopFallback();
            links.release(pair);
        }
    }
}
