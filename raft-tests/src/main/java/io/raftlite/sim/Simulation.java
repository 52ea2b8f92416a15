package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.replica.Applied;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.events.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Simulates a whole cluster in one thread, with simulated time, network and disks. It runs the production
 * {@code Replica}, and every run can be repeated from its seed.
 *
 * <pre>{@code
 * Simulation cluster = Simulation.of(3).seed(7).machine(MyMachine::new).start();
 * SimServer leader = cluster.awaitLeader();
 * cluster.network().partition(List.of(leader.id()), cluster.othersThan(leader.id()));
 * cluster.run(Duration.ofSeconds(2));
 * }</pre>
 *
 * <p>Every event is checked against the guarantees of Raft. A violation, or a wait without success, throws a
 * {@link SimulationException} with the guarantee, the seed and the last events.
 */
public final class Simulation {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final long seed;
    private final EventQueue eventQueue;
    private final EventTrace trace;
    private final SimNetwork network;
    private final Builder builder;
    private final SimMachines machines;
    private final CommittedLog committedLog;
    private final SafetyChecker checker;
    private final Coverage coverage;
    private final Observers observers;
    private final ClusterInspector inspector;
    private final FailureReporter failures;
    private final Map<NodeId, SimServer> servers = new TreeMap<>();
    private final Optional<SimFailureDetector> failureDetector;
    private final SimAdmission admission;
    private Optional<Simulation> otherLog = Optional.empty();

    /** The nonces of the requests that servers of the other log have sent to those of this one. */
    private final Set<Long> foreignNonces = new HashSet<>();

    /** The founders whose empty disks are started to join. */
    private final Set<NodeId> rejoining = new HashSet<>();

    private Faults faults;
    private int maxRecentKeys;
    private long disks;

    private Simulation(Builder builder, ResourceTracker resources) {
        this.builder = builder;
        this.seed = builder.seed;
        this.admission = new SimAdmission(builder.admission);
        this.eventQueue = builder.sibling
                .map(other -> other.eventQueue)
                .orElseGet(() -> new EventQueue(SimulationException::new));
        this.trace = builder.sibling.map(other -> other.trace).orElseGet(EventTrace::new);
        this.disks = builder.firstDisk;
        this.maxRecentKeys = builder.maxRecentKeys;
        this.machines = new SimMachines(resources, builder.machine, builder.earlier, seed, builder.ids);
        this.committedLog = new CommittedLog(builder.initial, machines.model(), builder.snapshotsMayDiffer);
        this.checker = new SafetyChecker(
                id -> servers.containsKey(id) ? servers.get(id).checked() : null, committedLog, this::processClock);
        this.coverage = new Coverage(servers);
        // The checker comes last, so that the others have seen an event before a violation ends the run.
        this.observers =
                new Observers(coverage, builder.recording.observer(seed, eventQueue::now), builder.tracer, checker);
        this.network = builder.sibling
                .map(other -> other.network)
                .orElseGet(() -> new SimNetwork(seed, eventQueue, observers));
        this.inspector = new ClusterInspector(servers, committedLog);
        this.failures = new FailureReporter(seed, eventQueue, trace, inspector::text);
        faults(builder.calm);
        builder.ids.forEach(this::put);
        RaftConfig common = config(builder.ids.get(0), 0, 0).build();
        this.failureDetector = common.sleeps() && builder.host.isEmpty()
                ? Optional.of(new SimFailureDetector(this, servers, common))
                : Optional.empty();
    }

    private SimServer put(NodeId id) {
        SimServer server = new SimServer(this, id, newConfig(id), newStorage(id));
        servers.put(id, server);
        return server;
    }

    Optional<SimProcess> newProcess(SimServer server, RaftConfig config, SimSnapshotFetcher fetcher) {
        return builder.host.isPresent()
                ? builder.host.get().open(this, server, config)
                : Optional.of(new ReplicaProcess(this, server, config, fetcher));
    }

    /** Returns the clock that the process of a server reads. All groups of a host read the clock of its first group. */
    private SimClock processClock(NodeId id) {
        return builder.sibling
                .map(other -> other.processClock(id))
                .orElseGet(() -> server(id).clock());
    }

    /** Returns whether a {@link SimProcess.Host} runs the processes, which then forward commands to their leader. */
    boolean isHosted() {
        return builder.host.isPresent();
    }

    StateMachine newMachine() {
        return builder.machine.get();
    }

