package io.raftlite.node;

import static java.util.Objects.requireNonNull;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.Status;
import io.raftlite.http.Security;
import io.raftlite.node.api.NodeReport;
import io.raftlite.node.api.ResourceUsage;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.api.StateWaiters;
import io.raftlite.node.backup.Backup;
import io.raftlite.node.backup.BackupSchedule;
import io.raftlite.node.backup.BackupTrial;
import io.raftlite.node.backup.Backups;
import io.raftlite.node.backup.NodeBackups;
import io.raftlite.node.backup.NodeStateMachine;
import io.raftlite.node.calls.Calls;
import io.raftlite.node.calls.FutureCompleter;
import io.raftlite.node.calls.OutOfResourceErrors;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.engine.Engine;
import io.raftlite.node.engine.GroupLifecycle;
import io.raftlite.node.engine.NodeBudgets;
import io.raftlite.node.events.EventFeed;
import io.raftlite.node.http.AccessDeniedLog;
import io.raftlite.node.http.Addresses;
import io.raftlite.node.http.ApiRequest;
import io.raftlite.node.http.ApiResponse;
import io.raftlite.node.http.Problem;
import io.raftlite.node.members.CommonVersion;
import io.raftlite.node.members.ConsistencyMonitor;
import io.raftlite.node.members.LocalMember;
import io.raftlite.node.members.MemberAddresses;
import io.raftlite.node.members.MemberRegistration;
import io.raftlite.node.members.MoveValidator;
import io.raftlite.node.members.PeerApiClient;
import io.raftlite.node.metrics.NodeMetrics;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.store.StoreBudgets;
import io.raftlite.node.threads.Lazy;
import io.raftlite.node.threads.SerialTask;
import io.raftlite.protocol.BackupHeader;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.replica.Origin;
import io.raftlite.replica.Replica;
import io.raftlite.replica.StateMachine;
import io.raftlite.typed.TypedMachine;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: one member of a cluster, with the application's state machine.
 *
 * <p>Thread-safe. Methods that return a future do not block, copy the bytes that they are given, and fail with a {@link
 * RaftException}, which says what is certain. Callbacks of the futures run on {@link NodeConfig.Builder#callbackExecutor}.
 * {@code start}, {@link #backup}, {@link #restore} and {@link #close} block.
 *
 * <p>The node completes futures on the thread of its state machine. So there, and in callbacks that run there, {@code get} and
 * {@code join} of an open future of the same node throw an {@link IllegalStateException} at once.
 *
 * <p>What only HTTP handlers like the node's own need is behind {@link #served}.
 */
public final class RaftNode implements ServedNode, AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RaftNode.class);

    private final NodeConfig config;
    private final NodeHost host;
    private final NodeSecurity security;
    private final Birth birth;
    private final Optional<DataDirectory> directory;
    private final Optional<NodeDatabase> database;
    private final NodeReport report;
    private final NodeStateMachine machine;
    private final NodeBackups backups;
    private final Optional<BackupSchedule> schedule;
    private final Engine engine;
    private final FutureCompleter completer;
    private final NodeCalls callContext;
    private final Calls calls;
    private final Calls requests;
    private final StateReads reads;
    private final ApplicationHooks hooks;
    private final GroupLifecycle lifecycle = new GroupLifecycle();
    private final LocalMember member;
    private final EventFeed feed;
    private final AccessDeniedLog refusals;
    private final CommonVersion version;
    /** Started by the first call of {@link #commonVersion}, which most programs never make. */
    private final Supplier<SerialTask> versionCheck;

    /** Stays true: a follower that falls behind later still forwards requests. */
    private volatile boolean hasCaughtUp;

    private volatile boolean awaitsSpace;

    private @Nullable NodeHandler handler;

    private RaftNode(
            NodeHost host,
            NodeConfig config,
            NodeBudgets budgets,
            Birth birth,
            Optional<DataDirectory> directory,
            StateMachine machine,
            Optional<NodeDatabase> database,
            int commandVersion,
            Optional<NodeBootstrap.CatalogIdentity> given) {
        this.config = config;
        this.refusals = new AccessDeniedLog(config.name());
        this.host = host;
        this.security = host.security();

        this.birth = birth;
        this.directory = directory;
        this.database = database;
        this.machine = new NodeStateMachine(
                config.name(),
                machine,
                config.spoolDirectory(),
                config.inMemory(),
                () -> directory.isPresent() && directory.get().log().isFull());
        this.completer = new FutureCompleter(host.callbacks());
        boolean isFromBackup = given.filter(group -> group.firstIndex() == GroupEntry.FROM_BACKUP)
                .isPresent();
        this.engine = new Engine(
                host,
                host.engineSettings(config, given.isPresent()),
                budgets,
                birth,
                directory,
                this.machine,
                database,
                lifecycle,
                isFromBackup);
        completer.setApplier(engine::applierThread);
        // The catalog takes no restore, so its backups would be useless.
        this.schedule = machine instanceof Catalog ? Optional.empty() : host.backupSchedule(config);
        // The catalog decides who founds its groups.
        boolean foundsAlone =
                given.isEmpty() && config.join().isEmpty() && config.members().size() == 1;
        this.report = new NodeReporter(
                this,
                host,
                config,
                birth,
                engine,
                lifecycle,
                this.machine,
                directory,
                schedule,
                given.isPresent(),
                foundsAlone,
                () -> awaitsSpace);
        this.member = new LocalMember(
                config.name(),
                report.digestVersion(),
                config.advertise(),
                birth.cluster(),
                engine.monitor()::published,
                engine::address,
                security.peers(),
                host.background());
        this.callContext = new NodeCalls(
                engine,
                lifecycle,
                new MoveValidator(member, engine.transport()),
                config.electionTimeout(),
                !host.isPlain());
        Duration retryTimeout = config.tuning().retryTimeout();
        this.calls = Calls.ofProgram(callContext, retryTimeout, completer, config.hasTokens());
        this.requests = Calls.ofRequests(callContext, config.electionTimeout().multipliedBy(2));
        this.reads = new StateReads(this, this.machine, calls, completer, budgets.waiters());
        this.hooks = new ApplicationHooks(
                config.name(), status(), this::writeHere, engine.meters().taskFailures(), host.background());
        BackupTrial trial = new BackupTrial(
                machine, this.machine.restorable(), database, engine.applier(), lifecycle::isStopping, this::haltWith);
        this.backups = new NodeBackups(
                this,
                birth,
                calls,
                machine,
                this.machine,
                database,
                trial,
                host.diskBudget(),
                engine::logTimeMillis,
                () -> engine.lastKeyHashes(BackupHeader.MAX_KEYS),
                () -> host.catalogFields(config));
        this.feed = new EventFeed(this, config.electionTimeout(), engine.meters(), engine.messageCounts(), engine);
        engine.monitor().follow(status -> {
            hooks.publish(status);
            feed.afterStep(status);
        });
        this.version = new CommonVersion(security.peers(), this::status, commandVersion);
        this.versionCheck = new Lazy<>(() -> everySecond("the check of versions", version::mayRise, version::refresh));
        NodeReporter.started();
        // When a node halts, its open calls fail at once.
        lifecycle.onStop(calls::close);
        lifecycle.onStop(requests::close);
        var unused = stopped()
                .whenComplete((done, failure) -> this.machine.restorable().close());
        // The connections of the host stay open, so the other members would not notice that this group has halted.
        lifecycle.onStop(engine.transport()::close);
        lifecycle.onceServed(feed::close);
    }

    /** Starts what runs beside the requests. */
    private void startChecks(Optional<Catalog> catalog, boolean hasOwnMembers) {
        RecoverableGroup recoverable = new RecoverableGroup(
                config, birth, engine, directory, catalog, () -> obstacle().isEmpty(), this::change);
        host.recovery().add(recoverable);
        lifecycle.onStop(() -> host.recovery().remove(recoverable));
        host.watchHeap(lifecycle, this::halt);
        LeadershipDrain.Group drainable =
                new LeadershipDrain.Group(Addresses.groupAt(config.advertise()), engine, callContext);
        host.drain().add(drainable);
        lifecycle.onStop(() -> host.drain().remove(drainable));
        var unusedCopy = engine.transport().copied().thenAccept(reason -> {
            // This node runs on a copy of a member's data, and must not vote.
            logger.error("{} [MEMBER] the node halts: {}", config.name(), reason);
            lifecycle.halt(new NodeException(reason));
        });
        var unused = ready();
        everySecond("the expiry of sessions", engine::isExpiryDue, engine::expireSessions);
        everySecond("the check of restores", backups::isDue, backups::check);
        schedule.ifPresent(own -> host.scheduleBackups(lifecycle, () -> own.run(this, birth.cluster(), this::backup)));
        Optional<URI> contact = hasOwnMembers ? NodeBootstrap.contact(config, birth) : config.join();
        List<URI> others = new ArrayList<>(host.recovery().survivors(config));
        others.addAll(config.members().values());
        MemberRegistration joining =
                new MemberRegistration(member, contact, others, config.tuning().isStandby());
        SerialTask registration = everySecond(
                "the check of its membership", () -> !lifecycle.isAsked() && joining.isDue(), joining::register);
        if (joining.isDue()) {
            registration.wake();
        }
        if (!config.tuning().checkData().isZero()) {
            ConsistencyMonitor data = new ConsistencyMonitor(
                    member, config.tuning().checkData(), backups::digest, this::haltForWrongData);
            everySecond(
                    "the check of its data", () -> data.isDue() && obstacle().isEmpty(), data::check);
        }
    }

    /**
     * Starts a node: opens its data, listens, and joins the work of its cluster. Does not wait for a leader.
     *
     * @param machine a new and empty state machine, which only the node may use from now on
     * @throws NodeException saying what to do, if the data or the port cannot be used; nothing is left running then
     */
    public static RaftNode start(NodeConfig config, StateMachine machine) throws NodeException {
        return start(config, machine, (node, api) -> api);
    }

    /**
     * Starts a node with the application's own web pages on its port.
     *
     * @param web is called once, before the node listens, with the node and the handler of its client API; returns the
     *     handler for clients. It runs on threads that heartbeats need too, so it must dispatch blocking work
     * @throws NodeException if the data cannot be used or the port cannot be had; nothing is left running then
     */
    public static RaftNode start(
            NodeConfig config, StateMachine machine, BiFunction<RaftNode, HttpHandler, HttpHandler> web)
            throws NodeException {
        requireNonNull(machine, "machine");
        requireNonNull(web, "web");
        return startPlain(config, host -> start(host, config, host.budgets(), machine, web, Optional.empty()));
    }

    /** Starts a group on its host. */
    private interface Start {
        RaftNode on(NodeHost host) throws NodeException;
    }

    private static RaftNode startPlain(NodeConfig config, Start start) throws NodeException {
        NodeHost host = NodeHost.plain(requireNonNull(config, "config"));
        RaftNode node = null;
        boolean isStarted = false;
        try {
            node = start.on(host);
            host.serve(node.nodeHandler());
            isStarted = true;
            return node;
        } finally {
            if (node == null) {
                host.close();
            } else if (!isStarted) {
                node.close();
            }
        }
    }

    /** Starts a group on a host, which must route its requests to {@link #nodeHandler}. */
    static RaftNode start(
            NodeHost host,
            NodeConfig config,
            NodeBudgets budgets,
            StateMachine machine,
            BiFunction<RaftNode, HttpHandler, HttpHandler> web,
            Optional<NodeBootstrap.CatalogIdentity> given)
            throws NodeException {
        // The state machine may throw here, so this comes before anything is opened.
        int commandVersion = machine.commandVersion();
        Birth birth = given.isPresent()
                ? given.get().birth()
                : NodeBootstrap.of(config, host.config().data(), host.security().peers());
        Optional<NodeDatabase> database = NodeBootstrap.database(host, config, machine);
        StateMachine driven = database.<StateMachine>map(NodeDatabase::state).orElse(machine);
        Optional<DataDirectory> directory = Optional.empty();
        if (!config.inMemory()) {
            directory = Optional.of(NodeBootstrap.open(host, config, birth, driven, database, given));
            birth = directory.get().birth();
        }
        RaftNode node = new RaftNode(host, config, budgets, birth, directory, driven, database, commandVersion, given);
        boolean isStarted = false;
        try {
            node.handler = new NodeHandler(
                    node, config, host.security(), node.engine, node.callContext, api -> web.apply(node, api));
            node.startChecks(
                    machine instanceof Catalog catalog ? Optional.of(catalog) : Optional.empty(), given.isEmpty());
            isStarted = true;
            return node;
        } finally {
            if (!isStarted) {
                node.close();
            }
        }
    }

    /**
     * Starts a node of the key-value store, as {@link io.raftlite.node.store.KeyValueNode#start} does.
     *
     * @throws NodeException if the data cannot be used or the port cannot be had; nothing is left running then
     */
    public static RaftNode start(NodeConfig config) throws NodeException {
        return startPlain(config, host -> startStore(host, config, new StoreBudgets(), Optional.empty()));
    }

    /** Starts a group with the store on a host. */
    static RaftNode startStore(
            NodeHost host, NodeConfig config, StoreBudgets stores, Optional<NodeBootstrap.CatalogIdentity> given)
            throws NodeException {
        NodeBudgets budgets = host.budgetsOfGroup();
        StoreBudgets.Store store =
                stores.create(config.name(), config.spoolDirectory(), budgets.clients(), host.memory());
        try {
            RaftNode started = start(
                    host,
                    config,
                    budgets,
                    store.machine(),
                    (node, api) -> store.routes().apply(node),
                    given);
            var unused = started.stopped()
                    .whenComplete((done, failure) -> store.release().run());
            return started;
        } catch (NodeException | RuntimeException failure) {
            store.release().run();
            throw failure;
        }
    }

    /**
     * Checks whether a node could start, and changes nothing.
     *
     * @return the id of its cluster
     * @throws NodeException saying what to do, if it could not
     */
    public static String check(NodeConfig config) throws NodeException {
        return NodeBootstrap.check(config);
    }

    /**
     * Submits a command to the leader; it is applied once. Waits for a leader if there is none, and retries through
     * changes of leader, for ten seconds in all. The bytes are copied, and the buffer's position does not change.
     *
     * <p>{@link RaftException.NotLeader} and {@link RaftException.Overloaded} mean that nothing happened, and you may
     * try again later; {@link RaftException.Rejected} means that nothing happened and a retry would fail too. After
     * {@link RaftException.OutcomeUnknown} and {@link RaftException.NodeStopped} the command was applied once or not at
     * all.
     *
     * <p>The commands of one thread are applied in the order in which it submitted them, as long as the leader stays.
     */
    public CompletableFuture<Applied> submit(ByteBuffer command) {
        return calls.submit(requireNonNull(command, "command"));
    }

    /**
     * Submits a command with a key or a number of the caller; it is applied once. With {@link Origin.Anonymous} it is
     * applied at most once, because it is retried only while it is certain that nothing happened.
     *
     * <p>{@link RaftException.Rejected} with the reason {@code ALREADY_SEEN} means that it was applied before, and that
     * its result is no longer stored. {@link RaftException.Rejected#isBeforeRestore} means that it was applied before a restore, which may have undone it.
     */
    public CompletableFuture<Applied> submit(ByteBuffer command, Origin origin) {
        return calls.submit(requireNonNull(command, "command"), requireNonNull(origin, "origin"));
    }

    /**
     * Submits a command to a machine with types of its own, like {@link #submit(ByteBuffer)}. If a newer version of the program
     * applied it, and this one cannot read the result, it fails with {@link RaftException.OutcomeUnknown}.
     */
    public <C, R> CompletableFuture<R> submit(TypedMachine<C, R, ?> to, C command) {
        return TypedMachineCalls.of(to, command, this::submit);
    }

    /** Queries a machine with types of its own, like {@link #read(ByteBuffer)}. */
    public <C, R> CompletableFuture<R> read(TypedMachine<C, R, ?> from, C query) {
        return TypedMachineCalls.of(from, query, this::read);
    }

    /** Submits a command to a machine with types of its own, like {@link #submit(ByteBuffer, Origin)}. */
    public <C, R> CompletableFuture<R> submit(TypedMachine<C, R, ?> to, C command, Origin origin) {
        return TypedMachineCalls.of(to, command, bytes -> submit(bytes, origin));
    }

    /**
     * Opens a session at the leader for commands of this program; its id is the index of the result. HTTP clients with
     * tokens cannot use it.
     */
    public CompletableFuture<Applied> register() {
        return calls.register();
    }

    /**
     * Queries the state machine of this node, after it has applied everything that was acknowledged before on any node.
     * Waits for a leader as long as {@link #submit(ByteBuffer)}.
     */
    public CompletableFuture<Applied> read(ByteBuffer query) {
        return calls.read(requireNonNull(query, "query"));
    }

    /**
     * Reads the state machine of this node, after it has applied everything that was acknowledged before on any node:
     * {@code node.read(() -> counter.value)}.
     *
     * @param query runs on the thread of the state machine. What it returns must not change later, so copy collections. If
     *     it throws an exception, the future fails with {@link RaftException.Rejected}
     */
    public <T> CompletableFuture<T> read(Supplier<T> query) {
        return reads.read(timeMillis -> query.get());
    }

    /**
     * Reads the state machine like {@link #read(Supplier)}, and gives the query {@linkplain StateMachine#query(long, ByteBuffer) the
     * present log time} in milliseconds: {@code node.readWithTime(now -> offer.deadline - now)}.
     */
    public <T> CompletableFuture<T> readWithTime(LongFunction<T> query) {
        return reads.read(requireNonNull(query, "query"));
    }

    /**
     * Waits, without polling, until the state meets a condition: {@code node.awaitState(queue::size, size -> size > 0, timeout)}.
     * Completes with the first result that meets it, or else with the latest result at the timeout. The result is linearizable.
     *
     * <p>The query runs at once, and again after commands, snapshots and restores. Several commands may be applied between two
     * runs, so a condition that holds only briefly may be missed. The passing of log time alone repeats no query.
     *
     * <p>The wait continues through changes of leader; cancel the future to end it. It fails as a read does if this node stops,
     * or stays without a leader, which may take until after the timeout. It fails with {@link RaftException.Overloaded} if too
     * many wait here, and with {@link RaftException.Rejected} if the query or the condition throws an exception.
     *
     * @param query runs like that of {@link #read(Supplier)}
     * @param condition may run on any thread, so it must use only its argument, and must not block
     */
    public <T> CompletableFuture<T> awaitState(Supplier<T> query, Predicate<T> condition, Duration timeout) {
        return reads.await(requireNonNull(query, "query"), requireNonNull(condition, "condition"), timeout);
    }

    /**
     * Waits like {@link #awaitState(Supplier, Predicate, Duration)}, with a query as for {@link #read(ByteBuffer)}, of 64 KiB at
     * most. A machine with a database runs it in a view, beside the commands.
     */
    public CompletableFuture<Applied> awaitState(ByteBuffer query, Predicate<Applied> condition, Duration timeout) {
        return reads.await(requireNonNull(query, "query"), requireNonNull(condition, "condition"), timeout);
    }

    /**
     * Queries the state machine of this node, after it has applied {@code minIndex} and what {@code consistency}
     * requires. {@link Consistency#STALE} needs no leader. There is no retry: without a leader it fails at once.
     */
    public CompletableFuture<Applied> read(ByteBuffer query, Consistency consistency, long minIndex) {
        requireNonNull(query, "query");
        requireNonNull(consistency, "consistency");
        return completer.relay(engine.read(query, consistency, minIndex));
    }

    /**
     * Changes the members through the leader; completes when the change is committed. After {@link
     * RaftException.OutcomeUnknown}, the {@linkplain #status configuration} shows whether it was made.
     */
    public CompletableFuture<Applied> change(ConfigurationChange change) {
        try {
            return calls.change(MemberAddresses.read(requireNonNull(change, "change"), status()));
        } catch (RaftException.Rejected wrong) {
            return CompletableFuture.failedFuture(wrong);
        }
    }

    /**
     * Transfers leadership to {@code target}, or to the best voter if that is {@link NodeId#NONE}. Works at any node.
     */
    public CompletableFuture<Applied> transferLeadership(NodeId target) {
        return calls.transferLeadership(requireNonNull(target, "target"));
    }

    /**
     * Drains this node, or ends that. A drained node transfers its leaderships soon, in all its groups, and leads only while no other
     * member can. It stays drained after a restart, unless it runs in memory. Blocks until that is durable.
     *
     * @throws java.io.UncheckedIOException if the data directory cannot be written
     */
    public void setDrained(boolean isDrained) {
        host.drain().setDrained(isDrained);
    }

    /** Writes a snapshot of this node now, so that its log can be truncated; nodes also do that automatically. */
    @Override
    public CompletableFuture<Applied> takeSnapshot() {
        return completer.relay(engine.call(Replica::takeSnapshot));
    }

    private CompletableFuture<Applied> writeHere(BiConsumer<Replica, CompletableFuture<Applied>> call) {
        return engine.isDiskFull() && status().isLeader()
                ? CompletableFuture.failedFuture(OutOfResourceErrors.DISK)
                : completer.relay(engine.call(call));
    }

    /**
     * Completes when this node knows a leader and has applied everything that was committed by then: it is ready for
     * traffic. Waits without a limit, and fails if the node stops first.
     */
    public CompletableFuture<Void> ready() {
        return new ReadinessWaiter(engine, lifecycle, completer, () -> hasCaughtUp = true).await();
    }

    /**
     * Runs {@code task} on its own thread each time this node becomes leader and has applied everything committed
     * before. The thread is interrupted when this node no longer leads, and the next run starts after the previous one
     * has ended. A task that returns earlier runs again in the next leadership, one that throws after a second. Several
     * tasks are independent.
     */
    public void whileLeading(Leadership.Task task) {
        hooks.whileLeading(requireNonNull(task, "task"));
    }

    /**
     * Passes the current status to {@code listener} at once, then the latest one after each change of leader, role,
     * term or members. The listener may block, and is called once at a time; a slow one may miss intermediate
     * states, never the latest.
     */
    public void onChange(Consumer<Status> listener) {
        hooks.onChange(requireNonNull(listener, "listener"));
    }

    /**
     * Returns the version of the commands that every member knows, as far as this node has heard: the lowest {@link
     * StateMachine#commandVersion}. A member that has never responded counts as 1.
     *
     * <p>The first call waits for the members' responses, for two seconds at most; later calls never block. Nor does a first call
     * from the state machine or on an I/O thread of Undertow, which returns 1: use {@link #fetchCommonVersion} there.
     */
    public int commonVersion() {
        var unused = versionCheck.get();
        boolean mayBlock = !NodeHost.isProtocolThread() && Thread.currentThread() != engine.applierThread();
        return mayBlock ? version.awaitFirst(host.background()) : version.get();
    }

    /**
     * Returns {@link #commonVersion} without blocking, after asking the members, unless that was done within the last second.
     * Nothing is polled between the calls.
     */
    @Override
    public CompletableFuture<Integer> fetchCommonVersion() {
        return completer.relay(version.fetch(host.background()));
    }

    /**
     * Returns this node as its own HTTP API sees it, for handlers of your own that do the same. Other programs seldom need it;
     * the deprecated methods of this class are for it alone, and stay only for programs that call them already.
     */
    public ServedNode served() {
        return this;
    }

    @Override
    @Deprecated
    public Calls calls() {
        return requests;
    }

    @Override
    @Deprecated
    public StateWaiters waiters() {
        return reads.waiters();
    }

    @Override
    @Deprecated
    public Executor background() {
        return engine.background();
    }

    @Override
    @Deprecated
    public SerialTask everySecond(String what, BooleanSupplier isDue, Runnable task) {
        SerialTask added = host.checks().add(config.name() + " [STATE] " + what, isDue, task);
        lifecycle.onceServed(added::end);
        return added;
    }

    @Override
    @Deprecated
    public CompletableFuture<Optional<String>> digest(long index) {
        return backups.digest(index);
    }

    @Override
    @Deprecated
    public CompletableFuture<ApiResponse.Stream> capture() {
        // The state is captured only when it is written, because a response may be dropped.
        ApiResponse.Stream inMemory = new Backups(backups)::writeTo;
        ApiResponse.FileBacked onDisk = inMemory::writeTo;
        return requests.read(NodeStateMachine.BARRIER)
                .thenApply(ready -> backups.isWrittenFromFiles() ? onDisk : inMemory);
    }

    /**
     * Writes the current state of the cluster to a new file, completely or not at all, and returns the last index in
     * it. Blocks.
     *
     * @throws IOException if the file exists or cannot be written
     * @throws RaftException if the state cannot be captured; no file is left then
     */
    public long backup(Path file) throws IOException {
        return new Backups(backups).write(file);
    }

    /**
     * Replaces the whole state of the cluster with that of a backup, at every member at the same index, and returns
     * that index. Blocks until the state machine has read the backup; works at any member. Writes made meanwhile are replaced too.
     *
     * @throws IOException if the file is damaged or belongs to a cluster with another name, the state machine cannot
     *     read it, or the restore failed: nothing has changed
     * @throws RaftException if the cluster did not accept it: the state is unchanged, or, if the exception says that
     *     the outcome is unknown, either the old or the new one
     */
    public long restore(Path file) throws IOException {
        return new Backups(backups).restore(file);
    }

    @Override
    @Deprecated
    public long restoreAny(Path backup) throws IOException {
        return new Backups(backups).restoreAny(backup);
    }

    @Override
    @Deprecated
    public String whoseBackup(Path backup) throws IOException {
        return Backup.verify(backup).describeOrigin(birth.clusterName(), birth.cluster());
    }

    @Override
    public Status status() {
        return engine.monitor().status();
    }

    @Override
    public CompletableFuture<Status> await(Predicate<Status> condition, Duration limit) {
        return engine.monitor().await(condition, limit);
    }

    @Override
    public String name(NodeId member) {
        return engine.name(member);
    }

    @Override
    public Optional<URI> address(NodeId member) {
        return engine.address(member);
    }

    @Override
    @Deprecated
    public NodeReport report() {
        return report;
    }

    @Override
    @Deprecated
    public ResourceUsage resources() {
        NodeHandler served = handler;
        return new ResourceUsage(
                served == null ? 0 : served.clients().inFlight(),
                engine.loop().queues(),
                engine.sessions(),
                directory.map(DataDirectory::usage),
                engine.meters().fsyncTimes());
    }

    /** Returns the size of the log, the snapshots and the database; reads the disk. */
    long diskBytes() {
        return directory
                        .map(DataDirectory::usage)
                        .map(disk -> disk.logBytes() + disk.snapshotBytes())
                        .orElse(0L)
                + database.map(NodeDatabase::sizeBytes).orElse(0L);
    }

    /**
     * Returns the metrics of this node for a Prometheus registry of the application: {@code
     * registry.register(node.metrics())}. They have the labels {@code cluster} and {@code node}, so that several nodes
     * can share a registry. Unregister them with the same call after the node has stopped.
     *
     * <p>The node's own port serves them at {@code /metrics}, with those of the process. Programs that use neither need
     * no Prometheus library.
     */
    public MultiCollector metrics() {
        return NodeMetrics.of(this, engine.meters());
    }

    @Override
    @Deprecated
    public ApiResponse metrics(String accept) {
        return NodeMetrics.response(NodeMetrics.of(this, engine.meters()), accept);
    }

    @Override
    @Deprecated
    public CompletableFuture<ApiResponse> events(ApiRequest request) {
        return feed.subscribe(request);
    }

    @Override
    @Deprecated
    public void countProblem(Problem problem) {
        engine.meters().problem(problem.code());
    }

    @Override
    @Deprecated
    public AccessDeniedLog refusals() {
        return refusals;
    }

    @Override
    @Deprecated
    public PeerApiClient peers() {
        return security.peers();
    }

    @Override
    @Deprecated
    public Security security() {
        return security.calls();
    }

    @Override
    @Deprecated
    public String obstacle() {
        if (lifecycle.isAsked()) {
            return lifecycle.cause().isPresent() ? "the node has halted" : "the node is about to stop";
        }
        if (engine.monitor().published().leader().isNone()) {
            return "the node has no leader";
        }
        return hasCaughtUp ? "" : "the node is catching up";
    }

    @Override
    public boolean isStopping() {
        return lifecycle.isStopping();
    }

    /**
     * Returns the handler of a node that was configured with {@link NodeConfig.Builder#mounted}. Make it the default
     * handler of an Undertow server at the node's address, with an idle timeout of at least 75 seconds and no limit
     * for bodies.
     *
     * @throws IllegalStateException if the node has a port of its own
     */
    public HttpHandler handler() {
        if (host.isPlain() && !config.tuning().isMounted()) {
            throw new IllegalStateException("the node has a port of its own: configure it with mounted()");
        }
        return nodeHandler();
    }

    NodeHandler nodeHandler() {
        return requireNonNull(handler, "the node has no handler");
    }

    @Override
    @Deprecated
    public void onceServed(Runnable task) {
        lifecycle.onceServed(task);
    }

    /**
     * Completes when the node has stopped; exceptionally, with the reason, if it halted because of an error, such as an
     * exception in {@code apply}. A halted node still holds its port and its data until it is closed.
     */
    public CompletableFuture<Void> stopped() {
        // A halting node completes this future on the protocol's thread. A callback that closes the node waits for that
        // thread, so callbacks run elsewhere.
        CompletableFuture<Void> stopped = lifecycle.stopped();
        return stopped.isDone() ? stopped.copy() : completer.relay(stopped);
    }

    /** Waits until a call of {@link #close} has released the data. */
    void awaitClosed() {
        ShutdownHook.await(lifecycle.closed());
        ShutdownHook.await(stopped());
    }

    /** Returns the configuration with which the node was started. */
    public NodeConfig config() {
        return config;
    }

    NodeCalls callContext() {
        return callContext;
    }

    boolean isStore() {
        return machine.store().isPresent();
    }

    Engine engine() {
        return engine;
    }

    /** Halts the node because of {@code cause}. {@link #stopped} completes first, because little else may work. */
    void halt(Error cause) {
        lifecycle.halt(cause);
        engine.loop().execute(() -> {
            throw cause;
        });
    }

    /** Halts the node in the next step of its loop. */
    void haltWith(RuntimeException cause) {
        engine.loop().execute(() -> {
            throw cause;
        });
    }

    /** Records for the status that this group has halted on a full disk, and that its node will open it again. */
    void markAwaitingSpace() {
        awaitsSpace = true;
    }

    GroupLifecycle lifecycle() {
        return lifecycle;
    }

    /** Halts the node because its data is wrong, and makes all later starts with it fail. */
    private void haltForWrongData(String reason) {
        directory.ifPresent(data -> data.condemn(reason));
        haltWith(new IllegalStateException(reason));
    }

    /**
     * Closes this node when the JVM ends, as after {@code SIGTERM} or Ctrl+C. So another member takes over at once, and
     * open requests get their responses. Without it, the others must first notice that this one is gone.
     */
    public void closeAtExit() {
        ShutdownHook.run(config.name(), this::close, lifecycle.stopped());
    }

    /**
     * Stops the node: interrupts the tasks of {@link #whileLeading} and waits for them, except for one that calls this;
     * transfers leadership, serves as long as {@link NodeConfig.Builder#drain} says, closes its port, completes the open
     * requests within two election timeouts, then ends every thread. Interrupts a state machine that does not return
     * within five seconds, and web pages that do not within ten election timeouts. Every thread may call it, but {@code
     * apply} should not. A second call returns at once; {@link #stopped} completes when the node has stopped.
     */
    @Override
    public void close() {
        Shutdown.close(host, List.of(parts()));
    }

    Shutdown.Group parts() {
        return new Shutdown.Group(
                config.name(),
                lifecycle,
                engine,
                callContext,
                List.of(calls, requests),
                hooks,
                Optional.ofNullable(handler).map(NodeHandler::clients),
                directory);
    }
}
