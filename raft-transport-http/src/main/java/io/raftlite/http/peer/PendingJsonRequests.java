package io.raftlite.http.peer;

import io.raftlite.Envelope;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.http.admission.LocalHandshake;
import io.raftlite.http.codec.JsonEncoder;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.Rpc;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Lane;
import io.raftlite.http.link.Timeouts;
import io.raftlite.http.socket.Responder;
import io.undertow.server.HttpServerExchange;
import io.undertow.util.StatusCodes;
import io.undertow.util.WorkerUtils;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.xnio.XnioExecutor;

/**
 * The JSON requests that wait for the core's response. They are bounded in time, because the core may drop a message, and in
 * number: for each sender and lane, so that many appends never displace a vote request. Thread-safe.
 */
public final class PendingJsonRequests {
    private static final int MAX_CONTROL = 32;
    private static final int MAX_APPENDS = 256;

    /** The values that a request and its response share. */
    private record Key(NodeId from, Rpc rpc, long nonce) {}

    /** @param member {@link NodeId#NONE} for all senders that are no members, for example people with curl */
    private record Quota(NodeId member, Lane lane) {}

    private record Pending(HttpServerExchange exchange, Quota quota, long term, XnioExecutor.Key timeout) {}

    private final LocalHandshake self;
    private final Timeouts timeouts;

    /** The pending requests, the oldest first. */
    private final Map<Key, Pending> open = new LinkedHashMap<>();

    /** Lets the responses of a node without JSON requests skip the lock. */
    private volatile boolean isUsed;

    public PendingJsonRequests(LocalHandshake self, Timeouts timeouts) {
        this.self = self;
        this.timeouts = timeouts;
    }

    /** Adds a request, and ends the oldest one if there are too many. */
    public synchronized void add(HttpServerExchange exchange, Message request, boolean isOfMember) {
        Key key = new Key(
                request.envelope().from(), Rpc.of(request), request.envelope().nonce());
        Quota quota = new Quota(isOfMember ? key.from : NodeId.NONE, Lane.of(request));
        List<Key> others = open.entrySet().stream()
                .filter(other -> other.getValue().quota.equals(quota))
                .map(Map.Entry::getKey)
                .toList();
        // The same key twice comes from a person or a node whose disk was wiped: only the newer one can get a response.
        if (!refuse(key, Refusal.replaced())
                && others.size() >= (quota.lane == Lane.BULK ? MAX_APPENDS : MAX_CONTROL)) {
            refuse(others.get(0), Refusal.replaced());
        }
        XnioExecutor.Key timeout = WorkerUtils.executeAfter(
                exchange.getIoThread(),
                () -> end(key, late -> Responder.noResponse(late.exchange)),
                timeouts.hold(quota.lane).toNanos(),
                TimeUnit.NANOSECONDS);
        open.put(key, new Pending(exchange, quota, request.term(), timeout));
        isUsed = true;
    }

    /** Sends a response, and returns whether its request was here. */
    public boolean respond(Message response) {
        if (!isUsed) {
            return false;
        }
        Envelope envelope = response.envelope();
        return end(new Key(envelope.to(), Rpc.of(response), envelope.nonce()), request -> send(request, response));
    }

    private void send(Pending request, Message response) {
        Responder.identify(request.exchange, self.headers(response.envelope(), WireHeaders.UNBOUND));
        ByteBuffer body = ByteBuffer.wrap(JsonEncoder.encode(response, request.term));
        Responder.send(request.exchange, StatusCodes.OK, JsonEncoder.CONTENT_TYPE, body);
    }

    private boolean refuse(Key key, Refusal refusal) {
        return end(key, request -> Responder.refuse(request.exchange, refusal));
    }

    private synchronized boolean end(Key key, Consumer<Pending> response) {
        Pending request = open.remove(key);
        isUsed = !open.isEmpty();
        if (request != null) {
            request.timeout.remove();
            Responder.onIoThread(request.exchange, () -> response.accept(request));
        }
        return request != null;
    }

    public synchronized void close() {
        List.copyOf(open.keySet()).forEach(key -> refuse(key, Refusal.stopping()));
    }
}