    SimMachines machines() {
        return machines;
    }

    /**
     * Closes the state machines that are durable or {@link AutoCloseable}, and deletes their directories. Other machines need
     * no such call. The simulation must not be used afterwards.
     *
     * @throws SimulationException for a violation that no other call has thrown
     */
    public void close() {
        machines.resources().close();
        failures.throwIfUnreported();
    }

    /** Creates an empty storage, unless a disk was given; each storage has its own random numbers. */
    SimStorage newStorage(NodeId id) {
        Lots random = new Lots(seed, id + " disk " + disks);
        SimDisk disk = rejoining.contains(id) ? builder.disk.apply(id, Configuration.EMPTY) : builder.disk(id);
        SimStorage storage = new SimStorage(id, disk, eventQueue, random, builder.limits, observers);
        storage.faults(faults);
        if (machines.isDurable()) {
            storage.database(
                    new SimDatabase(machines.resources().directories(), new Lots(seed, id + " database " + disks)));
        }
        return storage;
    }

    /** Returns the configuration of a server with a new disk, and therefore a new incarnation. */
    RaftConfig newConfig(NodeId id) {
        return config(id, new Lots(seed, id + " incarnation " + disks++).between(1, Integer.MAX_VALUE), 0)
                .build();
    }

    /**
     * Returns the common configuration of servers, with the id and the incarnation of this one. Each start has its own
     * seed, as in production, so that a process does not repeat the nonces and timeouts of the previous one.
     */
    RaftConfig.Builder config(NodeId id, long incarnation, long start) {
        long own = new Lots(seed, id + " start " + start).next();
        RaftConfig.Builder described = builder.limits.applyTo(id, RaftConfig.builder(id, builder.cluster));
        return builder.config.apply(described
                .seed(own)
                .incarnation(incarnation)
                .joined(!builder.initial.contains(id) || rejoining.contains(id)));
    }

    /** Gives a server that is down an empty disk, with which it founds no log. */
    void wipeToJoin(SimServer server) {
        rejoining.add(server.id());
        server.wipe();
    }

    /** Adds and starts a server that is not a member yet; that server waits for a leader to contact it. */
    public SimServer add(String id) {
        SafetyChecker.require(!servers.containsKey(NodeId.of(id)), "there is a server " + id + " already");
        SimServer server = put(NodeId.of(id));
        server.start();
        return server;
    }

    /** Returns a builder of a cluster of {@code size} servers A, B, C… */
    public static Builder of(int size) {
        return new Builder(size);
    }

    /** The settings of a simulation; each has a default. */
    public static final class Builder {
        private final List<NodeId> ids = new ArrayList<>();
        private Configuration initial;
        private final Map<NodeId, SimDisk> disks = new TreeMap<>();
        private long seed = 1;
        private String cluster = "simulation";
        private Optional<SimProcess.Host> host = Optional.empty();
        private Optional<Simulation> sibling = Optional.empty();
        private Supplier<StateMachine> machine = EchoMachine::new;
        private Optional<Supplier<? extends StateMachine>> earlier = Optional.empty();
        private Supplier<DatabaseDirectories> directories = TempDirectories::new;
        private UnaryOperator<RaftConfig.Builder> config = UnaryOperator.identity();
        private boolean snapshotsMayDiffer;
        private SimAdmission.Mode admission = SimAdmission.Mode.PER_REQUEST;
        private long firstDisk;
        private Faults calm = Faults.NONE;
        private Limits limits = Limits.NONE;
        private int maxRecentKeys = Integer.MAX_VALUE;
        private Recording recording = Recording.off();
        private Observer tracer = Observer.NONE;
        private BiFunction<NodeId, Configuration, SimDisk> disk = (id, initial) -> new ModelDisk(initial);

        private Builder(int size) {
            if (size < 1 || size > 26) {
                throw new IllegalArgumentException("a simulated cluster has 1 to 26 servers, not " + size);
            }
            for (int i = 0; i < size; i++) {
                ids.add(NodeId.of(String.valueOf((char) ('A' + i))));
            }
            initial = Configuration.ofVoters(ids);
        }

        /** Sets the seed of everything random; 1 by default. */
        public Builder seed(long seed) {
            this.seed = seed;
            return this;
        }

        /**
         * Sets the state machine of each process; by default one that echoes its commands. If it is durable or {@link
         * AutoCloseable}, end with {@link Simulation#close}.
         */
        public Builder machine(Supplier<StateMachine> machine) {
            this.machine = machine;
            return this;
        }

