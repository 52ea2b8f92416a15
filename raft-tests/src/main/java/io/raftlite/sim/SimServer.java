package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Handshake;
import io.raftlite.Member;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.Outdated;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import io.raftlite.RepairStep;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A simulated machine: a disk, a clock, and usually a process with the production {@link Replica}. */
public final class SimServer {
    private final Simulation world;
    private final NodeId id;
    private final SimClock clock;
    private final SimSnapshotFetcher fetcher;
    private final Map<Long, ModelLog> lost = new TreeMap<>();
    private final PendingResults open = new PendingResults();
    private final CheckedServer checked = new Checked();
    private RaftConfig config;
    private SimStorage storage;
    private Optional<SimStorage> image = Optional.empty();

    private long imageIncarnation;
    private boolean mayBeBarred;
    private boolean wasBarredAsLeader;
    private boolean mayHalt;

    /** The last entry of a disk that was replaced by an earlier copy; {@link EntryId#ZERO} if none was. */
    private EntryId forgotten = EntryId.ZERO;

    /** The log that the last rollback has replaced. A leader may still count its acknowledgements. */
    private Optional<ModelLog> beforeRollback = Optional.empty();

    private @Nullable SimProcess process;
    private Status seen;
    private boolean suspended;
    private long pausedUntilNanos;
    private long iterationsToCrash;
    private boolean isCrashDue;
    private long starts;
    private boolean isMachineBroken;
    private boolean isHalted;
    private boolean hangs;
    private long machineDelayNanos;

    SimServer(Simulation world, NodeId id, RaftConfig config, SimStorage storage) {
        this.world = world;
        this.id = id;
        this.config = config;
        this.storage = storage;
        this.clock = new SimClock(world.eventQueue()::now);
        this.fetcher = new SimSnapshotFetcher(world, this, new Lots(config.seed(), id + " pulls"));
        this.seen = Status.of(id);
    }

    /** Returns the server's id. */
    public NodeId id() {
        return id;
    }

    /** Returns the server's storage. */
    public SimStorage storage() {
        return storage;
    }

    /** Returns the server's clock. */
    public SimClock clock() {
        return clock;
    }

    /** Returns whether its process is running. */
    public boolean isRunning() {
        return process != null;
    }

    /** Returns the status of the process, or the last status of one that has ended. */
    public Status status() {
        return seen;
    }

    /** Returns how often a process was started here; the number identifies the current process. */
    long starts() {
        return starts;
    }

    long incarnation() {
        return config.incarnation();
    }

    Duration electionTimeout() {
        return config.electionTimeout();
    }

    /** Returns whether its process is running and leads. */
    public boolean isLeader() {
        return isRunning() && seen.isLeader();
    }

    /** Returns the state machine of the process. */
    public StateMachine machine() {
        return process().machine();
    }

    /** Returns the database of the process, if it runs and has one. */
    Optional<DatabaseProcess> database() {
        return process == null ? Optional.empty() : process.database();
    }

    /** Starts a process with the content of the disk; a damaged disk is refused, and no process runs. */
    public void start() {
        requireDown();
        if (storage.isDamaged()) {
            world.recordEvent(this, "refuses to start: " + storage.refusal());
            world.coverage().count(Situation.DAMAGE_REFUSED);
            return;
        }
        clock.begin();
        pausedUntilNanos = 0;
        suspended = false;
        seen = Status.of(id);
        world.recordEvent(this, "starts");
        config = world.config(id, config.incarnation(), ++starts)
                .priority(config.priority())
                .build();
        process = world.newProcess(this, config, fetcher).orElse(null);
        if (process != null) {
            world.checker().started(id);
            process.start();
        }
    }

    private void requireDown() {
        if (isRunning()) {
            throw new IllegalStateException(id + " runs");
        }
    }

    /** Returns whether its process is running, and the state machine has nothing left to do. */
    boolean isIdle() {
        return process != null && process.isIdle();
    }

    private SimProcess process() {
        if (process == null) {
            throw new IllegalStateException(id + " does not run");
        }
        return process;
    }

    void receive(Message message) {
        if (!isRunning()) {
            world.observers().publish(one -> one.onMessageLost(message, id + " does not run"));
        }
        perform(
                process -> {
                    world.observers().publish(one -> one.onReceive(this, message));
                    process.receive(message);
                },
                () -> EventTrace.text(message),
                message.term());
    }

    /** Reports a refused caller whose committed configuration has another disk for this server. */
    void barredBy(Handshake caller) {
        perform(
                process -> {
                    world.observers().publish(one -> one.onBar(this, caller));
                    process.committedAt(caller);
                },
                () -> id + " refuses " + caller,
                2);
    }

