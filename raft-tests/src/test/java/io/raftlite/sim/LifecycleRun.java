package io.raftlite.sim;

import static io.raftlite.sim.FaultContext.MILLI;
import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.RaftNode;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One run in which operators create, move and delete groups, and add, remove and wipe nodes, under writes and faults. The nodes are
 * the shipped classes, so it needs an {@link EngineClassLoader}. Everything follows from the seed.
 */
final class LifecycleRun implements SimWorld {
    /** The faults of a busy run end early, because many short runs find more than a few long ones. */
    private static final long MAX_FAULT_EVENTS = 30_000;

    private static final long MAX_EVENTS = 3_000_000;

    private record Event(long nanos, Supplier<String> text) {}

    private final LifecycleSettings settings;
    private final EventQueue eventQueue = new EventQueue();
    private final Map<NodeId, LifecycleHost> hosts = new TreeMap<>();
    private final SimThreads threads =
            new SimThreads(eventQueue, () -> hosts.values().forEach(LifecycleHost::abandon));
    private final SimHttp http = new SimHttp(this);
    private final LifecycleChecker checker = new LifecycleChecker(this);
    private final Map<String, Long> counts = new TreeMap<>();
    private final List<Event> events = new ArrayList<>();
    private final SimNetwork network;
    private final SimSockets sockets;
    private final LifecycleOperator operator;
    private final LifecycleNemesis nemesis;
    private final Lots random;
    private boolean hasFaults = true;
    private long written;

    LifecycleRun(long seed) {
        this.settings = LifecycleSettings.of(seed);
        this.network = new SimNetwork(seed, eventQueue, new Observers());
        this.sockets = new SimSockets(this, new Lots(seed, "sockets"));
        this.operator = new LifecycleOperator(this, new Lots(seed, "operator"));
        this.nemesis = new LifecycleNemesis(this, new Lots(seed, "nemesis"));
        this.random = new Lots(seed, "clients");
        for (String id : LifecycleSettings.IDS) {
            hosts.put(NodeId.of(id), new LifecycleHost(NodeId.of(id), this, new Lots(seed, "host " + id)));
        }
    }

    /** Runs the seed, and returns its failure. */
    Optional<Throwable> run() {
        SimJvm.reset();
        network.faults(settings.baseline());
        eventQueue.limit(MAX_EVENTS);
        Optional<Throwable> failure = threads.run(() -> {
            begin();
            threads.await(() -> eventQueue.executed() > MAX_FAULT_EVENTS, settings.faultsNanos());
            endFaults();
            checkLiveness();
        });
        counts.put("runs", 1L);
        counts.put("events", eventQueue.executed());
        counts.put("blocked tasks", threads.blocks());
        counts.put("simulated seconds", eventQueue.now() / SECOND);
        return failure;
    }

    private void begin() {
        for (int number = 0; number < settings.founders() + settings.joiners(); number++) {
            LifecycleHost host = host(NodeId.of(LifecycleSettings.IDS.get(number)));
            NodeId contact = number < settings.founders() ? null : NodeId.of(random.oneOf(settings.founderIds()));
            host.install(contact, random.between(0, random.happens(0.1) ? settings.faultsNanos() / 2 : 2 * SECOND));
        }
        for (int i = 0; i < settings.operators(); i++) {
            operator.start();
        }
        nemesis.start();
        tick();
        useGroups();
    }

    private void tick() {
        checker.tick();
        eventQueue.in(SECOND, this::tick);
    }

    /** Writes or reads at any copy that runs, also at those of deleted groups. */
    private void useGroups() {
        if (!hasFaults) {
            return;
        }
        List<GroupCopy> copies = runningCopies();
        if (!copies.isEmpty() && random.happens(0.8)) {
            var unused = write(random.oneOf(copies), random.happens(0.3));
        } else if (!copies.isEmpty()) {
            read(random.oneOf(copies));
        }
        eventQueue.in(random.between(0, settings.writePauseNanos()), this::useGroups);
    }

    private List<GroupCopy> runningCopies() {
        return hosts.values().stream()
                .flatMap(host -> host.copies().stream())
                .filter(copy -> copy.runs() && !copy.group.name.equals(Catalog.NAME))
                .toList();
    }

    /** Clients wait for a leader, so its first commands follow its election at once. */
    void elected(GroupCopy leader) {
        nemesis.aimAt(leader);
        if (hasFaults && !leader.group.name.equals(Catalog.NAME) && random.happens(0.7)) {
            eventQueue.in(0, () -> {
                if (leader.runs()) {
                    var unused = write(leader, false);
                }
            });
        }
    }

