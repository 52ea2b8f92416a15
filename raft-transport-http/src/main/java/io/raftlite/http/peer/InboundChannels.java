package io.raftlite.http.peer;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.admission.AdmissionCheck;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.admission.PeerAddresses;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.InboundLink;
import io.raftlite.http.link.Lane;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The channels that other nodes have opened to one group; its responses go back on them. Thread-safe. */
public final class InboundChannels implements InboundLink.Group {
    /** Executes the calls that come on channels. */
    @FunctionalInterface
    public interface CallSink {
        /**
         * Starts a call, or returns why it is refused.
         *
         * @param frame is valid only during this call
         * @param respond gets the result, and a callback that releases its memory once it is sent
         */
        Optional<Refusal> take(NodeId from, ByteBuffer frame, BiConsumer<ByteBuffer, Runnable> respond);
    }

    /** Who may call this group, and what executes the calls. */
    record Calls(AdmissionCheck admission, CallSink sink) {}

    /** The maximum number of non-members with channels: nodes that join, or were removed. */
    private static final int MAX_NON_MEMBERS = 64;

    private final LocalHandshake self;
    private final AdmissionCheck admission;
    private final Supplier<Map<NodeId, Peer>> peers;
    private final GroupInbox inbox;
    private final Map<NodeId, InboundChannel> control = new ConcurrentHashMap<>();
    private final Map<NodeId, InboundChannel> bulk = new ConcurrentHashMap<>();

    /** The addresses that non-members have announced, the latest last. A joining node knows its leader by nothing else. */
    private final Map<NodeId, URI> announced = new LinkedHashMap<>();

    private volatile @Nullable Calls calls;
    private volatile boolean isClosed;

    public InboundChannels(
            LocalHandshake self, AdmissionCheck admission, Supplier<Map<NodeId, Peer>> peers, GroupInbox inbox) {
        this.self = self;
        this.admission = admission;
        this.peers = peers;
        this.inbox = inbox;
    }

    LocalHandshake self() {
        return self;
    }

    public AdmissionCheck admission() {
        return admission;
    }

    @Nullable
    Calls calls() {
        return calls;
    }

    /** Takes calls from now on, of the senders that {@code callers} admits. */
    public void serve(AdmissionCheck callers, CallSink sink) {
        calls = new Calls(callers, sink);
    }

    @Override
    public Optional<WireHeaders> admit(
            WireHeaders.Lookup lookup, @Nullable SSLSession sender, Consumer<Refusal> refuse) {
        Optional<WireHeaders> headers = admission.admit(lookup, sender, refuse);
        if (headers.isEmpty()
                || (!isClosed && hasCapacity(headers.get().envelope().from()))) {
            return headers;
        }
        refuse.accept(isClosed ? Refusal.stopping().with(self.describeTo(headers.get())) : Refusal.tooManyNonMembers());
        return Optional.empty();
    }

    @Override
    public WireHeaders identity(WireHeaders request) {
        return admission.identity(request);
    }

    @Override
    public InboundLink.Channel channel(InboundLink link, long number, WireHeaders headers) {
        // A quiescent leader opens a channel only to say this.
        admission.reportProof(headers);
        peer(headers.envelope().from()).ifPresent(peer -> peer.reportOverruled(headers));
        return new InboundChannel(link, number, this, headers);
    }

    /** Returns the member with an id; empty if there is none. */
    public Optional<Peer> peer(NodeId id) {
        return Optional.ofNullable(peers.get().get(id));
    }

    private boolean hasCapacity(NodeId from) {
        Map<NodeId, Peer> members = peers.get();
        return members.containsKey(from)
                || control.containsKey(from)
                || bulk.containsKey(from)
                || Math.max(control.size(), bulk.size()) < members.size() + MAX_NON_MEMBERS;
    }

    /** Records a request of an admitted sender, and returns the consumer for its requests. */
    public Consumer<Message> onRequest(WireHeaders headers) {
        admission.reportProof(headers);
        Peer peer = peers.get().get(headers.envelope().from());
        if (peer != null) {
            return peer.onRequest(headers);
        }
        headers.address()
                .filter(PeerAddresses::isSupported)
                .ifPresent(address -> announce(headers.envelope().from(), address));
        return inbox::receive;
    }

    private void announce(NodeId sender, URI address) {
        synchronized (announced) {
            announced.remove(sender);
            announced.put(sender, address);
            if (announced.size() > MAX_NON_MEMBERS) {
                announced.remove(announced.keySet().iterator().next());
            }
        }
    }

    /** Returns the address that a sender announced while it was no member. */
    public Optional<URI> announced(NodeId sender) {
        synchronized (announced) {
            return Optional.ofNullable(announced.get(sender));
        }
    }

    private Map<NodeId, InboundChannel> of(Lane lane) {
        return lane == Lane.CONTROL ? control : bulk;
    }

    /** Adds a channel; it replaces an older one of the same sender. */
    void add(InboundChannel channel) {
        InboundChannel older = of(channel.lane()).put(channel.sender(), channel);
        if (older != null) {
            older.end(false);
        }
        if (isClosed) {
            channel.end(false);
        }
    }

    void remove(InboundChannel channel, boolean isDisconnect) {
        NodeId from = channel.sender();
        // When a process dies, its operating system closes its connections. The end of a replaced channel is no such
        // sign.
        boolean isCurrent = of(channel.lane()).remove(from, channel);
        if (isCurrent
                && isDisconnect
                && channel.lane() == Lane.CONTROL
                && peers.get().containsKey(from)) {
            inbox.disconnected(from);
        }
    }

    void silent(NodeId sender) {
        if (peers.get().containsKey(sender)) {
            inbox.silent(sender);
        }
    }

    /** Called when a connection that has carried JSON requests of a member was closed. */
    public void jsonConnectionClosed(NodeId sender, Object connection) {
        // A peer that has changed to a link closes these connections, but is alive.
        if (peer(sender).filter(peer -> peer.connections().closed(connection)).isPresent()
                && !control.containsKey(sender)) {
            inbox.disconnected(sender);
        }
    }

    /** Sends a response on the channel of its request, if that is still there. */
    public void respond(Message response) {
        InboundChannel channel = of(Lane.of(response)).get(response.envelope().to());
        if (channel != null) {
            channel.send(response);
        }
    }

    public void close() {
        isClosed = true;
        control.values().forEach(channel -> channel.end(false));
        bulk.values().forEach(channel -> channel.end(false));
    }
}