    /** Reports to the process that its connection to {@code peer} ended, whether or not the peer did. */
    public void disconnected(NodeId peer) {
        perform(
                process -> {
                    world.observers().publish(one -> one.onDisconnect(this, peer));
                    process.disconnected(peer);
                },
                () -> id + " lost its connection to " + peer,
                2);
    }

    /** Reports to the process that {@code peer} accepts no new connections, whether or not that is true. */
    public void unreachable(NodeId peer) {
        perform(process -> process.unreachable(peer), () -> id + " cannot connect to " + peer, 2);
    }

    /** Starts an election with a pre-vote, if the server may. */
    public void campaign() {
        perform(Replica::campaign, () -> id + " is asked to stand", 3);
    }

    /** Returns whether a snapshot is being downloaded from a peer. */
    public boolean isPulling() {
        return fetcher.isPulling();
    }

    /** Breaks the connection of a snapshot's download, if there is one. */
    public void cutPull() {
        fetcher.cut();
    }

    /** Submits a command to this server; after a crash, the result fails with {@link RaftException.OutcomeUnknown}. */
    public CompletableFuture<Applied> submit(ByteBuffer command) {
        return submit(command, new Origin.Anonymous());
    }

    /** Submits a command that is applied at most once, if its origin is a session or a key. */
    public CompletableFuture<Applied> submit(ByteBuffer command, Origin origin) {
        CompletableFuture<Applied> result = request();
        if (process != null) {
            process.submit(command, origin, result);
        }
        return checked(command, result);
    }

    /** Submits a command to the replica of this server, so that it is neither forwarded nor retried. */
    CompletableFuture<Applied> submitHere(ByteBuffer command, Origin origin) {
        CompletableFuture<Applied> result = request();
        perform(process -> process.submit(command, origin, result), () -> "a client submits to " + id, 4);
        return checked(command, result);
    }

    private CompletableFuture<Applied> checked(ByteBuffer command, CompletableFuture<Applied> result) {
        var _ = result.thenAccept(applied ->
                world.failures().checkInCallback(() -> world.checker().acknowledged(applied, command.duplicate())));
        return result;
    }

    /** Opens a session; its id is the index of the result. */
    public CompletableFuture<Applied> register() {
        CompletableFuture<Applied> result = request();
        if (process != null) {
            process.register(result);
        }
        return result;
    }

    /** Queries this server's state machine. */
    public CompletableFuture<Applied> read(ByteBuffer query, Consistency consistency) {
        return read(query, consistency, 0);
    }

    /** Queries this server's state machine, after it has applied {@code minIndex}. */
    public CompletableFuture<Applied> read(ByteBuffer query, Consistency consistency, long minIndex) {
        CompletableFuture<Applied> result = request();
        if (process != null) {
            process.read(query, consistency, minIndex, result);
        }
        var _ = result.thenAccept(applied ->
                world.failures().checkInCallback(() -> world.checker().served(this, applied.index())));
        return result;
    }

    /** Requests a change of members from this server. */
    public CompletableFuture<Applied> change(ConfigurationChange change) {
        CompletableFuture<Applied> result = request();
        perform(process -> process.change(change, result), () -> id + " is asked for " + change, 12);
        return result;
    }

    /** Asks this server for a step of a repair. */
    CompletableFuture<Applied> repair(RepairStep step) {
        CompletableFuture<Applied> result = request();
        perform(process -> process.repair(step, result), () -> id + " is asked for " + step, 12);
        return result;
    }

    /** Records that an operator has asked for the repair of this server. */
    void allowBar() {
        mayBeBarred = true;
        wasBarredAsLeader |= isLeader();
    }

    /** Returns whether a bar has found this server leading, so that it has given up its disk, although that may be sound. */
    private boolean hasGivenUpDisk() {
        return wasBarredAsLeader
                && storage.outdated()
                        .filter(proof -> proof.cause() == Outdated.Cause.SUPERSEDED)
                        .isPresent();
    }

    /** Records whether the message that this server handles is of another history than its log, so that it may halt. */
    void mayHalt(boolean may) {
        mayHalt = may;
    }

    boolean mayHalt() {
        return mayHalt;
    }

    /**
     * Requests a transfer of leadership from this server, to the best peer if {@code target} is {@link NodeId#NONE}.
     */
    public CompletableFuture<Applied> transfer(NodeId target) {
        CompletableFuture<Applied> result = request();
        perform(process -> process.transferLeadership(target, result), () -> id + " is to make way for " + target, 13);
        return result;
    }

    /** Requests a jump of the log above {@code index} from this server. */
    public void jump(long index) {
        CompletableFuture<Applied> result = request();
        perform(process -> process.jump(index, 0, result), () -> id + " is to jump above index " + index, 19);
    }

