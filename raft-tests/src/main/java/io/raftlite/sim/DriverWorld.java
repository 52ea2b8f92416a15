package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.replica.StateMachine;
import io.raftlite.sim.events.EventQueue;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** What the servers of a {@link DriverCluster} share: time, network, the checker, and the report of a failure. */
final class DriverWorld {
    final long seed;
    final List<String> founders;
    final EventQueue events = new EventQueue(SimulationException::new);
    final EventTrace trace = new EventTrace();
    final Map<NodeId, DriverServer> servers = new TreeMap<>();
    final DriverNetwork network;
    final SafetyChecker checker;
    final FailureReporter failures;

    /** No clock of a server drifts. */
    final SimClock clock = new SimClock(events::now);

    private final CommittedLog committed;

    /** Faults, leaders and commands. In {@link #trace}, a few seconds of heartbeats displace them. */
    private final EventTrace outline = new EventTrace(3);

    private long outlinedIndex;
    private Faults faults = Faults.NONE;
    private BiConsumer<Moment, DriverProcess<?>> onMoment = (moment, process) -> {};

    /** @param reference the machine to which the checker applies the committed commands */
    DriverWorld(long seed, List<String> founders, StateMachine reference, boolean snapshotsMayDiffer) {
        this.seed = seed;
        this.founders = founders;
        Configuration initial =
                Configuration.ofVoters(founders.stream().map(NodeId::of).toList());
        this.committed = new CommittedLog(initial, reference, snapshotsMayDiffer);
        this.checker = new SafetyChecker(servers::get, committed, id -> clock);
        this.failures = new FailureReporter(seed, events, trace, this::describeRun);
        this.network = new DriverNetwork(seed, events, trace, servers);
    }

    DriverServer server(String id) {
        return servers.computeIfAbsent(NodeId.of(id), first -> new DriverServer(this, first));
    }

    Faults faults() {
        return faults;
    }

    void faults(Faults all) {
        faults = all;
        network.links().faults(all);
        servers.values().forEach(server -> server.faults(all));
    }

    void onMoment(BiConsumer<Moment, DriverProcess<?>> listener) {
        onMoment = listener;
    }

    void reached(Moment moment, DriverProcess<?> process) {
        onMoment.accept(moment, process);
    }

    void record(String event) {
        trace.add(events.now(), event.hashCode(), () -> event);
        outline.add(events.now(), 0, () -> event);
    }

    /** Checks a step of a member, and records the commands that it has committed. */
    void stepped(DriverServer server, Status before, Status now) {
        if (now.isLeader() && !before.isLeader()) {
            record(server.id() + " leads term " + now.term());
        }
        failures.checkInCallback(() -> checker.stepped(server, before, now));
        for (long index : committed.between(outlinedIndex, Long.MAX_VALUE)) {
            outlinedIndex = index;
            if (committed.command(index).isPresent()) {
                outline.add(
                        events.now(),
                        0,
                        () -> server.id() + " commits index " + index + ": "
                                + FieldDifference.show(committed.describe(index)));
            }
        }
    }

    /** Fails the run after the current event. A driver and its futures would swallow an exception. */
    void fail(SimulationException failure) {
        failures.remember(failure);
    }

    /** Fails the run because of a wait for a future of {@code owner}, and returns the exception that ends the wait. */
    SimulationException failWait(String owner) {
        SimulationException failure = new SimulationException(
                "join() or get() waits for an open future of " + owner
                        + ", but a simulation has one thread; use a callback in a program, and cluster.await(future) in a test");
        fail(failure);
        return failure;
    }

    /** Runs events until a condition holds or the time is over, and returns whether it holds. */
    boolean runUntil(Duration limit, BooleanSupplier condition) {
        long endNanos = events.now() + limit.toNanos();
        try {
            for (boolean hasMore = true; ; hasMore = events.step(endNanos)) {
                failures.throwIfFailed();
                boolean holds = condition.getAsBoolean();
                if (holds || !hasMore) {
                    return holds;
                }
            }
        } catch (Exception | AssertionError failure) {
            throw failures.withReport(failure);
        }
    }

    private String describeRun() {
        StringBuilder text = new StringBuilder(
                String.format("the last faults, leaders and commands:%n%sthe members:%n", outline.text()));
        servers.values().forEach(server -> text.append("  ").append(server).append(System.lineSeparator()));
        return text + SeedRun.replayOfCurrent(seed);
    }
}