        /** Runs an earlier version of the machine, too; see {@link ClusterSimulation#upgradedFrom}. */
        Builder upgradedFrom(Supplier<? extends StateMachine> earlier) {
            this.earlier = Optional.of(earlier);
            return this;
        }

        /** Sets where durable machines keep their databases; in temporary directories by default. */
        Builder directories(DatabaseDirectories directories) {
            this.directories = () -> directories;
            return this;
        }

        /** Allows equal states to have snapshots with different bytes, so that they are not compared. */
        public Builder snapshotsMayDiffer() {
            this.snapshotsMayDiffer = true;
            return this;
        }

        /** Changes the configuration of every server. */
        public Builder config(UnaryOperator<RaftConfig.Builder> config) {
            this.config = config;
            return this;
        }

        /** Sets the behaviour of network and disks without faults; {@link Faults#NONE} by default. */
        public Builder calm(Faults calm) {
            this.calm = calm;
            return this;
        }

        /** Sets how many recent idempotency keys a leader remembers before it refuses new ones; no limit by default. */
        public Builder maxRecentKeys(int keys) {
            this.maxRecentKeys = keys;
            return this;
        }

        /** Sets the sizes at which servers split their work; {@link Limits#NONE} by default. */
        public Builder limits(Limits limits) {
            this.limits = limits;
            return this;
        }

        /** Records the run. */
        public Builder recording(Recording recording) {
            this.recording = recording;
            return this;
        }

        /** Sets the disk of each server; a {@link ModelDisk} by default. */
        public Builder disk(BiFunction<NodeId, Configuration, SimDisk> disk) {
            this.disk = disk;
            return this;
        }

        /** Writes a trace of everything that the servers do. */
        public Builder trace(ProtocolTrace trace) {
            trace.setInitialVoters(ids);
            this.tracer = trace.observer();
            return this;
        }

        /** Makes only these servers members; the others run too. */
        Builder members(List<NodeId> members) {
            this.initial = Configuration.ofVoters(members);
            return this;
        }

        /** Leaves out all servers but these. */
        Builder only(List<NodeId> servers) {
            ids.retainAll(servers);
            return members(servers);
        }

        /** Sets how the handshakes of requests travel. */
        Builder admission(SimAdmission.Mode mode) {
            this.admission = mode;
            return this;
        }

        /**
         * Makes this cluster one group of a host, which runs its processes.
         *
         * @param sibling another group, whose time, network and trace it shares; empty for the first one
         */
        Builder group(String name, SimProcess.Host host, Optional<Simulation> sibling) {
            this.cluster = name;
            this.host = Optional.of(host);
            this.sibling = sibling;
            return this;
        }

        /** Gives the disks other incarnations than those of a simulation with the same seed. */
        Builder otherDisks() {
            this.firstDisk = Integer.MAX_VALUE;
            return this;
        }

        /** Gives a server an initial term, and a log with entries of the given terms. */
        public Builder log(String id, long term, long... entryTerms) {
            disks.put(NodeId.of(id), ModelDisk.withLog(initial, term, entryTerms));
            return this;
        }

        private SimDisk disk(NodeId id) {
            SimDisk given = disks.remove(id);
            return given != null ? given : disk.apply(id, initial.contains(id) ? initial : Configuration.EMPTY);
        }

        /** Creates the cluster without starting a server. */
        public Simulation build() {
            return create(server -> {});
        }

        /** Creates the cluster, and starts every server. */
        public Simulation start() {
            return create(SimServer::start);
        }

        private Simulation create(Consumer<SimServer> begin) {
            ResourceTracker resources = new ResourceTracker(directories.get());
            try {
                Simulation simulation = new Simulation(this, resources);
                simulation.servers.values().forEach(begin);
                return simulation;
            } catch (Throwable failure) {
                // The caller gets no simulation that it could close.
                try (resources) {
                    throw failure;
                }
            }
        }
    }

    /** Returns the servers, in the order of their ids. */
    public List<SimServer> servers() {
        return List.copyOf(servers.values());
    }

    /** Returns the server with this id. */
    public SimServer server(String id) {
        return server(NodeId.of(id));
    }

    SimServer server(NodeId id) {
        SimServer server = servers.get(id);
        if (server == null) {
            throw new IllegalArgumentException("there is no server " + id + " among " + servers.keySet());
        }
        return server;
    }