    /** Requests a snapshot from this server. */
    public CompletableFuture<Applied> takeSnapshot() {
        CompletableFuture<Applied> result = request();
        perform(process -> process.takeSnapshot(result), () -> id + " is asked for a snapshot", 14);
        return result;
    }

    private CompletableFuture<Applied> request() {
        return process != null
                ? open.add()
                : CompletableFuture.failedFuture(new RaftException.NodeStopped(id + " does not run"));
    }

    /** Runs an action in the process, now or after a pause; does nothing if it is not running. */
    void perform(Consumer<Replica> action, Supplier<String> text, long fingerprint) {
        if (process != null) {
            process.perform(action, text, fingerprint);
        }
    }

    /** Returns whether the machine was suspended since the last call. */
    boolean wasSuspended() {
        boolean was = suspended;
        suspended = false;
        return was;
    }

    /** Records the status after an iteration of the process's event loop. */
    void recordIteration(Status now, boolean isHalted) {
        this.isHalted = isHalted;
        Status before = seen;
        seen = now;
        world.observers().publish(one -> one.onIteration(this, before, now));
        world.hashStatus(now.term(), now.commitIndex(), now.lastIndex());
    }

    /** Returns whether the last iteration ended with a halted replica. */
    boolean isHalted() {
        return isHalted;
    }

    /** Counts a loop iteration, and returns whether a planned crash must follow it. */
    boolean isLastIteration() {
        boolean isLast = iterationsToCrash > 0 && --iterationsToCrash == 0;
        isCrashDue |= isLast;
        return isLast;
    }

    /** Returns whether the last loop iteration before a planned crash is over, and the crash was not cancelled. */
    boolean isCrashDue() {
        return isCrashDue;
    }

    /** Ends the process like {@code kill -9} or a power failure; peers notice unless their link is cut. */
    public void crash() {
        SimProcess stopping = process();
        world.recordEvent(this, "crashes");
        end(stopping);
    }

    void end(SimProcess stopping) {
        world.observers().publish(one -> one.onProcessEnd(this));
        crashAfterTurns(0);
        process = null;
        stopping.end();
        open.failAll(id + " ended while the request was open");
        world.ended(this);
    }

    /**
     * Makes the state machine fail at its next command or snapshot, in this process and in later ones.
     *
     * @param hangs whether the state machine hangs forever; otherwise it throws, and the process halts
     */
    public void spoil(boolean hangs) {
        this.isMachineBroken = true;
        this.hangs = hangs;
    }

    /** Makes each task of the state machine take this much longer, from now on; 0 ends that. Running tasks keep their time. */
    void slowMachine(long nanos) {
        machineDelayNanos = nanos;
    }

    long machineDelayNanos() {
        return machineDelayNanos;
    }

    /** Returns whether the state machine cannot apply the log. */
    boolean isMachineBroken() {
        return isMachineBroken;
    }

    /** Returns whether the state machine never finishes its work. */
    boolean hangs() {
        return hangs;
    }

    /** Throws if the state machine is broken, which halts the process. Called before each change of its state. */
    void requireWorkingMachine() {
        if (isMachineBroken) {
            throw new IllegalStateException("the state machine of " + id + " cannot apply the log");
        }
    }

    /** Cancels planned faults, and starts the process if it is not running, or its disk or state machine has failed. */
    void endFaults() {
        boolean migrates = world.machines().migrate(id);
        if (isRunning() && (storage.isFailed() || isMachineBroken || migrates)) {
            crash();
        }
        isMachineBroken = false;
        hangs = false;
        storage.endFaults();
        crashAfterTurns(0);
        if (!isRunning()) {
            start();
        }
    }

    boolean isPaused() {
        return world.now() < pausedUntilNanos;
    }

