package io.raftlite.sim;

import io.raftlite.replica.StateMachine;
import java.time.Duration;
import java.util.function.Supplier;

/** A simulated cluster that runs the key-value store under random faults. */
final class StoreCluster {
    private static final long MAX_SKEW_NANOS = Duration.ofDays(100).toNanos();

    private final Simulation world;
    private final RunPlan plan;
    private final Nemesis nemesis;

    /** @param areClocksSteady whether the clocks of the servers do not jump, and drift by at most 0.2 % */
    StoreCluster(long seed, boolean areClocksSteady, Supplier<StateMachine> store) {
        Lots random = new Lots(seed, "stores");
        long snapshotBytes = random.between(500, 4_000);
        this.world = Simulation.of((int) random.between(1, 5))
                .seed(seed)
                .machine(store)
                .config(config -> config.snapshotBytes(snapshotBytes)
                        .logCacheBytes(400)
                        .maxAppendBytes(200)
                        .maxInflightAppends(3))
                .build();
        for (SimServer server : world.servers()) {
            server.clock().jump(random.between(0, MAX_SKEW_NANOS));
            server.start();
        }
        this.plan = RunPlan.of(seed);
        this.nemesis = new Nemesis(world, plan, areClocksSteady);
    }

    Simulation world() {
        return world;
    }

    /** Runs the fault phase. */
    void runWithFaults() {
        world.run(plan.storm());
        nemesis.end();
    }
}
