package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.jvm.SimSocket;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Turns the steps of a {@link RunPlan} into faults of whole nodes. Network and processes get the faults of a {@link
 * RandomRun}; those of disks and connections are adapted here.
 */
final class EngineNemesis {
    /** The kinds of faults that hit only one group of a node. */
    private static final Set<FaultKind> OF_A_GROUP = EnumSet.of(
            FaultKind.CAMPAIGN,
            FaultKind.TRANSFER,
            FaultKind.TAKE_SNAPSHOT,
            FaultKind.REMOVE,
            FaultKind.REMOVE_LEADER,
            FaultKind.PROMOTE,
            FaultKind.DEMOTE,
            FaultKind.REMOVE_AND_ADD);

    private final EngineCluster world;
    private final RunPlan plan;

    /** Whether the kinds that {@link AllGroupsFaults} knows take its form in this run. */
    private final boolean hitsAllGroups;

    EngineNemesis(EngineCluster world, RunPlan plan) {
        this.world = world;
        this.plan = plan;
        this.hitsAllGroups =
                new Lots(plan.seed(), "forms").happens(world.settings().isLarge() ? 0.8 : 0.25);
    }

    void start() {
        for (RunPlan.Step step : plan.steps()) {
            Lots random = new Lots(plan.seed(), "strike " + step.number());
            Simulation group = random.oneOf(world.groups());
            FaultContext fault = fault(OF_A_GROUP.contains(step.kind()) ? group : world.first(), group, random);
            fault.in(step.at().toNanos(), () -> inject(step.kind(), fault));
        }
    }

    /** @param aimedAt the group whose leader the fault prefers */
    private FaultContext fault(Simulation target, Simulation aimedAt, Lots random) {
        return new FaultContext(
                target,
                random,
                plan.durationPercent(),
                world.settings().leases(),
                () -> !world.hasFaults(),
                () -> aimedAt.leader().map(leader -> target.server(leader.id())));
    }

    private void inject(FaultKind kind, FaultContext fault) {
        SimHost host = world.host(fault.leaderOrAny().id());
        if (hitsAllGroups && new AllGroupsFaults(world, fault).inject(kind, host)) {
            return;
        }
        Lots random = fault.random();
        switch (kind) {
            case CRASH_AT_FSYNC, CRASH_AT_EVENT, PRIORITY ->
                host.volume().crashAfter(random.between(0, 30), () -> {
                    host.crash();
                    fault.undoLater(2_000, host::start);
                });
            case HOLD_DISK, HOLD_SNAPSHOTS -> {
                host.note(() -> "has a stalled disk");
                host.stallDisk(true);
                fault.undoLater(3_000, () -> host.stallDisk(false));
            }
            case SLOW_DISK -> {
                host.slowDisk(random.between(20, 400) * FaultContext.MILLI);
                fault.undoLater(3_000, () -> host.slowDisk(0));
            }
            case FAIL_FSYNC, FLIP_BIT -> host.volume().failSync(random.between(0, 10));
            case FAIL_WRITE -> host.volume().failWrite(random.between(0, 10));
            case FILL_DISK, FAIL_SNAPSHOT -> exhaust(host, fault);
            case WIPE, REPLACE, RESTORE_IMAGE -> wipe(host, random);
            case RESET, FALSE_RESET, CUT_PULLS -> reset(host, fault);
            case UNREACHABLE, MOVE -> block(host, fault);
            case ADD, ADD_BROKEN_MACHINE -> {}
            default -> kind.inject(fault);
        }
    }

    /** Resets some connections between two nodes, at a random one of their next bytes. */
    private void reset(SimHost host, FaultContext fault) {
        Lots random = fault.random();
        NodeId other = fault.any().id();
        List<SimSocket> sockets = new ArrayList<>(world.sockets().opened(host.id(), other));
        sockets.addAll(world.sockets().opened(other, host.id()));
        for (SimSocket socket : sockets) {
            if (random.happens(0.7)) {
                (random.happens(0.5) ? socket : socket.peer()).resetAfter(random.between(0, 200), random.happens(0.3));
            }
        }
    }

    /** Lets a node refuse the new connections of some others, or these refuse its connections. */
    private void block(SimHost host, FaultContext fault) {
        Lots random = fault.random();
        boolean isInbound = random.happens(0.7);
        for (SimHost other : world.hosts()) {
            if (other != host && random.happens(0.8)) {
                SimHost opener = isInbound ? other : host;
                NodeId acceptor = isInbound ? host.id() : other.id();
                opener.note(() -> "can open no connections to " + acceptor);
                world.sockets().block(opener.id(), acceptor, random.happens(0.5));
                world.sockets()
                        .opened(opener.id(), acceptor)
                        .forEach(socket -> socket.resetAfter(random.between(0, 200), false));
            }
        }
        fault.undoLater(3_000, world.sockets()::heal);
    }

    private static void exhaust(SimHost host, FaultContext fault) {
        MemoryVolume volume = host.volume();
        if (fault.random().happens(0.7)) {
            host.note(() -> "runs out of space");
            volume.fill(fault.random().between(0, 20));
        } else {
            host.note(() -> "runs out of file descriptors");
            volume.exhaustDescriptors();
        }
        fault.undoLater(3_000, volume::free);
    }

    /**
     * Wipes a node's disk if each of its groups can tolerate that. An operator then removes the node from each, and
     * adds it again.
     */
    private void wipe(SimHost host, Lots random) {
        List<MembershipFaults> operators = host.groups().stream()
                .map(group -> new MembershipFaults(fault(group, group, random)))
                .toList();
        if (operators.stream().allMatch(MembershipFaults::isLossTolerated)) {
            world.count(EngineSituation.WIPED_DISK, true);
            host.wipe();
            host.start();
            for (int i = 0; i < operators.size(); i++) {
                operators.get(i).restoreLater(host.groups().get(i).server(host.id()));
            }
        }
    }
}
