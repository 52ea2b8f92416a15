package io.raftlite.sim;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.Status;
import io.raftlite.driver.MemberStorage;
import io.raftlite.node.SimulatedEngine;
import io.raftlite.node.SimulatedHost;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.node.storage.SnapshotFiles;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Storage;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimSockets;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** One group in one process of a {@link SimHost}: the production engine, between the clients and the checker of its group. */
final class GroupProcess implements SimProcess, SimulatedEngine.Monitor {
    /** The node, process and simulation in which a group runs. */
    record GroupContext(
            EngineCluster world, SimHost host, SimJvm jvm, SimulatedHost shared, Simulation group, SimServer server) {
        /** Runs a check, unless the process has ended. Its failure ends the run, whatever the production code catches. */
        void check(Runnable check) {
            if (!jvm.hasEnded()) {
                try {
                    check.run();
                } catch (RuntimeException violation) {
                    throw SimJvm.fail(group.failures().withReport(violation));
                }
            }
        }
    }

    /** How late a group's step may be: far more than the delays of all threads in a round. */
    private static final long MAX_STEP_DELAY_NANOS = 30 * FaultContext.MILLI;

    private final GroupContext context;
    private final Simulation group;
    private final SimServer server;
    private final String name;
    private final StateMachine machine;
    private final DataDirectory data;
    private final SimulatedEngine engine;
    private int applying;

    /** When the group's next step is due, for input or for a deadline; in simulated time. */
    private long stepDueNanos = Long.MAX_VALUE;

    /** The end of the last pause that had begun at the last step. */
    private long pausedUntilNanos;

    GroupProcess(GroupContext context, RaftConfig config, DataDirectory data) {
        this.context = context;
        this.group = context.group;
        this.server = context.server;
        this.data = data;
        this.name = config.cluster();
        this.machine = group.newMachine();
        RecoveredState recovered = data.log().recovered();
        context.check(() -> {
            // A snapshot may have become durable just before a crash, without a notification.
            server.storage().snapshots().recordDurable(recovered.base());
            server.storage().recovered(recovered);
        });
        SimulatedEngine.Parts parts = new SimulatedEngine.Parts(
                config,
                context.host.clock(),
                withLog(DiskStorage.of(data), new CheckedLog(context, data.log())),
                new FileFetcher(context, this),
                new ReportingMachine(
                        new CheckedMachine(server.checked(), group.checker(), machine),
                        violation -> context.check(() -> {
                            throw violation;
                        })),
                // The shorter request timeout ends before the clients give up, so that they see its outcome.
                Duration.ofMillis(context.jvm.random().oneOf(List.of(300, 2_000))));
        this.engine = new SimulatedEngine(context.shared, parts, Registers.get("n"), this);
    }

    /** Returns the storage with another log. A proxy also forwards each default method that the interface gains. */
    private static MemberStorage withLog(MemberStorage storage, Storage log) {
        InvocationHandler forward = (proxy, method, arguments) -> {
            try {
                return method.getName().equals("log") ? log : method.invoke(storage, arguments);
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            }
        };
        return (MemberStorage) Proxy.newProxyInstance(
                MemberStorage.class.getClassLoader(), new Class<?>[] {MemberStorage.class}, forward);
    }

    GroupContext context() {
        return context;
    }

    SnapshotFiles snapshots() {
        return data.log().snapshots();
    }

