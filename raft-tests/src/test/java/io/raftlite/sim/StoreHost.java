package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.http.Links;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.port.ConnectionLimit;
import io.raftlite.node.port.SimulatedLimits;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.node.store.KeyValueNode;
import io.undertow.server.HttpHandler;
import java.net.URI;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.TreeMap;

/** A machine with a whole node of the key-value store, started through the public API. */
final class StoreHost extends ProcessHost implements SimNode {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(750);

    /** A process that has ended may still unwind its stacks. */
    private final IdentityHashMap<SimJvm, ConnectionLimit> limits = new IdentityHashMap<>();

    private final NodeId member;

    private SimulatedLinks links;
    private HttpHandler handler;
    private RaftNode firstGroup;
    private Runnable closer;
    private long stalledUntilNanos;

    /** @param member the id of its node, which differs from that of the machine in a {@link SecondCluster} */
    StoreHost(NodeId id, NodeId member, ClientRun run) {
        super(id, run);
        this.member = member;
    }

    @Override
    void runProgram() {
        try {
            if (run.plan().hasGroups()) {
                startGroups();
            } else {
                firstGroup = KeyValueNode.start(config());
                closer = firstGroup::close;
            }
        } catch (NodeException refused) {
            throw new SimulationException("a node refuses to start: " + refused.getMessage(), refused);
        }
    }

    private void startGroups() throws NodeException {
        RaftGroups groups = RaftGroups.start(config());
        for (StoreLedger store : run.stores()) {
            RaftNode group = groups.store(store.group());
            firstGroup = firstGroup == null ? group : firstGroup;
        }
        StoreLedger register = run.second().has(this) ? run.second().ledger() : run.ledgerOf(SimRegister.KEY);
        var unused = groups.group(SimRegister.GROUP, new SimRegister(register));
        closer = groups::close;
    }

    private NodeConfig config() {
        Map<String, URI> members = new TreeMap<>();
        run.nodes().forEach(node -> members.put(node.id().value(), SimSockets.address(node.id())));
        return NodeConfig.builder("raft", member.value(), members)
                .data(MemoryVolume.DATA)
                .electionTimeout(ELECTION_TIMEOUT)
                .heartbeat(ELECTION_TIMEOUT.dividedBy(3))
                .snapshotBytes(run.plan().snapshotBytes())
                .leaseReads()
                .build();
    }

    /** Closes the node in order, or kills it if it is still starting. */
    void stop() {
        SimJvm own = jvm();
        Runnable close = closer;
        if (close == null) {
            end(false);
            return;
        }
        own.enterIn(0, () -> {
            close.run();
            if (!own.hasEnded()) {
                end(false);
            }
        });
    }

    @Override
    void end(boolean losesPower) {
        handler = null;
        firstGroup = null;
        closer = null;
        super.end(losesPower);
    }

    void stallDisk(long nanos) {
        stalledUntilNanos = run.now() + nanos;
    }

    /** Returns whether it leads the first group. */
    boolean leads() {
        return firstGroup != null && NodeInternals.status(firstGroup).isLeader();
    }

    HttpHandler handler() {
        return handler;
    }

    ConnectionLimit connectionLimit() {
        SimJvm own = SimJvm.current();
        if (!limits.containsKey(own)) {
            limits.put(own, SimulatedLimits.create());
        }
        return limits.get(own);
    }

    @Override
    public void listen(HttpHandler port) {
        if (!SimJvm.current().hasEnded()) {
            handler = port;
        }
    }

    @Override
    public Links createLinks(String name, Duration electionTimeout) {
        SimJvm own = SimJvm.current();
        SimulatedLinks created =
                new SimulatedLinks(name, electionTimeout, run.sockets().of(this, own));
        links = own.hasEnded() ? links : created;
        return created.links();
    }

    @Override
    public MemoryVolume.Sizes sizes() {
        return new MemoryVolume.Sizes(20_000, 20_000, 1_000_000, Duration.ofSeconds(10));
    }

    /** A backup fails if its leader is lost. */
    @Override
    public boolean explains(String line, Throwable cause) {
        return cause instanceof RaftException && line.startsWith("cannot send a response");
    }

    @Override
    public boolean isDiskStalled() {
        return run.now() < stalledUntilNanos;
    }

    @Override
    public boolean isListening() {
        return handler != null;
    }

    @Override
    public SimulatedLinks links() {
        return links;
    }
}
