package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.client.http.Connections;
import io.raftlite.replica.Applied;
import io.raftlite.sim.events.EventQueue;
import io.raftlite.sim.jvm.SimSockets;
import io.raftlite.sim.jvm.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The nodes and groups of a run of the engine. Each group is a {@link Simulation} with all its checks; they share one
 * event queue.
 */
final class EngineCluster implements SimWorld {
    /** How long a leader stays quiescent at most while a member is behind. */
    private static final Duration LONGEST_QUIESCENCE = Duration.ofMinutes(1);

    private static final Duration MAX_WRITE_TIME = Duration.ofSeconds(10);

    private final EngineSettings settings;
    private final Map<NodeId, SimHost> hosts = new TreeMap<>();
    private final List<Simulation> groups = new ArrayList<>();
    private final Set<EngineSituation> reached = EnumSet.noneOf(EngineSituation.class);
    private final SimSockets sockets;
    private boolean hasFaults = true;

    EngineCluster(long seed) {
        this(seed, EngineSettings.of(seed), Limits.of(seed));
    }

    EngineCluster(long seed, EngineSettings settings, Limits limits) {
        this.settings = settings;
        this.sockets = new SimSockets(this, new Lots(seed, "sockets"));
        Lots random = new Lots(seed, "groups");
        for (int number = 1; number <= settings.groups(); number++) {
            Simulation group = Simulation.of(settings.nodes())
                    .only(number == 1 ? allNodes() : someNodes(random))
                    .seed(number == 1 ? seed : random.next())
                    .group(
                            "g" + number,
                            (world, server, config) -> host(server.id()).open(server, config),
                            groups.stream().findFirst())
                    .machine(Registers::new)
                    .calm(settings.baseline())
                    .limits(limits)
                    .config(config -> config.leaseReads(settings.leases()).sleeps(true))
                    .build();
            group.observers().add(new DeliveryChecker());
            group.observers().add(new QuiescenceChecker(group));
            groups.add(group);
            Configuration initial = group.configuration();
            for (SimServer server : group.servers()) {
                hosts.computeIfAbsent(server.id(), id -> new SimHost(id, this, new Lots(seed, "host " + id)))
                        .add(group, initial);
            }
        }
    }

    private List<NodeId> allNodes() {
        return IntStream.range(0, settings.nodes())
                .mapToObj(i -> NodeId.of(String.valueOf((char) ('A' + i))))
                .toList();
    }

    private List<NodeId> someNodes(Lots random) {
        List<NodeId> nodes = new ArrayList<>(allNodes());
        if (!settings.isLarge()) {
            return random.happens(0.8) ? nodes : nodes.subList(0, (int) random.between(1, nodes.size()));
        }
        int size = random.oneOf(List.of(nodes.size(), nodes.size(), 3, (int) random.between(1, nodes.size())));
        while (nodes.size() > size) {
            nodes.remove(random.oneOf(nodes));
        }
        return nodes;
    }

    EngineSettings settings() {
        return settings;
    }

    /** Returns the first group, which is on every node. */
    Simulation first() {
        return groups.get(0);
    }

    @Override
    public SimNetwork network() {
        return first().network();
    }

    @Override
    public Connections connections() {
        return settings.connections();
    }

    @Override
    public EventQueue eventQueue() {
        return first().eventQueue();
    }

    List<Simulation> groups() {
        return groups;
    }

    /** Runs an action for each group. */
    void each(Consumer<Simulation> work) {
        groups.forEach(group -> in(group, () -> work.accept(group)));
    }

    /** Runs an action for one group; a failure shows the servers of that group. */
    void in(Simulation group, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException failure) {
            throw group.failures().withReport(failure);
        }
    }

    SimSockets sockets() {
        return sockets;
    }

    List<SimHost> hosts() {
        return List.copyOf(hosts.values());
    }

    @Override
    public SimHost host(NodeId id) {
        return hosts.get(id);
    }

    /** Returns the process of a group on a node, if it runs. */
    Optional<GroupProcess> process(Simulation group, NodeId node) {
        return host(node).process(group.server(node));
    }

    @Override
    public boolean hasFaults() {
        return hasFaults;
    }

    /**
     * Lets all tasks that wait for a disk return. Such a task runs other events on its own stack, and on many faulty disks the next
     * wait may always begin before the last one ends. Then only an event can end the faults.
     */
    void endDiskFaults() {
        if (hasFaults) {
            hasFaults = false;
            first().faults(settings.baseline());
            hosts.values().forEach(SimHost::endDiskFaults);
        }
    }

    /** Ends all faults, starts every node, and waits until each group has a leader with nothing left to do. */
    void endFaults() {
        hasFaults = false;
        first().network().heal();
        sockets.heal();
        first().faults(settings.baseline());
        hosts.values().forEach(SimHost::endFaults);
        each(Simulation::awaitLeader);
        each(group -> group.awaitUntil(
                "all members have applied the same log, or the leader is quiescent",
                () -> group.isConverged() || hasQuiescentLeader(group)));
    }

    private static boolean hasQuiescentLeader(Simulation group) {
        return group.leader().filter(leader -> leader.status().asleep()).isPresent();
    }

    /**
     * Waits until the members of each group agree. One that was down when its group quiesced stays behind until the leader wakes by
     * itself. No request is sent, because that would hide a lost wake-up.
     */
    void awaitAgreement() {
        long endNanos = first().now() + LONGEST_QUIESCENCE.toNanos();
        each(group -> {
            boolean more = true;
            while (more && !group.isConverged()) {
                more = group.step(Math.max(endNanos, group.now()));
            }
        });
        each(Simulation::awaitCalm);
    }

    /** Repeats a write at a node until it succeeds. */
    void write(Simulation group, NodeId node) {
        long sinceNanos = group.now();
        while (true) {
            CompletableFuture<Applied> result = group.server(node).submit(Registers.add("n", 0));
            group.awaitUntil("a write has a result", result::isDone);
            if (!result.isCompletedExceptionally()) {
                return;
            }
            in(
                    group,
                    () -> SafetyChecker.require(
                            group.now() - sinceNanos < MAX_WRITE_TIME.toNanos(),
                            () -> "a write at " + node + " fails although a majority works: "
                                    + result.handle((done, failure) -> failure).join()));
            group.run(Duration.ofMillis(100));
        }
    }

    @Override
    public void count(EngineSituation situation, boolean isReached) {
        if (isReached) {
            reached.add(situation);
        }
    }

    Set<EngineSituation> reached() {
        return reached;
    }
}
