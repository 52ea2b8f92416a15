package io.raftlite.sim;

import static io.raftlite.sim.FaultContext.MILLI;
import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks.End;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import okhttp3.Call;
import okhttp3.ConnectionPool;
import okhttp3.Dispatcher;
import okhttp3.Request;

/** The HTTP calls and connections of a {@link ClientRun}, with a simple model of OkHttp's pool. */
final class SimConnections {
    private static final long MAX_IDLE_NANOS = 60 * SECOND;

    /** OkHttp checks a connection before a write only after this idle time. */
    private static final long CHECKED_IDLE_NANOS = 10 * SECOND;

    private final ClientRun run;
    private final SimBalancer balancer;
    private final List<SimCall> calls = new ArrayList<>();

    /** The oldest first, as OkHttp takes them. */
    private final List<SimConnection> connections = new ArrayList<>();

    SimConnections(ClientRun run, Lots random) {
        this.run = run;
        this.balancer = new SimBalancer(run, random);
    }

    SimCall begin(Call call) {
        calls.removeIf(SimCall::hasEnded);
        SimCall begun = new SimCall(this, call);
        calls.add(begun);
        return begun;
    }

    void cancelAll(Dispatcher dispatcher) {
        List.copyOf(calls).forEach(call -> call.cancelIfOf(dispatcher));
    }

    void evictAll(ConnectionPool pool) {
        connections.stream().filter(one -> one.isIdleIn(pool)).forEach(SimConnection::close);
    }

    /** Returns a connection from the pool, or opens one; blocks. */
    SimConnection acquire(SimCall call, Request request) throws IOException {
        NodeId address = SimSockets.node(request.url().host());
        ConnectionPool pool = call.client().connectionPool();
        connections.removeIf(SimConnection::isOver);
        for (SimConnection idle : connections) {
            if (idle.isIdleIn(pool) && idle.address().equals(address)) {
                if (isUsable(idle, request)) {
                    return idle.take();
                }
                idle.close();
            }
        }
        SimConnection opened = new SimConnection(run, pool, address, connect(call, request, address));
        connections.add(opened);
        return opened;
    }

    /** The pools of nodes keep no connection for long, so they seldom have a broken one. */
    private static boolean isUsable(SimConnection idle, Request request) {
        boolean isChecked = SimJvm.current().host() instanceof StoreHost
                || (idle.idleNanos() >= CHECKED_IDLE_NANOS && !request.method().equals("GET"));
        return idle.idleNanos() < MAX_IDLE_NANOS && !(isChecked && idle.isBroken());
    }

    /** Returns the node at the other end. The kernel of a node that hangs accepts connections. */
    private StoreHost connect(SimCall call, Request request, NodeId address) throws IOException {
        SimJvm jvm = SimJvm.current();
        if (jvm.host() instanceof ClientHost client) {
            client.cost().connects();
        }
        if (address.equals(SimBalancer.ID)) {
            return balancer.choose(jvm.host().id(), request);
        }
        StoreHost node = (StoreHost) run.host(run.resolve(jvm.host(), address));
        Optional<End> failure = run.sockets().failure(jvm.host().id(), node.id());
        if (failure.isEmpty()) {
            return node;
        }
        if (jvm.host() instanceof ClientHost client) {
            run.progress().contacts(client, node, request.url().encodedPath());
            client.callCost().probes(node);
        }
        jvm.host()
                .note(() ->
                        "cannot connect to " + address + " for " + request.url().encodedPath());
        if (failure.get() == End.REFUSED) {
            jvm.sleep(MILLI);
            throw new ConnectException("Connection refused");
        }
        jvm.await(call::isCanceled, call.client().connectTimeoutMillis() * MILLI);
        throw call.isCanceled() ? new IOException("Canceled") : new SocketTimeoutException("Connect timed out");
    }

    boolean hasSubscriptionAt(StoreHost node, String path) {
        return connections.stream().anyMatch(connection -> connection.isSubscribedAt(node, path));
    }

    /** Ends the connections of a process. Its kernel resets them, unless the machine has lost its power. */
    void ended(SimJvm process) {
        List.copyOf(connections).forEach(connection -> connection.ended(process));
    }
}
