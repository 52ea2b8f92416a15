package io.raftlite.sim;

import io.raftlite.RaftConfig;
import io.raftlite.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Injects the faults of a {@link RunPlan} at their times, and ends them all when the fault phase is over. */
final class Nemesis {
    /**
     * The time within which a cluster must recover after the faults. A candidate waits for votes as long as the write
     * of its own vote took: up to 3 s on a stalled disk, and 2 s in a paused process. Then it needs an election, and
     * all followers must catch up.
     */
    private static final Duration RECOVERY = Duration.ofSeconds(8);

    /**
     * A candidate whose requests were lost waits three times as long as its write took, because the disks of its voters may be as
     * slow. {@link #RECOVERY} has that time once. The rest counts only if the faults end during a candidacy.
     */
    private static final Duration REST_OF_CANDIDACY = Duration.ofSeconds(10);

    private final Simulation world;
    private boolean over;

    /** @param leases whether reads rely on clocks */
    Nemesis(Simulation world, RunPlan plan, boolean leases) {
        this(world, plan, leases, step -> world.leader());
    }

    /** @param leader returns the server that a fault hits if it aims at the leader */
    Nemesis(Simulation world, RunPlan plan, boolean leases, Function<RunPlan.Step, Optional<SimServer>> leader) {
        this.world = world;
        if (world.machines().isDurable()) {
            Lots random = new Lots(plan.seed(), "databases");
            world.machines()
                    .beginFaults(
                            new FaultContext(world, random, plan.durationPercent(), leases, () -> over, world::leader));
        }
        for (RunPlan.Step step : plan.steps()) {
            Lots random = new Lots(plan.seed(), "strike " + step.number());
            FaultContext fault = new FaultContext(
                    world, random, plan.durationPercent(), leases, () -> over, () -> leader.apply(step));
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
        boolean hasCandidate = world.servers().stream()
                .anyMatch(server -> server.isRunning() && server.status().role() == Status.RoleName.CANDIDATE);
        Duration limit = hasCandidate ? RECOVERY.plus(REST_OF_CANDIDACY) : RECOVERY;
        long since = world.now();
        world.awaitCalm();
        long millis = (world.now() - since) / FaultContext.MILLI;
        SafetyChecker.require(
                millis <= limit.toMillis(), "the cluster recovered only " + millis + " ms after the faults had ended");
    }
}