    @Override
    public void start() {
        context.jvm.run(engine::start);
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public boolean isIdle() {
        return applying == 0;
    }

    @Override
    public void applying(int change) {
        applying += change;
    }

    @Override
    public void perform(Consumer<Replica> action, Supplier<String> text, long fingerprint) {
        enter(text, fingerprint, () -> engine.request(action));
    }

    private void enter(Supplier<String> text, long fingerprint, Runnable task) {
        // Schedule the task instead of running it, because a client's callback may run in the middle of another task.
        context.jvm.enterIn(0, () -> {
            group.recordEvent(server, fingerprint, text);
            task.run();
        });
    }

    @Override
    public void submit(ByteBuffer command, Origin origin, CompletableFuture<Applied> result) {
        call("a client submits to ", result, calls -> {
            if (calls == engine.requests()) {
                return calls.execute("", command, origin);
            }
            // The node gives an anonymous command a sequence number itself, and retries it.
            return origin instanceof Origin.Anonymous ? calls.submit(command) : calls.submit(command, origin);
        });
    }

    @Override
    public void register(CompletableFuture<Applied> result) {
        call("a client registers at ", result, Calls::register);
    }

    @Override
    public void read(ByteBuffer query, Consistency consistency, long minIndex, CompletableFuture<Applied> result) {
        call("a client reads from ", result, calls -> calls.read(query, consistency, minIndex));
    }

    /** Makes a call that chooses its own way into the engine. */
    CompletableFuture<Applied> call(Function<SimulatedEngine, CompletableFuture<Applied>> call) {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        call("the program calls ", result, anyCalls -> call.apply(engine));
        return result;
    }

    /** Makes a call as the program of the node does, or as an HTTP request. */
    private void call(
            String description, CompletableFuture<Applied> result, Function<Calls, CompletableFuture<Applied>> call) {
        enter(() -> description + server.id(), 4, () -> {
            Calls calls = context.jvm.random().happens(0.5) ? engine.program() : engine.requests();
            var _ = call.apply(calls).whenComplete((applied, failure) -> {
                if (failure == null) {
                    result.complete(applied);
                } else {
                    result.completeExceptionally(Calls.reason(failure));
                }
            });
        });
    }

    @Override
    public void sends(Message message) {
        context.check(() -> {
            group.observers().publish(one -> one.onSend(server, message));
        });
    }

    @Override
    public void receives(Message message) {
        stepDueNanos = Math.min(stepDueNanos, group.now());
        note(message.term(), () -> EventTrace.text(message));
        context.check(() -> group.observers().publish(one -> one.onReceive(server, message)));
    }

    @Override
    public void reports(String event) {
        note(2, () -> server.id() + " " + event);
    }

    private void note(long fingerprint, Supplier<String> text) {
        context.check(() -> group.recordEvent(server, fingerprint, text));
    }

    @Override
    public void takesCalls(NodeId from) {
        context.world.count(EngineSituation.FORWARDED_COMMAND, true);
        // The hard case of forwarding is a command that is executed, and whose result is lost.
        Lots random = context.jvm.random();
        if (context.world.hasFaults()
                && random.happens(10 * context.world.connections().resets())) {
            context.world
                    .sockets()
                    .opened(from, server.id())
                    .forEach(socket -> socket.peer().resetAfter(random.between(0, 40), false));
        }
    }

    @Override
    public URI address(NodeId member) {
        return SimSockets.address(member, name);
    }

    @Override
    public void stepped(Replica replica, Status status) {
        context.check(() -> {
            context.world.count(EngineSituation.FULL_DISK_WAITED_OUT, data.log().isFull());
            requirePrompt(replica);
            replica.check();
            server.recordIteration(status, replica.halted().isPresent());
            context.host.stepped(server);
        });
    }

    /** Checks that the event loop runs a group's step in time; the next heartbeat would hide a missed wake-up. */
    private void requirePrompt(Replica replica) {
        long lateNanos = lateNanos(group.now(), stepDueNanos, pausedUntilNanos, context.host.pausedUntilNanos());
        SafetyChecker.require(
                lateNanos <= MAX_STEP_DELAY_NANOS,
                () -> "a group waits too long for its step: " + lateNanos / FaultContext.MILLI + " ms at " + server);
        // Without leases, clocks jump, and timers may be late for that reason.
        long deadlineNanos = context.host.clock().simulatedTimeOf(replica.nextDeadlineNanos());
        boolean isCertain =
                context.world.settings().leases() && deadlineNanos - group.now() < 1_000 * FaultContext.MILLI;
        stepDueNanos = isCertain ? deadlineNanos : Long.MAX_VALUE;
        pausedUntilNanos = context.host.pausedUntilNanos();
    }

    /**
     * Returns how late a step is, apart from pauses of its process.
     *
     * @param knownPauseEnd the end of the last pause that had begun at the step before, perhaps within that step
     * @param pauseEnd the end of the last pause
     */
    static long lateNanos(long now, long due, long knownPauseEnd, long pauseEnd) {
        return pauseEnd != knownPauseEnd ? 0 : now - Math.max(due, pauseEnd);
    }

    @Override
    public void halted(Throwable cause) {
        context.check(() -> {
            if (!context.host.volume().hasFailed() || cause instanceof SimulationException) {
                throw new SimulationException(server.id() + " halted: " + cause.getMessage(), cause);
            }
            group.recordEvent(server, "halts: " + cause.getMessage());
            context.world.count(
                    EngineSituation.HALT_AFTER_FAILED_FSYNC,
                    context.host.volume().hasFailedSync());
            context.host.halted(context.jvm);
        });
    }

    @Override
    public void end() {
        context.host.crash();
    }
}
