package io.raftlite.client.http;

import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.protocol.Forwarding;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import okhttp3.Call;
import okhttp3.Interceptor;
import okhttp3.Request;
import okhttp3.Response;

/**
 * Decides how a request reaches a member: at its own address, or through a given endpoint, whose node forwards it. A firewall may
 * swallow what is sent to the members, and a write sent there would have an unknown outcome. So an address that the client has
 * learned gets no request until it has responded to a probe. The clients of all groups share this object. Thread-safe.
 */
public final class MemberRoutes implements Interceptor {
    /** How long a request waits for the first probe of an address before it is forwarded. The probe continues. */
    private static final long PROBE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long PROBE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** How often one endpoint is asked to forward a request: a load balancer may choose a node that is down, or of release 1.2. */
    private static final int MAX_ATTEMPTS = 5;

    private static final int MAX_PORTS = 1_024;
    private static final int MAX_PROBLEM_BYTES = 16 << 10;

    /** The tag of a request that may be forwarded. */
    record Destination(URI node, String pathAndQuery) {}

    private enum State {
        UNKNOWN,
        DIRECT,
        SILENT
    }

    /** What is known about the port of one member. */
    private final class Port {
        private volatile State state = State.UNKNOWN;
        private volatile long probedNanos;
        private CompletableFuture<Optional<IOException>> probe = CompletableFuture.completedFuture(Optional.empty());

        /** Starts a probe, unless one is in flight. Its result is the failure, if any. */
        private synchronized CompletableFuture<Optional<IOException>> probe(URI node) {
            if (probe.isDone()) {
                CompletableFuture<Optional<IOException>> result = new CompletableFuture<>();
                probe = result;
                probedNanos = System.nanoTime();
                caller.execute(() -> {
                    Optional<IOException> failure = caller.probe(Endpoint.withoutGroup(node));
                    end(failure, result);
                });
            }
            return probe;
        }

        private synchronized void end(Optional<IOException> failure, CompletableFuture<Optional<IOException>> result) {
            state = failure.isEmpty() ? State.DIRECT : State.SILENT;
            result.complete(failure);
        }

        /** Stops later requests from waiting for a probe that is still in flight. */
        private synchronized void giveUp() {
            if (!probe.isDone()) {
                state = State.SILENT;
            }
        }
    }

    private final HttpCaller caller;
    private final List<URI> given;
    private final Set<String> givenPorts;
    private final boolean usesOnlyGiven;
    private final Map<String, Port> ports = new ConcurrentHashMap<>();

    /** The given ports whose last request has failed. */
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    MemberRoutes(HttpCaller caller, List<URI> given, boolean usesOnlyGiven) {
        this.caller = caller;
        this.given = given.stream().map(Endpoint::withoutGroup).distinct().toList();
        this.givenPorts = given.stream().map(URI::getRawAuthority).collect(Collectors.toUnmodifiableSet());
        this.usesOnlyGiven = usesOnlyGiven;
    }

    /** Returns whether requests for this address are forwarded. If so, it is probed again from time to time, in the background. */
    public boolean isSilent(URI node) {
        if (usesOnlyGiven) {
            return !givenPorts.contains(node.getRawAuthority());
        }
        Port port = ports.get(node.getRawAuthority());
        if (port == null || port.state != State.SILENT) {
            return false;
        }
        if (System.nanoTime() - port.probedNanos >= PROBE_INTERVAL_NANOS) {
            var unused = port.probe(node);
        }
        return true;
    }

    /** Returns whether the given endpoints may be load balancers, so that none of them stands for one of these members. */
    public boolean mayBeBalanced(int members) {
        return usesOnlyGiven || given.size() < members;
    }

    @Override
    public Response intercept(Chain chain) throws IOException {
        Destination to = chain.request().tag(Destination.class);
        if (to == null) {
            return chain.proceed(chain.request());
        }
        if (givenPorts.contains(to.node.getRawAuthority())) {
            return atGiven(chain, to.node, chain.request());
        }
        if (usesOnlyGiven) {
            return forward(chain, to).orElseThrow(() -> new IOException("no endpoint could forward the request"));
        }
        if (ports.size() >= MAX_PORTS) {
            ports.clear();
        }
        Port port = ports.computeIfAbsent(to.node.getRawAuthority(), unused -> new Port());
        if (port.state != State.DIRECT) {
            Optional<Response> forwarded = forwardUnlessReachable(chain, to, port);
            if (forwarded.isPresent()) {
                return forwarded.get();
            }
        }
        try {
            return chain.proceed(chain.request());
        } catch (IOException failure) {
            port.state = State.UNKNOWN;
            throw failure;
        }
    }

