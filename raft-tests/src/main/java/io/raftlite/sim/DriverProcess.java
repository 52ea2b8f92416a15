package io.raftlite.sim;

import io.raftlite.Bootstrap;
import io.raftlite.Clock;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.Status;
import io.raftlite.driver.MemberTransport;
import io.raftlite.driver.ReplicaDriver;
import io.raftlite.driver.Scheduler;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One process of a member in a {@link DriverCluster}, from its start to its crash. It has the parts that a program would take from the
 * operating system. After the crash, none of its tasks runs, and none of its messages leaves.
 *
 * @param <M> the state machine
 */
public final class DriverProcess<M extends StateMachine> {
    private static final long SNAPSHOT_BYTES = 600;

    /** A leader drops no entry that is in its cache, so a larger one would spare a peer the snapshot. */
    private static final long LOG_CACHE_BYTES = 400;

    private static final long MAX_LATENESS_NANOS = 300_000;

    private final DriverWorld world;
    private final DriverServer server;
    private final M machine;
    private final CheckedMachine checked;
    private final Lots random;
    private final Lots programRandom;
    private final Scheduler scheduler = new Tasks();
    private BiConsumer<NodeId, byte[]> receiver = (from, bytes) -> {};
    private @Nullable ReplicaDriver driver;
    private @Nullable Replica replica;
    private Status status;
    private boolean hasEnded;
    private boolean hasStopped;

    DriverProcess(DriverWorld world, DriverServer server, M machine, Lots random) {
        this.world = world;
        this.server = server;
        this.machine = machine;
        this.checked = new CheckedMachine(server, world.checker, machine);
        this.random = random;
        this.programRandom = new Lots(random.next(), "program");
        this.status = Status.of(server.id());
    }

    /** Returns the id of the member. */
    public String id() {
        return server.id().value();
    }

    /** Returns the state machine, which is new in each process. */
    public M machine() {
        return machine;
    }

    /** Starts the member with the settings of {@link #builder()}. */
    public ReplicaDriver start() {
        return builder().start(scheduler);
    }

    /**
     * Returns the builder of the member, with the state machine, and the simulated storage, transport and clocks. Start it on
     * {@link #scheduler}. The member takes a snapshot every few commands and keeps few entries, unless a call of {@code config} replaces those settings.
     */
    public ReplicaDriver.Builder builder() {
        return builder(world.founders);
    }

    /** Returns the builder of a member that was given its own list of founders, as by mistake. */
    public ReplicaDriver.Builder builder(List<String> founders) {
        // The origin of a clock is arbitrary, so this one overflows soon.
        long originNanos = Long.MAX_VALUE - world.clock.nanoTime() - random.between(0, 2_000_000_000L);
        ReplicaDriver.Builder builder = ReplicaDriver.builder(
                        id(), founders, new ReportingMachine(checked, this::remember))
                .storage((cluster, self, initial) -> server.open(cluster, initial))
                .transport(this::connect)
                .clock(() -> originNanos + world.clock.nanoTime())
                .wallClock(() -> world.clock.nanoTime() / 1_000_000)
                .bootstrap(Bootstrap.MAJORITY)
                .config(config -> config.hidesCommands(false)
                        .snapshotBytes(SNAPSHOT_BYTES)
                        .logCacheBytes(LOG_CACHE_BYTES));
        return server.joins() ? builder.join() : builder;
    }

    /** Returns the scheduler for the member and for the program's timers. A task runs up to 0.3 ms late; its exception fails the run. */
    public Scheduler scheduler() {
        return scheduler;
    }

    /** Returns the simulated time. */
    public Clock clock() {
        return world.clock;
    }

    /** Returns random numbers that follow from the seed, and differ in each process. */
    public Lots random() {
        return programRandom;
    }

    /** Sends a message of the program. Like those of the protocol, it may be lost, duplicated, delayed and reordered. */
    public void send(NodeId to, byte[] bytes) {
        if (!hasEnded) {
            world.network.send(server.id(), to, bytes.clone());
        }
    }

    /** Sets what receives the messages of the program, each with its sender. Its exception fails the run. */
    public void onMessage(BiConsumer<NodeId, byte[]> listener) {
        receiver = Objects.requireNonNull(listener, "listener");
    }

