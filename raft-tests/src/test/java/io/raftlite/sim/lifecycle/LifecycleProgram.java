package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.group.RunningGroup;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.replica.StateMachine;
import io.raftlite.replica.Versions;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.jvm.SimFiles;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimSockets;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One process of a node. It starts the node through the public API, as a user's program does, and shows it to the checker. */
final class LifecycleProgram {
    static final String KIND = "numbers";

    /** The name of the only group of a plain node. */
    static final String PLAIN = "";

    private final LifecycleRun run;
    private final LifecycleHost host;
    private final Optional<Versions> versions;

    /** The latest state machine of each name. */
    private final Map<String, NumberList> machines = new HashMap<>();

    private final Set<RaftNode> halted = new HashSet<>();
    private Map<String, RunningGroup> groups = Map.of();
    private NodeInternals internals;
    private Catalog.State catalog;

    /** Null until the node has started. */
    private Runnable closer;

    private long startedNanos;
    private boolean isClosing;
    private boolean hasRefusedFixed;

    LifecycleProgram(LifecycleRun run, LifecycleHost host) {
        this.run = run;
        this.host = host;
        this.versions = run.releases().ofNewProcess();
        versions.ifPresent(own -> host.note(() -> "runs the later release"));
    }

    /** Starts the node; blocks. */
    void start() throws NodeException {
        LifecycleSettings settings = run.settings();
        if (settings.isPlain()) {
            RaftNode node = RaftNode.start(config(), machine(PLAIN), (own, api) -> {
                groups = Map.of(PLAIN, NodeInternals.group(own));
                return api;
            });
            started(node::close);
            return;
        }
        RaftGroups node = RaftGroups.builder(config())
                .kind(KIND, name -> {
                    // A node that is starting opens the groups that have data here.
                    if (closer != null && !host.canCreate(name)) {
                        throw new IllegalStateException("the program cannot make a state machine now");
                    }
                    return machine(name);
                })
                .web((own, api) -> {
                    internals = new NodeInternals(own);
                    groups = internals.groups();
                    return api;
                })
                .start();
        started(node::close);
        if (settings.fixedNodes().contains(host.member().value())
                && run.eventQueue().now() >= settings.fixedFromNanos()) {
            startFixed(node, 2 * SECOND);
        }
    }

    private void started(Runnable close) {
        closer = close;
        startedNanos = run.eventQueue().now();
    }

    private NodeConfig config() throws NodeException {
        LifecycleSettings settings = run.settings();
        Map<String, URI> founders = new TreeMap<>();
        settings.founderIds().forEach(id -> founders.put(id, SimSockets.address(NodeId.of(id))));
        String id = host.member().value();
        founders.replace(id, SimSockets.address(host.id()));
        NodeConfig.Builder builder = host.contact() == null
                ? NodeConfig.builder("raft", id, founders)
                : NodeConfig.joining(id, SimSockets.address(host.id()), SimSockets.address(host.contact()));
        Optional<byte[]> backup = host.ownBackup().or(run::initialBackup);
        if (host.contact() == null && backup.isPresent()) {
            builder.restore(store(backup.get()));
        }
        if (settings.hasStandby() && id.equals(LifecycleSettings.STANDBY)) {
            builder.standby();
        }
        return builder.insecure()
                .data(MemoryVolume.DATA)
                .bootstrap(settings.bootstrap())
                .zone(run.placement().zone(host.member()))
                .electionTimeout(settings.electionTimeout())
                .heartbeat(settings.electionTimeout().dividedBy(3))
                .snapshotBytes(settings.snapshotBytes())
                .build();
    }

    private static Path store(byte[] backup) throws NodeException {
        try {
            return SimFiles.write(MemoryVolume.DATA.resolveSibling("backup"), backup);
        } catch (IOException failure) {
            throw new NodeException("cannot store the backup: " + failure);
        }
    }

    /** Tries again after a refusal, which need not last: the contact may be down, or a run-time group may have the name. */
    private void startFixed(RaftGroups node, long pauseNanos) {
        if (isClosing) {
            return;
        }
        LifecycleSettings settings = run.settings();
        Set<String> members = new TreeSet<>(settings.fixedNodes());
        if (host.contact() == null) {
            members.retainAll(settings.founderIds());
        }
        String name = settings.fixedName();
        NumberList before = machines.get(name);
        try {
            node.group(name, members, machine(name));
        } catch (NodeException | IllegalStateException refused) {
            machines.compute(name, (same, failed) -> before);
            hasRefusedFixed = true;
            host.note(() -> "cannot start its fixed group: " + refused.getMessage());
            SimJvm.current().enterIn(pauseNanos, () -> startFixed(node, Math.min(2 * pauseNanos, 16 * SECOND)));
        }
    }

