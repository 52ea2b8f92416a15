package io.raftlite.node.port;

import io.raftlite.node.memory.MemoryPlan;

/** Gives each simulated process its own {@link ConnectionLimit}. A real process has one in a static field. */
public final class SimulatedLimits {
    private SimulatedLimits() {}

    public static ConnectionLimit create() {
        return new ConnectionLimit((int) MemoryPlan.ofProcess().connections());
    }
}