    /** Returns the ids of all servers but one. */
    public List<NodeId> othersThan(NodeId one) {
        return servers.keySet().stream().filter(id -> !id.equals(one)).toList();
    }

    /** Returns the network between the servers. */
    public SimNetwork network() {
        return network;
    }

    /** Changes the faults of network and disks from now on. */
    public void faults(Faults faults) {
        this.faults = faults;
        network.faults(faults);
        servers.values().forEach(server -> server.storage().faults(faults));
    }

    Faults faults() {
        return faults;
    }

    Limits limits() {
        return builder.limits;
    }

    int maxRecentKeys() {
        return maxRecentKeys;
    }

    /** Lets servers remember any number of keys from now on. */
    void allowAllKeys() {
        maxRecentKeys = Integer.MAX_VALUE;
    }

    /** Returns the simulated time in nanoseconds since the start. */
    public long now() {
        return eventQueue.now();
    }

    /** Returns the number of events so far. */
    public long events() {
        return eventQueue.executed();
    }

    /** Returns a hash of all events, which is equal for equal runs. */
    public long traceHash() {
        return trace.hash();
    }

    EventQueue eventQueue() {
        return eventQueue;
    }

    SafetyChecker checker() {
        return checker;
    }

    Coverage coverage() {
        return coverage;
    }

    FailureReporter failures() {
        return failures;
    }

    CommittedLog committedLog() {
        return committedLog;
    }

    Observers observers() {
        return observers;
    }

    /** Returns the last committed index. */
    public long committed() {
        return committedLog.lastIndex();
    }

    /** Returns the number of snapshots written by all servers since their disks were last lost. */
    long snapshots() {
        return servers.values().stream()
                .mapToLong(server -> server.storage().snapshots().saved())
                .sum();
    }

    /** Runs the simulation for {@code time}. */
    public void run(Duration time) {
        run(time, Long.MAX_VALUE);
    }

    /** Runs the simulation for this time, or until this many events have happened since the start. */
    void run(Duration time, long untilEvents) {
        long end = now() + time.toNanos();
        boolean more = true;
        while (more && events() < untilEvents) {
            more = step(end);
        }
    }

    /** Runs the next event up to {@code limitNanos}; without one, advances the time to it, and returns false. */
    boolean step(long limitNanos) {
        try {
            boolean more = eventQueue.step(limitNanos);
            failures.throwIfFailed();
            return more;
        } catch (Exception failure) {
            throw failures.withReport(failure);
        }
    }