    private StateMachine machine(String name) {
        SimJvm own = SimJvm.current();
        NumberList list = new NumberList(run.releases(), versions, step -> {
            if (host.hangsMachines() && !own.hasEnded()) {
                own.await(() -> !host.hangsMachines());
            }
            if (!own.hasEnded()) {
                // The node would catch the violation.
                run.eventQueue()
                        .in(
                                0,
                                () -> run.splitChecker()
                                        .ifPresentOrElse(
                                                split -> split.applied(host, step),
                                                () -> run.checker().data().applied(host, step)));
            }
        });
        machines.put(name, list);
        run.count(LifecycleSituation.DATABASE_OPENED, run.settings().hasDatabases());
        return run.settings().hasDatabases() ? new DurableNumberList(list, name.hashCode() % 2 == 0) : list;
    }

    boolean hasVersions() {
        return versions.isPresent();
    }

    /** Returns when the start has returned. */
    long startedNanos() {
        return startedNanos;
    }

    boolean hasStarted() {
        return closer != null;
    }

    /** Returns whether {@link #close} may be called. */
    boolean beginClose() {
        boolean mayClose = closer != null && !isClosing;
        isClosing |= mayClose;
        return mayClose;
    }

    /** Closes the node; blocks. */
    void close() {
        closer.run();
    }

    boolean isClosing() {
        return isClosing;
    }

    /** Returns whether this process leads a group, also one that the checker does not follow. */
    boolean leads() {
        return groups.values().stream()
                .map(RunningGroup::node)
                .anyMatch(
                        node -> !node.isStopping() && NodeInternals.status(node).isLeader());
    }

    boolean runs(GroupHistory group) {
        return !isClosing && groups.containsKey(group.name);
    }

    /** Returns whether a group is the fixed one, and this process has tried in vain to start it. */
    boolean wasRefused(GroupHistory group) {
        return hasRefusedFixed
                && !group.isRunTime
                && group.name.equals(run.settings().fixedName())
                && !runs(group);
    }

    /** Returns whether this process knows the leader of a group. */
    boolean hasLeader(GroupHistory group) {
        RunningGroup own = groups.get(group.name);
        return own != null && !NodeInternals.status(own.node()).leader().isNone();
    }

    /** Returns the cluster id with which a plain node has begun, once it has opened its directory. */
    Optional<String> plainCluster() {
        return Optional.ofNullable(groups.get(PLAIN))
                .map(group -> NodeInternals.data(group.node()).birth().cluster());
    }

    /** Returns the catalog as far as this process has applied it; null if it has none. */
    Catalog.State catalog() {
        return catalog;
    }

    /** Shows the checker what has changed since the last call. */
    @SuppressWarnings("ReferenceEquality") // A node makes a new object for each change.
    void observe() {
        for (Map.Entry<String, RunningGroup> group : groups.entrySet()) {
            RaftNode node = group.getValue().node();
            GroupCopy copy = host.copy(group.getKey());
            if (copy != null
                    && copy.isLost()
                    && copy.incarnation == NodeInternals.data(node).incarnation()) {
                continue;
            }
            if (node.isStopping()) {
                observeHalt(node);
                if (copy == null || copy.node != node) {
                    continue;
                }
            } else if (copy == null || copy.node != node) {
                copy = opened(group.getKey(), node);
            }
            Status status = NodeInternals.status(node);
            if (status != copy.status) {
                run.checker().stepped(copy, status);
            }
        }
        Catalog.State state = internals == null ? null : internals.catalog();
        GroupCopy own = state == catalog ? null : host.copy(Catalog.NAME);
        if (own != null && own.logId != 0) {
            catalog = state;
            run.checker().catalogs().applied(own, state);
        }
    }

    /** Shows the checker of a split the status of each group. */
    void observe(SplitChecker checker) {
        groups.forEach((name, group) -> {
            if (group.node().isStopping()) {
                observeHalt(group.node());
            }
            // A group may still be elected while it stops.
            checker.observe(host, name, NodeInternals.status(group.node()));
        });
    }

    /** Shows the checker the leaders among the copies that a recovery has given up. */
    void observeLostCopies() {
        if (!host.hasReturned()) {
            return;
        }
        groups.forEach((name, group) -> {
            GroupCopy copy = host.copy(name);
            RaftNode node = group.node();
            if (copy != null
                    && copy.isLost()
                    && !node.isStopping()
                    && copy.incarnation == NodeInternals.data(node).incarnation()
                    && NodeInternals.status(node).isLeader()) {
                run.checker().recoveries().leadsAfterLoss(copy, NodeInternals.status(node));
            }
        });
    }

    private GroupCopy opened(String name, RaftNode node) {
        DataDirectory data = NodeInternals.data(node);
        GroupCopy copy = run.checker()
                .opened(
                        host,
                        name,
                        data.birth().cluster(),
                        data.incarnation(),
                        data.birth().initial().members().stream()
                                .map(Member::id)
                                .toList());
        copy.node = node;
        copy.runsSinceNanos = run.eventQueue().now();
        copy.machine = machines.get(name);
        return copy;
    }

    private void observeHalt(RaftNode node) {
        NodeInternals.haltCause(node).filter(cause -> halted.add(node)).ifPresent(cause -> {
            run.count(LifecycleSituation.HALT, true);
            if (!host.mayHalt(cause)) {
                throw KitInternals.violation("a group halts without a fault: " + host.id() + ": " + cause, cause);
            }
            host.halted();
        });
    }
}
