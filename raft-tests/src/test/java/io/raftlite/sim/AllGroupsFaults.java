package io.raftlite.sim;

import io.raftlite.NodeId;
import java.util.List;

/**
 * Injects the faults that hit each group of a node at the same moment, although their cause is not its machine: an operator's
 * request, a setting, or a false report of the transport.
 */
final class AllGroupsFaults {
    private static final List<Integer> PRIORITIES = List.of(0, 1, 30, 60, 100);

    private final EngineCluster world;
    private final FaultContext fault;
    private final Lots random;

    AllGroupsFaults(EngineCluster world, FaultContext fault) {
        this.world = world;
        this.fault = fault;
        this.random = fault.random();
    }

    /** Returns false, and does nothing, if this kind has no such form. */
    boolean inject(FaultKind kind, SimHost host) {
        switch (kind) {
            case CAMPAIGN -> host.servers().forEach(SimServer::campaign);
            case TAKE_SNAPSHOT -> takeSnapshots(host);
            case FAIL_SNAPSHOT -> host.volume().failSnapshots(host.servers().size());
            case TRANSFER -> transfer(random.happens(0.3) ? NodeId.NONE : host.id());
            case JUMP -> jump();
            case PRIORITY -> {
                host.priority(random.oneOf(PRIORITIES));
                fault.undoLater(2_000, host::start);
            }
            case CRASH_AT_EVENT -> {
                long steps = random.between(1, 60);
                host.servers().forEach(server -> server.crashAfterTurns(steps));
            }
            case FALSE_RESET -> reportReset(host.id());
            case UNREACHABLE -> reportUnreachable(host.id());
            case HOLD_SNAPSHOTS -> {
                host.stallSnapshots(true);
                fault.undoLater(2_000, () -> host.stallSnapshots(false));
            }
            case CUT_PULLS -> {
                host.cutDownloads(true);
                fault.undoLater(1_000, () -> host.cutDownloads(false));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void takeSnapshots(SimHost host) {
        for (SimServer server : host.servers()) {
            var _ = server.takeSnapshot();
        }
    }

    private void transfer(NodeId target) {
        world.each(group -> group.leader().ifPresent(leader -> {
            var _ = leader.transfer(target);
        }));
    }

    /** The first group jumps last, because its fault also plans the failure of the node. */
    private void jump() {
        fault.leader()
                .ifPresent(leader -> world.host(leader.id()).servers().stream()
                        .filter(server -> server != leader)
                        .forEach(server -> server.jump(server.status().lastIndex() + 100)));
        ProcessFaults.jump(fault);
    }

    /** Reports a lost connection at one node, although its peer is running and learns nothing of it. */
    private void reportReset(NodeId peer) {
        SimHost notified = random.oneOf(world.hosts());
        if (!notified.id().equals(peer)) {
            notified.servers().forEach(server -> server.disconnected(peer));
        }
    }

    /** Reports at most nodes, twice, that a peer accepts no connections. They may then replace leaders that still run. */
    private void reportUnreachable(NodeId peer) {
        for (SimHost notified : world.hosts()) {
            if (!notified.id().equals(peer) && random.happens(0.8)) {
                Runnable report = () -> notified.servers().forEach(server -> server.unreachable(peer));
                report.run();
                fault.undoLater(500, report);
            }
        }
    }
}