    /**
     * Returns a future that completes with whether the write was acknowledged.
     *
     * @param isOfProgram whether it is a call of the node's program, which retries, or that of an HTTP request
     */
    private CompletableFuture<Boolean> write(GroupCopy copy, boolean isOfProgram) {
        long number = ++written;
        RaftNode node = copy.node;
        BiConsumer<Long, NumberList.Summary> check = checker.writes(copy, number);
        ByteBuffer command = NumberList.command(number);
        return call(
                copy,
                () -> isOfProgram ? node.submit(command) : node.served().calls().submit(command),
                applied -> {
                    note(() -> copy + " acknowledges " + number + " at index " + applied.index());
                    count(LifecycleSituation.WRITE_DURING_FAULTS, hasFaults);
                    count(LifecycleSituation.PLAIN_NODE_WRITTEN, settings.isPlain());
                    count(LifecycleSituation.FIXED_GROUP_WRITTEN, !settings.isPlain() && !copy.group.isRunTime);
                    check.accept(applied.index(), NumberList.Summary.of(applied.result()));
                });
    }

    private void read(GroupCopy copy) {
        RaftNode node = copy.node;
        Consumer<NumberList.Summary> check = checker.reads(copy);
        var unused = call(copy, () -> node.served().calls().read(NumberList.command(0)), applied -> {
            count(LifecycleSituation.READ, true);
            check.accept(NumberList.Summary.of(applied.result()));
        });
    }

    private CompletableFuture<Boolean> call(
            GroupCopy copy, Supplier<CompletableFuture<Applied>> call, Consumer<Applied> check) {
        CompletableFuture<Boolean> isDone = new CompletableFuture<>();
        SimJvm jvm = copy.host.jvm();
        jvm.enterIn(0, () -> {
            var unused = call.get().whenComplete((applied, failure) -> {
                if (failure == null && !jvm.hasEnded()) {
                    // Check in an event of its own, because a future would swallow the violation.
                    eventQueue.in(0, () -> check.accept(applied));
                }
                isDone.complete(failure == null);
            });
        });
        return isDone;
    }

    private void endFaults() {
        note(() -> "the faults end");
        hasFaults = false;
        network.heal();
        network.faults(settings.baseline());
        sockets.heal();
        hosts.values().forEach(LifecycleHost::endFaults);
    }

    private void checkLiveness() {
        // A pause cannot be cut short.
        hosts.values().forEach(host -> threads.sleep(host.pausedUntilNanos() - eventQueue.now()));
        long calmNanos = eventQueue.now();
        LifecycleDoctor doctor = new LifecycleDoctor(this);
        if (doctor.awaitRest()) {
            count(LifecycleSituation.CLUSTER_AT_REST, true);
            for (GroupHistory group : operator.liveGroups()) {
                if (!group.name.equals(Catalog.NAME) && !doctor.isBeyondRepair(group)) {
                    GroupCopy copy =
                            group.copyAt(random.oneOf(group.committed.voters())).orElseThrow();
                    CompletableFuture<Boolean> isDone = write(copy, true);
                    threads.await(isDone::isDone, 15 * SECOND);
                    checker.require(isDone.getNow(false), group, "a group at rest takes no write", copy);
                }
            }
        }
        // Copies outside of the cluster must have stopped by now.
        if (runningCopies().stream().anyMatch(copy -> copy.group.isDeleted)) {
            threads.sleep(calmNanos + LifecycleChecker.LEARNING_NANOS + 5 * SECOND - eventQueue.now());
        }
        for (GroupCopy copy : runningCopies()) {
            var unused = write(copy, false);
        }
        threads.sleep(SECOND);
    }

    void note(Supplier<String> text) {
        events.add(new Event(eventQueue.now(), text));
    }

    /** Returns the last events, as lines. */
    List<String> trace(int count) {
        return events.subList(Math.max(0, events.size() - count), events.size()).stream()
                .map(event -> String.format("%10.3f ms  %s", (double) event.nanos / MILLI, event.text.get()))
                .toList();
    }

    void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    void count(LifecycleSituation situation, boolean isReached) {
        if (isReached) {
            count(situation.name());
        }
    }

    @Override
    public void count(EngineSituation situation, boolean isReached) {}

    Map<String, Long> counts() {
        return counts;
    }

    LifecycleSettings settings() {
        return settings;
    }

    SimThreads threads() {
        return threads;
    }

    SimSockets sockets() {
        return sockets;
    }

    SimHttp http() {
        return http;
    }

    LifecycleChecker checker() {
        return checker;
    }

    LifecycleOperator operator() {
        return operator;
    }

    LifecycleNemesis nemesis() {
        return nemesis;
    }

    Collection<LifecycleHost> hosts() {
        return hosts.values();
    }

    @Override
    public LifecycleHost host(NodeId id) {
        return hosts.get(id);
    }

    @Override
    public EventQueue eventQueue() {
        return eventQueue;
    }

    @Override
    public SimNetwork network() {
        return network;
    }

    @Override
    public Connections connections() {
        return settings.connections();
    }

    @Override
    public boolean hasFaults() {
        return hasFaults;
    }
}
