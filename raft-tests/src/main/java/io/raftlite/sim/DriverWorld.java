package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.replica.StateMachine;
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
    final EventQueue events = new EventQueue();
    final EventTrace trace = new EventTrace();
    final Map<NodeId, DriverServer> servers = new TreeMap<>();
    final DriverNetwork network;
    final SafetyChecker checker;
    final FailureReporter failures;

    /** No clock of a server drifts. */
    final SimClock clock = new SimClock(events::now);

    private Faults faults = Faults.NONE;
    private BiConsumer<Moment, DriverProcess<?>> onMoment = (moment, process) -> {};

    /** @param reference the machine to which the checker applies the committed commands */
    DriverWorld(long seed, List<String> founders, StateMachine reference, boolean snapshotsMayDiffer) {
        this.seed = seed;
        this.founders = founders;
        Configuration initial =
                Configuration.ofVoters(founders.stream().map(NodeId::of).toList());
        this.checker =
                new SafetyChecker(servers::get, new CommittedLog(initial, reference, snapshotsMayDiffer), id -> clock);
        this.failures = new FailureReporter(seed, events, trace, this::describeServers);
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
    }

    /** Fails the run after the current event. A driver and its futures would swallow an exception. */
    void fail(SimulationException failure) {
        failures.checkInCallback(() -> {
            throw failure;
        });
    }

    /** Runs events until a condition holds or the time is over, and returns whether it holds. */
    boolean runUntil(Duration limit, BooleanSupplier condition) {
        long endNanos = events.now() + limit.toNanos();
        return failures.runWithReport(() -> {
            for (boolean hasMore = true; ; hasMore = events.step(endNanos)) {
                failures.throwIfFailed();
                boolean holds = condition.getAsBoolean();
                if (holds || !hasMore) {
                    return holds;
                }
            }
        });
    }

    private String describeServers() {
        StringBuilder text = new StringBuilder();
        servers.values().forEach(server -> text.append("  ").append(server).append(System.lineSeparator()));
        return text + replay(seed);
    }

    static String replay(long seed) {
        return "this seed alone: DriverCluster.forSeeds(" + seed + ", " + seed + ", …)";
    }
}