    long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    /** Pauses the process, like a long garbage collection; the clock continues. */
    public void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, world.now() + nanos);
    }

    /**
     * Suspends the whole machine: process and clock stop. Afterwards, the driver notices that the clock was stopped,
     * and ends the lease before anything else.
     */
    public void suspend(long nanos) {
        long before = Math.max(world.now(), pausedUntilNanos);
        pause(nanos);
        clock.setBack(pausedUntilNanos - before);
        suspended = true;
    }

    /**
     * Flips a durable bit on the disk, while no process is running. No process can start until {@link #wipe}. Returns
     * false, and changes nothing, if there is no bit yet whose change must be noticed.
     */
    public boolean flip() {
        requireDown();
        boolean flipped = storage.flip();
        if (flipped) {
            world.recordEvent(this, "has a bit flipped on its disk");
        }
        return flipped;
    }

    /** Replaces the disk with an empty one, under the same id, while no process is running. */
    public void wipe() {
        requireDown();
        world.recordEvent(this, "loses its disk");
        lost.put(config.incarnation(), storage.durableLog());
        forgotten = EntryId.ZERO;
        storage = world.newStorage(id);
        config = world.newConfig(id);
        seen = Status.of(id);
    }

    /** Copies the disk as it is now, for {@link #restoreImage}; does nothing if the disk cannot be copied. */
    public void takeImage() {
        image = storage.copy();
        imageIncarnation = incarnation();
        world.observers().publish(one -> one.onImage(this));
    }

    /** Replaces the disk with the copy that {@link #takeImage} has made, while no process is running. */
    public void restoreImage() {
        requireDown();
        world.recordEvent(this, "gets an old copy of its disk");
        world.observers().publish(one -> one.onRollback(this));
        beforeRollback = Optional.of(storage.durableLog());
        forgotten = storage.durableLog().last();
        storage = image.orElseThrow(() -> new IllegalStateException("there is no copy of the disk of " + id));
        image = Optional.empty();
        seen = Status.of(id);
    }

    /** Returns the copy of the disk that {@link #restoreImage} would put back, unless that disk was wiped since. */
    Optional<SimStorage> image() {
        return imageIncarnation == incarnation() ? image : Optional.empty();
    }

    /** Returns whether the disk was replaced by an earlier copy since it was last empty. */
    boolean hasForgotten() {
        return !forgotten.equals(EntryId.ZERO);
    }

    /**
     * Returns whether a configuration binds this server to another disk than the current one, or to one that is damaged
     * or still lacks the entries that it lost to an old disk image.
     */
    boolean hasOtherDiskThan(Configuration configuration) {
        return configuration
                .member(id)
                .filter(member -> storage.isDamaged()
                        || hasGivenUpDisk()
                        || !storage.durableLog().holds(forgotten)
                        || (member.incarnation() != 0 && member.incarnation() != config.incarnation()))
                .isPresent();
    }

    /**
     * Returns whether an entry is durable here, or was before the disk was lost, for the server as this configuration
     * knows it. A bar no longer names the disk, whose earlier acknowledgements still count for the outgoing voters.
     */
    boolean heldDurably(EntryId entry, Configuration configuration) {
        if (configuration.member(id).filter(Member::isBarred).isPresent()
                && lost.values().stream().anyMatch(log -> log.holds(entry))) {
            return true;
        }
        if (beforeRollback.filter(log -> log.holds(entry)).isPresent()) {
            return true;
        }
        return configuration
                .member(id)
                .map(member -> lost.get(member.incarnation()))
                .orElse(storage.durableLog())
                .holds(entry);
    }

    /** Returns the election priority of this server. */
    int priority() {
        return config.priority();
    }

    /** Changes the election priority of this server; not while a process runs. */
    void priority(int priority) {
        requireDown();
        config = world.config(id, config.incarnation(), starts)
                .priority(priority)
                .build();
    }

    /** Returns whether this server never starts an election by itself. */
    boolean leavesElectionsToOthers() {
        return config.priority() == 0;
    }

    /** Crashes the server when it is about to finish an fsync, after {@code fsyncs} more have succeeded. */
    public void crashAfterFlushes(long fsyncs) {
        storage.crashAfter(fsyncs, this::crash);
    }

    /**
     * Crashes the server after this many more iterations of its event loop, when their messages are sent and their
     * writes are not durable; 0 for never.
     */
    public void crashAfterTurns(long iterations) {
        iterationsToCrash = iterations;
        isCrashDue = false;
    }

    /** Returns this server as the {@link SafetyChecker} sees it. */
    CheckedServer checked() {
        return checked;
    }

    @Override
    public String toString() {
        return id.value();
    }

    /** A separate object, because the methods of an interface would be public. */
    private final class Checked implements CheckedServer {
        @Override
        public NodeId id() {
            return SimServer.this.id();
        }

        @Override
        public SimStorage storage() {
            return SimServer.this.storage();
        }

        @Override
        public long incarnation() {
            return config.incarnation();
        }

        @Override
        public boolean mayBeBarred() {
            return mayBeBarred;
        }

        @Override
        public boolean isHalted() {
            return SimServer.this.isHalted();
        }

        @Override
        public boolean heldDurably(EntryId entry, Configuration configuration) {
            return SimServer.this.heldDurably(entry, configuration);
        }

        @Override
        public boolean hasForgotten() {
            return SimServer.this.hasForgotten();
        }

        @Override
        public boolean isMachineBroken() {
            return SimServer.this.isMachineBroken();
        }

        @Override
        public void requireWorkingMachine() {
            SimServer.this.requireWorkingMachine();
        }
    }
}
