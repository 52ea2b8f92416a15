package io.raftlite.node;

import io.raftlite.Bootstrap;
import io.raftlite.Clock;
import io.raftlite.Handshake;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.Transport;
import io.raftlite.bootstrap.BootstrapGuard;
import io.raftlite.bootstrap.Decision;
import io.raftlite.bootstrap.Evidence;
import io.raftlite.bootstrap.EvidenceListener;
import io.raftlite.bootstrap.LocalState;
import io.raftlite.bootstrap.MemberBootstrap;
import io.raftlite.bootstrap.PeerDisk;
import io.raftlite.bootstrap.Reason;
import io.raftlite.bootstrap.RecoveryNotice;
import io.raftlite.common.SerialExecutor;
import io.raftlite.common.Timer;
import io.raftlite.driver.MemberAssembly;
import io.raftlite.driver.MemberStorage;
import io.raftlite.http.ByteBudget;
import io.raftlite.http.CallException;
import io.raftlite.http.Callee;
import io.raftlite.http.HttpTransport;
import io.raftlite.http.Identity;
import io.raftlite.http.Inbox;
import io.raftlite.http.LeaderCalls;
import io.raftlite.http.PeerCalls;
import io.raftlite.http.Wire;
import io.raftlite.node.calls.Call;
import io.raftlite.node.calls.CallContext;
import io.raftlite.node.calls.CallReader;
import io.raftlite.node.calls.CallRequest;
import io.raftlite.node.calls.CallWriter;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.node.calls.ResultReceiver;
import io.raftlite.node.calls.ResultRelay;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.EventLoop;
import io.raftlite.node.engine.NodeCalls;
import io.raftlite.node.engine.StatusMonitor;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.LogLimit;
import io.raftlite.replica.Replica;
import io.raftlite.replica.SnapshotFetcher;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.ProgramGuard;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Wires one group around its {@link MemberAssembly} as {@link Engine} and {@link NodeCalls} do, but without HTTP and metrics. It runs in a
 * simulated process only.
 */
public final class SimulatedEngine implements CallContext, Callee, Inbox {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(6);

    /** Sees what the simulation must check. */
    public interface Monitor {
        void sends(Message message);

        void receives(Message message);

        /** Receives what the transport reports about a peer. */
        void reports(String event);

        void stepped(Replica replica, Status status);

        void halted(Throwable cause);

        /** Receives 1 when the state machine gets a task, and -1 when that is done. */
        void applying(int change);

        void takesCalls(NodeId from);

        URI address(NodeId member);
    }

    /**
     * What a group gets from outside.
     *
     * @param timeout that of the calls of the program
     */
    public record Parts(
            RaftConfig config,
            Clock clock,
            MemberStorage storage,
            SnapshotFetcher fetcher,
            StateMachine machine,
            Duration timeout) {}

    private final Monitor monitor;
    private final Clock clock;
    private final Executor background;
    private final EventLoop loop;
    private final MemberAssembly member;
    private final StatusMonitor watch;
    private final HttpTransport transport;
    private final ByteBudget results = new ByteBudget(1 << 20);
    private final PeerCalls peers;
    private final Calls program;
    private final Calls requests;

    /** A query that the state machine accepts. */
    private final ByteBuffer nothing;

    private long threadId;

    public SimulatedEngine(SimulatedHost host, Parts parts, ByteBuffer nothing, Monitor monitor) {
        this.monitor = monitor;
        this.nothing = nothing;
        this.clock = parts.clock;
        this.background = host.workers();
        this.loop = new EventLoop(host.loop(), message -> true, this::publish, late -> {}, monitor::halted);
        RaftConfig config = parts.config;
        Identity identity =
                new Identity(config.cluster(), config.self(), config.self().value(), config.incarnation());
        this.transport = new HttpTransport(identity, Map.of(), host.links(), config.cluster(), Wire.STREAM);
        transport.addresses(monitor.address(config.self()), Map.of());
        SerialExecutor applier = new SerialExecutor(host.workers());
        Executor counted = task -> {
            monitor.applying(1);
            applier.execute(() -> {
                task.run();
                monitor.applying(-1);
            });
        };
        Transport messages = message -> {
            monitor.sends(message);
            transport.send(message);
        };
        BootstrapHost bootstrap = new BootstrapHost();
        this.member = new MemberAssembly(
                new MemberAssembly.Parts(
                        config,
                        parts.storage.initial().orElseThrow(),
                        parts.storage,
                        parts.machine,
                        messages,
                        parts.fetcher,
                        bootstrap,
                        new Replica.Options(LogLimit.NONE, Optional.empty())),
                new MemberAssembly.Threads(loop, counted, applier, clock),
                ProgramGuard.Start.unrecorded(MemberAssembly.programOf(parts.machine, false), 1));
        transport.reportTo(bootstrap);
        this.watch = new StatusMonitor(member.replica().status(), background);
        Duration electionTimeout = config.electionTimeout();
        LeaderCalls inFlight = new LeaderCalls(
                leader -> awaitLeaderOtherThan(leader, electionTimeout.multipliedBy(2))
                        .thenApply(status -> !status.leader().equals(leader)),
                electionTimeout.dividedBy(2));
        this.peers = transport.calls(CALL_TIMEOUT, results, inFlight);
        this.program = Calls.ofProgram(this, parts.timeout, new FutureCompleter(Runnable::run), false);
        this.requests = Calls.ofRequests(this, electionTimeout.multipliedBy(2));
    }

    public void start() {
        member.start();
        transport.callHandler(this, results);
        transport.handler(this);
    }