    /** Returns nothing if the member responds at its own address, and throws why it does not if no node reaches it either. */
    private Optional<Response> forwardUnlessReachable(Chain chain, Destination to, Port port) throws IOException {
        boolean wasSilent = isSilent(to.node);
        if (!wasSilent) {
            await(port.probe(to.node), chain.call(), PROBE_WAIT_NANOS);
            port.giveUp();
            if (port.state == State.DIRECT) {
                return Optional.empty();
            }
        }
        Optional<Response> forwarded = forward(chain, to);
        if (forwarded.isPresent()) {
            return forwarded;
        }
        // The member may be slow, have been restarted, or be cut off from the other nodes only.
        CompletableFuture<Optional<IOException>> probe = port.probe(to.node);
        await(probe, chain.call(), wasSilent ? 2 * PROBE_WAIT_NANOS : Long.MAX_VALUE);
        Optional<IOException> failure = probe.getNow(Optional.of(new SocketTimeoutException("timeout")));
        if (failure.isPresent()) {
            throw failure.get();
        }
        return Optional.empty();
    }

    /** Waits for a probe, which has a timeout of its own. OkHttp cancels a call at its timeout, but interrupts no thread. */
    private static void await(CompletableFuture<?> probe, Call call, long nanos) throws IOException {
        long begunNanos = System.nanoTime();
        while (!probe.isDone() && System.nanoTime() - begunNanos < nanos && !call.isCanceled()) {
            try {
                probe.get(POLL_NANOS, TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException notYet) {
                // The condition of the loop decides.
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("the thread was interrupted");
            }
        }
    }

    /** Asks one endpoint after the other to forward a request. Returns nothing if the member has certainly not executed it. */
    private Optional<Response> forward(Chain chain, Destination to) throws IOException {
        String member = to.node.getRawAuthority().replace("[", "%5B").replace("]", "%5D");
        String path = ApiRoute.FORWARD.prefix() + member + to.node.getRawPath() + to.pathAndQuery;
        boolean isRead = chain.request().method().equals("GET");
        List<URI> working = given.stream()
                .filter(endpoint -> !failed.contains(endpoint.getRawAuthority()))
                .toList();
        for (URI endpoint : working.isEmpty() ? given : working) {
            for (int i = 0; i < MAX_ATTEMPTS; i++) {
                try {
                    Response response = atGiven(chain, endpoint, caller.redirect(chain.request(), endpoint, path));
                    if (response.header(Forwarding.FORWARDED_HEADER) != null || isFinal(response, isRead)) {
                        return Optional.of(response);
                    }
                    try (response) {
                        if (peek(response).code().equals(ErrorCodes.NOT_FORWARDED)) {
                            break;
                        }
                    }
                } catch (IOException failure) {
                    if (chain.call().isCanceled() || (!isRead && HttpCaller.isSent(chain.call()))) {
                        throw failure;
                    }
                    break;
                }
                HttpCaller.markUnsent(chain.call());
            }
            HttpCaller.markUnsent(chain.call());
        }
        return Optional.empty();
    }

    /**
     * Returns whether the caller needs a response that is not the member's: the client's credentials were refused, or the member
     * may have executed a write. A node before release 1.3 does not know the path.
     */
    private static boolean isFinal(Response response, boolean isRead) throws IOException {
        if (response.code() == 401 || response.code() == 403) {
            return true;
        }
        NodeResponse read = peek(response);
        return !isRead
                && !read.problem().map(NodeResponse.Problem::isNotApplied).orElse(read.isRefusal());
    }

    private static NodeResponse peek(Response response) throws IOException {
        return new NodeResponse(
                response.request().url().uri(),
                response.code(),
                "",
                response.peekBody(MAX_PROBLEM_BYTES).string());
    }

    private Response atGiven(Chain chain, URI endpoint, Request request) throws IOException {
        try {
            Response response = chain.proceed(request);
            failed.remove(endpoint.getRawAuthority());
            return response;
        } catch (IOException failure) {
            failed.add(endpoint.getRawAuthority());
            throw failure;
        }
    }
}
