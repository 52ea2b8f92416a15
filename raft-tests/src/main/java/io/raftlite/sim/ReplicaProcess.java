package io.raftlite.sim;

import io.raftlite.Message;
import io.raftlite.RaftConfig;
import io.raftlite.RecoveredState;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.DurableState;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.LogLimit;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A simulated process that drives the production {@link Replica} with a simple event loop, on simulated storage and
 * network.
 */
final class ReplicaProcess implements SimProcess {
    private static final String OF_EARLIER =
            " (this server runs the earlier release; the later one may change a rule, a command or the state only from a new version on)";

    private final Simulation world;
    private final SimServer server;
    private final StateMachine machine;
    private final Replica replica;
    private final ArrayDeque<Runnable> events = new ArrayDeque<>();
    private final SimSnapshotFetcher fetcher;
    private final Optional<DatabaseProcess> database;
    private final ResourceTracker.Handle openMachine;
    private final ResourceTracker.Handle openSnapshots;
    private int tasks;
    private long lastTaskNanos;
    private boolean inIteration;
    private boolean ended;
    private long wakeAtNanos = Long.MAX_VALUE;

    ReplicaProcess(Simulation world, SimServer server, RaftConfig config, SimSnapshotFetcher fetcher) {
        this.world = world;
        this.server = server;
        this.fetcher = fetcher;
        this.machine = world.machines().create(server, world.committedLog().versions());
        this.openMachine = world.machines().resources().addMachine(machine);
        this.database = machine instanceof DurableStateMachine durable
                ? Optional.of(
                        new DatabaseProcess(world, server, server.storage().database(), durable))
                : Optional.empty();
        RecoveredState recovered = server.storage().recover();
        database.ifPresent(own -> own.open(config, recovered));
        Optional<DurableState> state = database.map(DatabaseProcess::state);
        CheckedMachine checked =
                new CheckedMachine(server.checked(), world.checker(), state.isPresent() ? state.get() : machine);
        this.openSnapshots = world.machines().resources().add(checked::releaseSnapshots);
        this.replica = new Replica(
                config,
                recovered,
                this::send,
                server.clock(),
                server.storage(),
                fetcher,
                new ReportingMachine(checked, this::remember),
                new Replica.Workers(
                        this::enqueue, this::later, task -> world.eventQueue().in(0, task)),
                new Replica.Options(LogLimit.NONE, state));
        server.storage().outdated().ifPresent(replica::markOutdated);
        world.machines().releases().ifPresent(releases -> releases.prepare(world, config, replica));
    }

    @Override
    public void start() {
        if (hasCrashed()) {
            server.crash();
        } else {
            iterate(_ -> {});
        }
    }

    /** A process that crashes within a task still runs to the end of that task, which does not count. */
    private void remember(SimulationException violation) {
        if (!ended && !hasCrashed()) {
            world.failures().remember(new SimulationException(violation.getMessage() + releaseHint(), violation));
        }
    }

    private String releaseHint() {
        boolean isEarlier =
                MachineInvariants.isUnderTest(world.machines().model()) && !MachineInvariants.isUnderTest(machine);
        return isEarlier ? OF_EARLIER : "";
    }

    private boolean hasCrashed() {
        return database.filter(DatabaseProcess::hasCrashed).isPresent();
    }

    @Override
    public Optional<DatabaseProcess> database() {
        return database;
    }

    @Override
    public StateMachine machine() {
        return machine;
    }

    @Override
    public boolean isIdle() {
        return tasks == 0;
    }

    @Override
    public void submit(ByteBuffer command, Origin origin, CompletableFuture<Applied> result) {
        perform(own -> own.submit(command, origin, result), () -> "a client submits to " + server.id(), 4);
    }

    @Override
    public void register(CompletableFuture<Applied> result) {
        perform(own -> own.register(result), () -> "a client registers at " + server.id(), 11);
    }

    @Override
    public void read(ByteBuffer query, Consistency consistency, long minIndex, CompletableFuture<Applied> result) {
        perform(
                own -> {
                    world.observers().publish(one -> one.onRead(server, consistency, result));
                    own.read(query, consistency, minIndex, result);
                },
                () -> "a client reads from " + server.id(),
                5);
    }

    /** Queues an event for the loop, and schedules an iteration if none is running. */
    private void enqueue(Runnable event) {
        world.observers().publish(one -> one.onEnqueue(server));
        events.add(event);
        if (!inIteration && events.size() == 1) {
            world.eventQueue().in(0, () -> perform(_ -> {}, () -> server.id() + " hears what was done", 7));
        }
    }