    private void publish(Status status) {
        monitor.stepped(member.replica(), status);
        transport.follow(status, peer -> monitor.address(peer.id()));
        watch.publish(status);
    }

    /** Returns the calls of the program in which the node runs. */
    public Calls program() {
        return program;
    }

    /** Submits a command as one of the program's threads. They all share a queue, which is the hard case. */
    public CompletableFuture<Applied> submitFrom(int thread, ByteBuffer command) {
        threadId = 64L * thread;
        try {
            return program.submit(command);
        } finally {
            threadId = 0;
        }
    }

    @Override
    public long threadId() {
        return threadId;
    }

    /** Returns the calls of HTTP requests. */
    public Calls requests() {
        return requests;
    }

    /** Runs an action in the next step of the group. */
    public void request(Consumer<Replica> action) {
        loop.request(action, refused -> {});
    }

    @Override
    public void receive(Message message) {
        monitor.receives(message);
        loop.receive(message);
    }

    @Override
    public void disconnected(NodeId peer) {
        monitor.reports("lost its connection to " + peer);
        loop.disconnected(peer);
    }

    @Override
    public void silent(NodeId peer) {
        monitor.reports("hears nothing from " + peer);
        loop.silent(peer);
    }

    @Override
    public void unreachable(NodeId peer) {
        monitor.reports("cannot connect to " + peer);
        loop.unreachable(peer);
    }

    @Override
    public CompletableFuture<ByteBuffer> take(NodeId from, ByteBuffer body, ByteBudget.Share memory) {
        monitor.takesCalls(from);
        Status status = status();
        List<CompletableFuture<Applied>> outcomes = new ArrayList<>();
        for (Call call : CallReader.calls(body)) {
            outcomes.add(
                    status.isLeader()
                            ? execute(call)
                            : CompletableFuture.failedFuture(new RaftException.NotLeader(status.leader())));
        }
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .handle((done, failure) -> CallWriter.results(outcomes));
    }

    @Override
    public CompletableFuture<List<CompletableFuture<Applied>>> send(NodeId leader, List<Call> calls) {
        return peers.call(leader, CallWriter.calls(calls)).handle((response, failure) -> {
            if (response != null) {
                return CallReader.results(response, calls.size());
            }
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            RaftException reason = cause instanceof CallException call && !call.isSent()
                    ? new RaftException.NotLeader(NodeId.NONE)
                    : new RaftException.OutcomeUnknown("the leader did not respond: " + failure);
            return calls.stream()
                    .map(call -> CompletableFuture.<Applied>failedFuture(reason))
                    .toList();
        });
    }

    @Override
    public Status status() {
        return watch.status();
    }

    @Override
    public CompletableFuture<Status> awaitLeaderOtherThan(NodeId known, Duration limit) {
        if (status().asleep()) {
            var _ = execute(new Call.Read(nothing, Consistency.LINEARIZABLE, 0));
        }
        return watch.await(status -> !status.leader().equals(known), limit);
    }

    @Override
    public Optional<RaftException> refusal(ByteBuffer command) {
        return Optional.empty();
    }

    @Override
    public CompletableFuture<Applied> execute(Call call) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        execute(List.of(new CallRequest(call, ResultReceiver.completing(result))));
        return result;
    }

    @Override
    public void execute(List<CallRequest> together) {
        loop.request(
                own -> together.forEach(one -> one.call().execute(own, new ResultRelay(one.result()))),
                refused -> together.forEach(one -> one.result().onFailure(refused)));
    }

    @Override
    public RaftException stopped() {
        return new RaftException.NodeStopped("this node has stopped");
    }

    @Override
    public long nanoTime() {
        return clock.nanoTime();
    }

    @Override
    public void later(Duration pause, Runnable task) {
        Timer.OF_NODES.after(pause, background, task);
    }

    /** Connects the bootstrap rule with the transport, for a group without a catalog and without a backup. */
    private final class BootstrapHost implements MemberBootstrap.Host, EvidenceListener {
        @Override
        public void onResponse(NodeId founder, Evidence evidence) {
            loop.execute(() -> member.bootstrap().onResponse(founder, evidence));
        }

        @Override
        public void onCall(NodeId caller, Evidence evidence) {
            loop.execute(() -> member.bootstrap().onCall(caller, evidence));
        }

        @Override
        public void onDisk(NodeId peer, PeerDisk disk) {
            loop.execute(() -> member.bootstrap().recovery().onDisk(peer, disk));
        }

        @Override
        public void onOverruled(NodeId peer, long survivorDisk) {
            loop.execute(() -> member.bootstrap().recovery().onOverruled(peer, survivorDisk));
        }

        @Override
        public void onBar(Handshake caller) {
            loop.call(replica -> replica.committedAt(caller));
        }

        @Override
        public Bootstrap policy() {
            return Bootstrap.MAJORITY;
        }

        @Override
        public LocalState.Origin origin(Status status) {
            return LocalState.Origin.NOTHING;
        }

        @Override
        public void ask() {
            transport.askForEvidence();
        }

        @Override
        public boolean reportsDisks() {
            return true;
        }

        @Override
        public void askMembers(RecoveryNotice notice) {
            transport.diskProbe().askMembers(notice);
        }

        @Override
        public BootstrapGuard.Timeouts timeouts() {
            return transport.evidenceTimeouts();
        }

        @Override
        public boolean needsPermit() {
            return false;
        }

        @Override
        public RuntimeException cause(Decision decision, Evidence witness) {
            return new IllegalStateException(decision.describe());
        }

        @Override
        public String advice(Reason reason) {
            return "wait for the operator";
        }
    }
}