    void receive(NodeId from, byte[] bytes) {
        receiver.accept(from, bytes);
    }

    /** Returns the member, once the program has started it. */
    Optional<ReplicaDriver> driver() {
        return Optional.ofNullable(driver);
    }

    /** Returns the status after the last step. */
    Status status() {
        return status;
    }

    /** Returns whether the member has stopped or halted. The program may still run, and the last status says nothing any more. */
    boolean hasStopped() {
        return hasStopped;
    }

    boolean isHalted() {
        return replica != null && replica.halted().isPresent();
    }

    void end() {
        hasEnded = true;
        checked.releaseSnapshots();
    }

    /** A process that crashes within a task still runs to the end of that task, which does not count. */
    private void remember(SimulationException violation) {
        if (!hasEnded) {
            world.fail(violation);
        }
    }

    private MemberTransport connect(ReplicaDriver member) {
        if (driver != null) {
            throw new IllegalStateException("a process starts one member; call restart(\"" + id() + "\") for the next");
        }
        if (!server.hasDisk() && !world.checker.isRetired()) {
            throw new IllegalStateException(
                    "the checks read the simulated disk; keep the storage of builder(), or make the cluster unchecked()");
        }
        driver = member;
        member.report(own -> replica = own);
        var _ = member.stopped().whenComplete((done, failure) -> {
            hasStopped = true;
            world.record(id() + " has stopped its member");
            if (failure != null && !hasEnded && !world.checker.isRetired()) {
                Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                world.fail(new SimulationException(id() + " halted: " + describe(cause), cause));
            }
        });
        return new Connection();
    }

    private static String describe(Throwable failure) {
        Throwable cause = failure.getCause();
        String own = String.valueOf(failure.getMessage());
        String rest = cause == null ? "" : describe(cause);
        return own.endsWith(rest) ? own : own + ": " + rest;
    }

    /** Passes what the member does to the checker and the network. */
    private final class Connection implements MemberTransport {
        /** The end of the log when this member last became leader. The later entries are requests that it has taken. */
        private long electedAtIndex = Long.MAX_VALUE;

        @Override
        public void send(Message message) {
            if (!hasEnded) {
                world.failures.checkInCallback(() -> world.checker.sent(server, message));
                world.network.send(message);
                if (message instanceof Message.AppendRequest append
                        && !append.entries().isEmpty()
                        && append.previous().index() + append.entries().size() > electedAtIndex) {
                    world.reached(Moment.APPEND_SENT, DriverProcess.this);
                }
            }
        }

        @Override
        public void download(Ready.Fetch fetch, OutputStream to) throws IOException {
            try {
                to.write(world.network.download(server.id(), fetch));
            } catch (SimulationException violation) {
                // A driver only logs a failed download.
                remember(violation);
                throw violation;
            }
        }

        @Override
        public void follow(Status now) {
            Status before = status;
            status = now;
            if (!hasEnded) {
                world.stepped(server, before, now);
                reportMoments(before, now);
            }
        }

        private void reportMoments(Status before, Status now) {
            if (!now.isLeader()) {
                electedAtIndex = Long.MAX_VALUE;
            } else if (!before.isLeader()) {
                electedAtIndex = now.lastIndex();
            }
            if (now.commitIndex() > Math.max(before.commitIndex(), electedAtIndex)) {
                world.reached(Moment.COMMITTED, DriverProcess.this);
            }
            // The first status of a process has the snapshot from which it has started.
            if (before.lastIndex() > 0
                    && now.snapshot().index() > before.snapshot().index()) {
                world.reached(Moment.SNAPSHOT_SAVED, DriverProcess.this);
            }
        }
    }

    private final class Tasks implements Scheduler {
        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            long nanos = Math.min(unit.toNanos(delay), Long.MAX_VALUE / 2);
            world.events.in(nanos + random.between(0, MAX_LATENESS_NANOS), () -> {
                if (!hasEnded) {
                    task.run();
                }
            });
        }

        @Override
        public void listenerFailed(Throwable failure) {
            if (failure instanceof AssertionError || !world.checker.isRetired()) {
                world.fail(new SimulationException("a listener of " + id() + " has failed: " + failure, failure));
            }
        }

        @Override
        public boolean mayWait() {
            return false;
        }

        @Override
        public void beforeWait() {
            throw world.failWait(id());
        }
    }
}
