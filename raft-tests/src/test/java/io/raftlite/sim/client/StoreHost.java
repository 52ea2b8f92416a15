package io.raftlite.sim.client;

import io.raftlite.Bootstrap;
import io.raftlite.NodeId;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.NodeInternals;
import io.raftlite.node.RaftGroups;
import io.raftlite.node.RaftNode;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimNode;
import io.raftlite.sim.jvm.SimSockets;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** A machine with a whole node of the key-value store, started through the public API. */
final class StoreHost extends SimNode {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(750);

    private final ClientRun run;
    private final NodeId member;

    private RaftNode firstGroup;
    private Runnable closer;

    /** @param member the id of its node, which differs from that of the machine in a {@link SecondCluster} */
    StoreHost(NodeId id, NodeId member, ClientRun run) {
        super(id, run, run.randomOf(id));
        this.run = run;
        this.member = member;
    }

    /** Starts a process, unless one runs. */
    void start() {
        if (jvm() == null) {
            launch().enterIn(0, this::runProgram);
        }
    }

    private void runProgram() {
        try {
            if (run.plan().hasGroups()) {
                startGroups();
            } else {
                firstGroup = RaftNode.start(config());
                closer = firstGroup::close;
            }
        } catch (NodeException refused) {
            throw KitInternals.violation("a node refuses to start: " + refused.getMessage(), refused);
        }
    }

    private void startGroups() throws NodeException {
        RaftGroups groups = RaftGroups.start(config());
        for (StoreLedger store : run.stores()) {
            RaftNode group = groups.store(store.group());
            firstGroup = firstGroup == null ? group : firstGroup;
        }
        StoreLedger register = run.second().has(this) ? run.second().ledger() : run.ledgerOf(SimRegister.KEY);
        var _ = groups.group(SimRegister.GROUP, new SimRegister(register));
        closer = groups::close;
    }

    private NodeConfig config() {
        Map<String, URI> members = new TreeMap<>();
        run.nodes().forEach(node -> members.put(node.id().value(), SimSockets.address(node.id())));
        NodeConfig.Builder builder = NodeConfig.builder("raft", member.value(), members)
                .insecure()
                .bootstrap(Bootstrap.MAJORITY)
                .data(MemoryVolume.DATA)
                .electionTimeout(ELECTION_TIMEOUT)
                .heartbeat(ELECTION_TIMEOUT.dividedBy(3))
                .snapshotBytes(run.plan().snapshotBytes());
        return (run.plan().hasSteadyClocks() ? builder.leaseReads() : builder).build();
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
    public void end(boolean losesPower) {
        firstGroup = null;
        closer = null;
        super.end(losesPower);
    }

    /** Returns whether it leads the first group. */
    boolean leads() {
        return firstGroup != null && NodeInternals.status(firstGroup).isLeader();
    }

    @Override
    protected MemoryVolume.Sizes sizes() {
        return new MemoryVolume.Sizes(20_000, 20_000, 1_000_000, Duration.ofSeconds(10));
    }
}