    /** Runs the simulation until a condition holds, at most for 20 s of simulated time. */
    public void awaitUntil(String what, BooleanSupplier condition) {
        long end = now() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (!step(end)) {
                throw failures.withReport(new SimulationException("waited in vain until " + what));
            }
        }
    }

    /** Waits for a leader that a majority follows, and returns it. */
    public SimServer awaitLeader() {
        awaitUntil("a server leads and a majority follows it", () -> leader().isPresent());
        return leader().orElseThrow();
    }

    /** Returns the leader that a majority of the voters follows; while joint, both majorities. */
    public Optional<SimServer> leader() {
        return inspector.leader();
    }

    /** Returns the latest configuration that is committed. */
    public Configuration configuration() {
        return committedLog.configuration();
    }

    /** Returns the index of the latest configuration that is committed. */
    public long configurationIndex() {
        return committedLog.configurationIndex();
    }

    boolean isOnlyInitialVoter(NodeId id) {
        return builder.initial.voters().equals(List.of(id));
    }

    /** Returns whether every server has the committed configuration, and none has another that may take effect. */
    boolean isConfigurationStable() {
        return inspector.isConfigurationStable();
    }

    /**
     * Runs the simulation until a request completes, and returns its result; if the request fails, its failure is
     * thrown.
     */
    public Applied await(CompletableFuture<Applied> result) {
        awaitUntil("a request is answered", result::isDone);
        return result.join();
    }

    /** Ends all faults, starts every server, and waits until all logs are equal, committed and applied. */
    public void awaitCalm() {
        network.heal();
        faults(builder.calm);
        servers.values().forEach(SimServer::endFaults);
        awaitUntil("a server leads, and all members have applied the same log", inspector::isConverged);
        servers.values().stream().filter(SimServer::isRunning).forEach(inspector::requireAgreement);
    }

    /** Returns whether a server leads, and all members have applied the same log. */
    boolean isConverged() {
        return inspector.isConverged();
    }

    /** Returns whether every member runs, with the disk that the others know, and none waits for its promotion. */
    boolean areAllMembersUp() {
        return inspector.areAllMembersUp();
    }

    /** Returns whether every member is quiescent, so that nothing will happen before the next request. */
    boolean isQuiescent() {
        return configuration().members().stream()
                .map(member -> servers.get(member.id()))
                .allMatch(server ->
                        server != null && server.isRunning() && server.status().asleep());
    }

    /** Sends the messages for servers that do not run here to those of the same ids in {@code other}, which has another log. */
    void sharesNetworkWith(Simulation other) {
        otherLog = Optional.of(other);
    }

    /** Returns the server that is reached under an id: that of the other log, if it has one and none runs here. */
    SimServer reached(NodeId id) {
        SimServer own = servers.get(id);
        return otherLog.map(other -> other.servers.get(id))
                .filter(other -> own == null || !own.isRunning())
                .orElseGet(() -> server(id));
    }

    void send(SimServer from, Message message) {
        SimServer to = reached(message.envelope().to());
        boolean isOfOtherLog = !to.equals(servers.get(to.id()));
        if (isOfOtherLog && message.isRequest()) {
            otherLog.orElseThrow().foreignNonces.add(message.envelope().nonce());
        }
        SafetyChecker.require(
                !isOfOtherLog || checker.isRetired() || !to.isRunning() || !isResponseToOtherLog(message),
                () -> "logs are never spliced: " + from + " responds to a server with another log: " + message);
        Supplier<Optional<Message>> arrival = admission.send(from, to, message);
        network.send(
                message,
                () -> arrival.get()
                        .ifPresentOrElse(
                                admitted -> {
                                    if (isOfOtherLog && mayJoin(to, admitted)) {
                                        retireCheckers();
                                    }
                                    to.receive(admitted);
                                },
                                () -> observers.publish(
                                        one -> one.onMessageLost(message, "its sender is not admitted"))));
    }

    /** Returns whether a request may draw a server into the log of its sender, as is right for one without a committed id. */
    private static boolean mayJoin(SimServer server, Message message) {
        return server.status().logId() == 0 && message.isRequest() && !(message instanceof Message.PreVoteRequest);
    }

    /** Leaves both logs to the {@link TwoLogsChecker}, because their servers are no longer those of one simulation each. */
    private void retireCheckers() {
        if (!checker.isRetired()) {
            for (Simulation world : List.of(this, otherLog.orElseThrow())) {
                world.checker.retire();
                world.coverage.count(Situation.SERVER_BETWEEN_LOGS);
            }
        }
    }

    /**
     * Returns whether a message proves that a request of the other log was admitted. Pre-vote responses do not count, because
     * pre-votes are allowed between different logs. Nor does a late response to a server whose address the other log has taken since.
     */
    private boolean isResponseToOtherLog(Message message) {
        return !message.isRequest()
                && !(message instanceof Message.PreVoteResponse)
                && foreignNonces.contains(message.envelope().nonce());
    }

    /** Reports the end of the connections to the peers of a process that ended. */
    void ended(SimServer gone) {
        if (isHosted()) {
            // Hosted processes notice the end through their own simulated connections.
            return;
        }
        for (SimServer peer : servers.values()) {
            if (peer != gone && !network.isCut(gone.id(), peer.id())) {
                eventQueue.in(
                        faults.maxDelay().toNanos(),
                        () -> failureDetector.ifPresentOrElse(
                                detector -> detector.report(gone, peer), () -> peer.disconnected(gone.id())));
            }
        }
    }

    /** Resets the connections between two servers: messages in flight are lost, and both servers are notified. */
    public void reset(SimServer one, SimServer other) {
        network.reset(one.id(), other.id());
        one.disconnected(other.id());
        other.disconnected(one.id());
    }

    void recordEvent(SimServer server, String what) {
        recordEvent(server, Lots.with(7, what), () -> server.id() + " " + what);
    }

    void recordEvent(SimServer server, long fingerprint, Supplier<String> text) {
        trace.add(
                now(),
                Lots.with(fingerprint, server.id().value()),
                builder.host.isEmpty() ? text : () -> builder.cluster + ": " + text.get());
        observers.publish(one -> one.onEvent(server, text));
    }

    void hashStatus(long term, long commitIndex, long lastIndex) {
        trace.mark(Lots.with(Lots.with(term, commitIndex), lastIndex));
    }
}
