package io.raftlite.sim;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;

/**
 * Adds a server that can store the log, but whose state machine fails: as if its heap were smaller than the state, or
 * its program older than a command. {@link SafetyChecker} checks that it never becomes a voter.
 */
final class BrokenMachineFault {
    private static final int MAX_SERVERS = 7;

    private BrokenMachineFault() {}

    static void add(FaultContext fault) {
        Simulation world = fault.world();
        if (world.servers().size() < MAX_SERVERS) {
            world.leader().filter(leader -> hasApplied(world, leader)).ifPresent(leader -> {
                SimServer server =
                        world.add(String.valueOf((char) ('A' + world.servers().size())));
                server.spoil(fault.random().happens(0.3));
                NodeId id = server.id();
                var _ = leader.change(ConfigurationChange.of(new ConfigurationChange.Add(id, id.value(), true)))
                        .thenAccept(applied -> world.coverage().count(Situation.UNFIT_MEMBER));
                startAgain(fault, server);
            });
        }
    }

    /** Returns whether the leader has applied a command; without one, the new server's state machine could not fail. */
    private static boolean hasApplied(Simulation world, SimServer leader) {
        CommittedLog log = world.committedLog();
        return log.between(0, leader.status().appliedIndex() + 1).stream()
                .anyMatch(index -> log.command(index).isPresent());
    }

    /** Restarts the process whenever it has halted, as an operating system would. */
    private static void startAgain(FaultContext fault, SimServer server) {
        fault.undoLater(1_000, () -> {
            if (!server.isRunning()) {
                server.start();
            }
            startAgain(fault, server);
        });
    }
}
