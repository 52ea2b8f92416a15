package io.raftlite.sim;

import io.raftlite.RaftConfig;
import java.time.Duration;

/** Injects the faults of a {@link RunPlan} at their times, and ends them all when the fault phase is over. */
final class Nemesis {
    /**
     * The time within which a cluster must recover after the faults. A stalled disk needs up to 3 s more, and a
     * paused process 2 s. Then the cluster needs an election, and all followers must catch up.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(8);

    private final Simulation world;
    private boolean over;

    /** @param leases whether reads rely on clocks */
    Nemesis(Simulation world, RunPlan plan, boolean leases) {
        this.world = world;
        if (world.machines().isDurable()) {
            Lots random = new Lots(plan.seed(), "databases");
            world.machines()
                    .beginFaults(
                            new FaultContext(world, random, plan.durationPercent(), leases, () -> over, world::leader));
        }
        for (RunPlan.Step step : plan.steps()) {
            Lots random = new Lots(plan.seed(), "strike " + step.number());
            FaultContext fault =
                    new FaultContext(world, random, plan.durationPercent(), leases, () -> over, world::leader);
            fault.in(step.at().toNanos(), () -> {
                world.observers().publish(one -> one.onFault("strike " + step.number() + ": " + step.kind()));
                step.kind().inject(fault);
            });
        }
    }

    /** Ends all faults, restarts crashed servers, and allows every server to start elections. */
    void end() {
        over = true;
        world.machines().endFaults();
        world.observers().publish(one -> one.onFault("the faults end"));
        for (SimServer server : world.servers()) {
            if (server.leavesElectionsToOthers()) {
                ProcessFaults.setPriority(server, RaftConfig.MAX_PRIORITY);
            }
        }
        long since = world.now();
        world.awaitCalm();
        long millis = (world.now() - since) / FaultContext.MILLI;
        SafetyChecker.require(
                millis <= RECOVERY.toMillis(),
                "the cluster recovered only " + millis + " ms after the faults had ended");
    }
}