    private void later(Runnable task) {
        if (server.hangs()) {
            return;
        }
        tasks++;
        // Tasks keep their order when the delay shrinks.
        long delayNanos = world.limits().applyDelay().toNanos() + server.machineDelayNanos();
        lastTaskNanos = Math.max(lastTaskNanos, world.now() + delayNanos);
        world.eventQueue().at(lastTaskNanos, () -> work(task));
    }

    /** Runs a task of the state machine outside of the loop, which handles the result in a later iteration. */
    private void work(Runnable task) {
        unlessPaused(() -> {
            world.recordEvent(server, 8, () -> server.id() + "'s state machine works");
            tasks--;
            database.ifPresentOrElse(own -> own.run(task), task);
            if (hasCrashed()) {
                server.crash();
            }
        });
    }

    private void send(Message message) {
        world.observers().publish(one -> one.onSend(server, message));
        world.send(server, message);
    }

    @Override
    public void perform(Consumer<Replica> action, Supplier<String> text, long fingerprint) {
        unlessPaused(() -> {
            world.recordEvent(server, fingerprint, text);
            iterate(action);
        });
    }

    private void unlessPaused(Runnable action) {
        if (ended) {
            return;
        }
        if (server.isPaused()) {
            world.eventQueue().at(server.pausedUntilNanos(), () -> unlessPaused(action));
        } else {
            action.run();
        }
    }

    /** Runs one iteration of the event loop, as a node does. */
    private void iterate(Consumer<Replica> action) {
        inIteration = true;
        replica.maxRecentKeys(world.maxRecentKeys());
        if (server.wasSuspended()) {
            replica.endLease();
        }
        try {
            action.accept(replica);
        } catch (IllegalStateException broken) {
            if (!server.mayHalt()) {
                throw broken;
            }
            world.coverage().count(Situation.HALT_BETWEEN_HISTORIES);
            server.crash();
            return;
        }
        notifyStep(Observer.StepKind.ACTION);
        do {
            while (!events.isEmpty()) {
                events.remove().run();
                notifyStep(Observer.StepKind.EVENT);
            }
            replica.tick();
            notifyStep(Observer.StepKind.TICK);
            replica.flush();
            notifyStep(Observer.StepKind.FLUSH);
        } while (!events.isEmpty());
        inIteration = false;
        replica.check();
        server.storage().storeOutdated(replica.outdated());
        server.recordIteration(replica.status(), replica.halted().isPresent());
        replica.halted().ifPresentOrElse(this::halt, this::finishIteration);
    }

    private void notifyStep(Observer.StepKind kind) {
        world.observers().publish(one -> one.onStep(server, kind, replica::status));
    }

    /** Returns whether the replica has halted because of a rise that its program does not know, and says so to the operator. */
    private boolean isTooOld(Throwable cause) {
        return world.committedLog().versions().firstUnknownTo(machine.declaredVersions()) != Long.MAX_VALUE
                && String.valueOf(cause.getMessage()).contains("its data is intact");
    }

    private void halt(Throwable cause) {
        if (isTooOld(cause)) {
            world.coverage().count(Situation.HALT_AT_RISE);
            server.end(this);
            var _ = world.machines().migrate(server.id());
            world.eventQueue().in(0, () -> {
                if (!server.isRunning()) {
                    server.start();
                }
            });
            return;
        }
        SafetyChecker.require(
                server.storage().isFailed() || server.isMachineBroken(),
                server.id() + " halted: " + cause.getMessage() + releaseHint());
        server.end(this);
    }

    private void finishIteration() {
        database.ifPresent(DatabaseProcess::check);
        scheduleTick();
        if (server.isLastIteration()) {
            world.eventQueue().in(0, () -> {
                if (!ended && server.isCrashDue()) {
                    server.crash();
                }
            });
        }
    }

    private void scheduleTick() {
        long at = server.clock().simulatedTimeOf(replica.nextDeadlineNanos());
        if (at < wakeAtNanos || wakeAtNanos <= world.now()) {
            wakeAtNanos = at;
            world.eventQueue().at(at, () -> {
                if (wakeAtNanos == at) {
                    wakeAtNanos = Long.MAX_VALUE;
                    perform(Replica::tick, () -> server.id() + " wakes", 6);
                }
            });
        }
    }

    @Override
    public void end() {
        fetcher.stop();
        server.storage().crash();
        ended = true;
        events.clear();
        openSnapshots.close();
        openMachine.close();
        database.ifPresent(DatabaseProcess::end);
    }
}
