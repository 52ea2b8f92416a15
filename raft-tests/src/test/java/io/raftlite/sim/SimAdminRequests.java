package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.client.KeyChange;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.Watch;
import io.raftlite.client.admin.AdminRequests;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Deadline;
import io.raftlite.client.http.Endpoints;
import io.raftlite.client.http.HttpFailure;
import io.raftlite.client.http.NodeResponse;
import io.raftlite.client.http.ProgressListener;
import io.raftlite.client.http.StreamingCall;
import io.raftlite.client.text.Endpoint;
import io.raftlite.protocol.ApiRoute;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import okio.Buffer;

/** Carries the requests of the shipped {@code client.admin} over the simulated network, with the delays of a {@link LifecycleClient}. */
final class SimAdminRequests implements AdminRequests {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final LifecycleRun run;
    private final SimJvm jvm;
    private final Lots random;
    private final Endpoints endpoints;
    private final BooleanSupplier isInterrupted;
    private Optional<URI> leader = Optional.empty();

    SimAdminRequests(LifecycleRun run, SimJvm jvm, Lots random, List<URI> nodes, BooleanSupplier isInterrupted) {
        this(run, jvm, random, new Endpoints(nodes), isInterrupted);
    }

    private SimAdminRequests(
            LifecycleRun run, SimJvm jvm, Lots random, Endpoints endpoints, BooleanSupplier isInterrupted) {
        this.run = run;
        this.jvm = jvm;
        this.random = random;
        this.endpoints = endpoints;
        this.isInterrupted = isInterrupted;
    }

    @Override
    public Duration timeout() {
        return TIMEOUT;
    }

    @Override
    public Endpoints endpoints() {
        return endpoints;
    }

    @Override
    public Optional<URI> leader() {
        return leader;
    }

    @Override
    public List<URI> nodesInOrder() {
        return endpoints.all();
    }

    @Override
    public void setLeader(URI node) {
        leader = Optional.of(node);
    }

    @Override
    public CompletableFuture<NodeResponse> send(ClientRequest request, Deadline deadline) {
        long timeoutNanos = deadline.left().toNanos();
        return inThread(() ->
                repeat(request, timeoutNanos, () -> leader.orElseGet(() -> random.oneOf(endpoints.withOtherNodes()))));
    }

    @Override
    public CompletableFuture<NodeResponse> send(URI node, ClientRequest request) {
        return inThread(() -> repeat(request, TIMEOUT.toNanos(), () -> node));
    }

    /** The twin of {@code LeaderRequest}: it repeats a request unless that might do a change twice. */
    private NodeResponse repeat(ClientRequest request, long timeoutNanos, Supplier<URI> nodes) {
        long deadlineNanos = run.eventQueue().now() + timeoutNanos;
        Set<URI> withoutGroup = new HashSet<>();
        do {
            if (request.isWrite() && isInterrupted.getAsBoolean()) {
                throw new Unavailable("the operator has interrupted it", "closed", "");
            }
            URI node = nodes.get();
            SimHttp.Reply reply = run.operator().client().attempt(node, request);
            NodeResponse response = response(node, reply);
            if (response.isFromNode()) {
                return response;
            }
            leader = leader.filter(known -> !known.equals(node));
            endpoints.add(response.otherNodes());
            Optional<NodeResponse.Problem> problem = response.problem();
            if (response.code().equals("no-group")) {
                withoutGroup.add(node);
                if (withoutGroup.containsAll(endpoints.all())) {
                    throw new Refused("the cluster has no such group", "unknown-group", "");
                }
            } else if (response.code().equals("malformed")) {
                throw new InvalidCommand(response.reason(), response.code(), "");
            } else if (problem.isPresent() && reply.status() < 500 && !response.isRetryable()) {
                throw new Refused(response.reason(), response.code(), "");
            } else if (request.isOnce()
                    && !reply.equals(SimHttp.Reply.REFUSED)
                    && problem.filter(NodeResponse.Problem::isNotApplied).isEmpty()) {
                throw new OutcomeUnknown(reply.text(), "outcome-unknown", "");
            }
            run.threads().sleep(random.between(SECOND / 20, SECOND / 2));
        } while (run.eventQueue().now() < deadlineNanos);
        throw new Unavailable("no node has responded to " + request.pathAndQuery(), "unreachable", "");
    }

    private static NodeResponse response(URI node, SimHttp.Reply reply) {
        return new NodeResponse(node, reply.status(), "", reply.text());
    }

    private static NodeResponse requireResponse(URI node, SimHttp.Reply reply) throws HttpFailure {
        if (reply.status() <= 0) {
            throw new HttpFailure(new IOException(reply.text()), !reply.equals(SimHttp.Reply.REFUSED));
        }
        return response(node, reply);
    }

    @Override
    public CompletableFuture<NodeResponse> get(URI node, String path, Duration timeout) {
        return inThread(() -> requireResponse(
                node, run.operator().client().attempt(node, ClientRequest.get(ApiRoute.INDEX, path.substring(1)))));
    }

    @Override
    public Optional<NodeResponse> download(URI node, String path, StreamingCall.Sink sink, ProgressListener progress)
            throws HttpFailure {
        SimHttp.Reply reply = SimJdk.join(inThread(() -> run.backups().download(node)));
        if (!reply.isOk()) {
            return Optional.of(requireResponse(node, reply));
        }
        try {
            sink.take(new Buffer().write(reply.body()), reply.body().length);
        } catch (IOException failure) {
            throw new HttpFailure(failure, true);
        }
        return Optional.empty();
    }

    @Override
    public NodeResponse upload(URI node, String path, Path file, long sizeBytes, ProgressListener progress)
            throws HttpFailure {
        if (isInterrupted.getAsBoolean()) {
            throw new Unavailable("the operator has interrupted it", "closed", "");
        }
        try {
            byte[] backup = SimFiles.readAllBytes(file);
            return requireResponse(
                    node, SimJdk.join(inThread(() -> run.backups().upload(node, path, backup))));
        } catch (HttpFailure failure) {
            throw failure;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private interface Work<T> {
        T run() throws HttpFailure;
    }

    /** Runs the work of the simulator outside of the operator's process, and completes its future in it. */
    private <T> CompletableFuture<T> inThread(Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        run.eventQueue().in(0, () -> {
            try {
                T value = work.run();
                jvm.run(() -> result.complete(value));
            } catch (RaftClientException | HttpFailure failure) {
                jvm.run(() -> result.completeExceptionally(failure));
            }
        });
        return result;
    }

    @Override
    public Watch watchAllKeys(Consumer<KeyChange> listener) {
        throw new UnsupportedOperationException("these nodes have no store");
    }

    @Override
    public <A, T> CompletableFuture<T> asOneCall(Supplier<CompletableFuture<A>> requests, Function<A, T> result) {
        return requests.get().thenApply(result);
    }

    @Override
    public Executor after(Duration pause) {
        return task -> jvm.enterIn(pause.toNanos(), task);
    }

    @Override
    public ClientRequest ofKnownCluster(ClientRequest request) {
        return request;
    }

    @Override
    public boolean mayBeBalanced(int nodes) {
        return false;
    }

    /** In a lifecycle, an address means the same node everywhere. */
    @Override
    public void onOtherCluster(Consumer<String> listener) {}

    @Override
    public void requireOpen() {}

    @Override
    public AdminRequests group(String name) {
        List<URI> members =
                endpoints.all().stream().map(node -> Endpoint.group(node, name)).toList();
        return new SimAdminRequests(run, jvm, random, endpoints.ofGroup(members), isInterrupted);
    }

    @Override
    public void close() {}
}
