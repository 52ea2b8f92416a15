package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.jvm.SimConnection;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimJvm;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A connection of a {@link ClientRun}. It shows the requests of a client to the checkers, and injects the {@link ClientLosses}. */
final class ClientConnection extends SimConnection {
    private static final long TIMEOUT_NANOS = 10 * SECOND;

    private final ClientRun run;
    private final StoreHost node;

    /** Null if a node or the operator has opened the connection. */
    private final ClientHost client;

    private final boolean wasAccepted = isServed();

    /** The last request or batch, as one text. */
    private String request = "";

    private Consumer<SimHttp.Reply> judge = part -> {};
    private long sentNanos;

    /** Whether the last response is complete, and nothing was sent since. */
    private boolean isIdle;

    /** Whether nothing more reaches the opener, as after a firewall has forgotten the connection. */
    private boolean isDeaf;

    /** Until when a request may follow a lost or late message here, without any fault of the client. */
    private long stalledUntilNanos;

    ClientConnection(ClientRun run, SimJvm opener, NodeId address, StoreHost node) {
        super(run, opener, address, node);
        this.run = run;
        this.node = node;
        this.client = opener.host() instanceof ClientHost own ? own : null;
    }

    @Override
    protected void transmit(SimHttp.Message next) {
        request = next.method() + " " + next.target() + " " + text(next.body());
        sentNanos = run.now();
        if (strikesAtProxy(ClientSituation.PROXY_REFUSED)) {
            respondAsProxy(403);
        } else if (client != null && client.sessionFaults().refuses(next)) {
            sendBack(0, SessionFaults.QUOTA_USED_UP, true);
        } else {
            if (run.second().has(node) && !run.second().has(opener.host())) {
                judge = run.second().judge(request);
            }
            run.count(ClientSituation.REQUEST_FORWARDED, next.target().contains("/forward/"));
            super.transmit(next);
        }
    }

    @Override
    protected void write(byte[] bytes) {
        run.count(ClientSituation.BATCH_ON_A_STREAM, true);
        request = text(bytes);
        super.write(bytes);
    }

    @Override
    protected long requestDelay() {
        isIdle = false;
        if (client == null) {
            return 0;
        }
        client.cost().sends();
        client.callCost().sends(node, request);
        run.staleReads().sends(client, address(), request);
        client.sends(request);
        run.count(
                ClientSituation.LOST_PLACE_SOUGHT,
                ClientLosses.SEEKS_A_PLACE.matcher(request).find());
        run.progress().contacts(client, node, request);
        if ((wasAccepted && !isServed()) || run.now() < stalledUntilNanos) {
            // A power loss leaves idle connections half open, so the next request on each is lost. So are those
            // that follow a lost or late message on a stream: until its timeout, a write without a session cannot
            // tell a loss from a slow node.
            run.progress().lost(client);
        }
        long lateNanos = client.losses().lateNanos(ClientSituation.REQUEST_LATE, request);
        stall(lateNanos);
        return lateNanos;
    }

    @Override
    protected void respond(SimHttp.Reply part, boolean isLast) {
        judge.accept(part);
        run.count(
                ClientSituation.WATCH_REFUSED_BY_A_REMOVED_NODE,
                address().equals(SimBalancer.ID)
                        && request.contains(ApiRoute.SUBSCRIPTIONS.path())
                        && part.status() == 503
                        && "close".equals(part.headers().get("Connection")));
        if (client == null || isClosed() || !isServed()) {
            super.respond(part, isLast);
            return;
        }
        if (!isDeaf && !hasResponded() && strikesAtProxy(ClientSituation.PROXY_HID_THE_RESPONSE)) {
            respondAsProxy(502);
        }
        if (isDeaf || part.status() <= 0) {
            reset();
            return;
        }
        boolean breaks = client.losses().strikes(ClientSituation.RESPONSE_RESET, request);
        isDeaf = client.losses().strikes(ClientSituation.RESPONSE_LOST, request);
        long lateNanos = client.losses().lateNanos(ClientSituation.RESPONSE_LATE, request);
        stall(isDeaf ? TIMEOUT_NANOS : lateNanos);
        if (breaks) {
            reset();
        } else if (!isDeaf) {
            sendBack(lateNanos, part, isLast);
        }
    }

    @Override
    protected void respondAsProxy(int status) {
        isDeaf = true;
        super.respondAsProxy(status);
    }

    @Override
    protected void receive(SimHttp.Reply part, boolean isLast) {
        if (client != null) {
            client.receives(text(part.body()));
        }
        if (!hasHead() && part.isOk()) {
            run.holders().acknowledged(request, sentNanos);
        }
        isIdle = isLast;
        super.receive(part, isLast);
    }

    @Override
    protected void reset() {
        run.count(ClientSituation.IDLE_CONNECTION_RESET_BY_A_KILLED_NODE, client != null && isIdle && !isServed());
        if (!isDeaf) {
            super.reset();
        }
    }

    private boolean strikesAtProxy(ClientSituation loss) {
        return client != null
                && address().equals(SimBalancer.ID)
                && client.losses().strikesAtProxy(loss, request);
    }

    private void stall(long nanos) {
        stalledUntilNanos = Math.max(stalledUntilNanos, run.now() + Math.min(nanos, TIMEOUT_NANOS));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
