package io.raftlite.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A {@link RandomRun} of nodes with 1 to 20 groups, on the production engine. It must be loaded by an {@link EngineClassLoader};
 * {@link EngineSeedRunner} does that.
 */
final class EngineRun {
    /** The faults end early after this many events. */
    private static final long MAX_FAULT_PHASE_EVENTS = 4_000;

    private static final long MAX_EVENTS = 400_000;
    private static final long MAX_SKEW_NANOS = Duration.ofDays(100).toNanos();
    private static final Duration RECOVERY = Duration.ofSeconds(8);

    /** @param traceHash equal in every run of a plan */
    record Report(int groups, long events, long acknowledged, List<EngineSituation> reached, long traceHash) {}

    private final RunPlan plan;
    private final EngineCluster world;
    private final Lots random;
    private final List<RegisterWorkload> clients = new ArrayList<>();

    private EngineRun(RunPlan plan) {
        SimJvm.reset();
        this.plan = plan;
        this.random = new Lots(plan.seed(), "run");
        this.world = new EngineCluster(plan.seed());
    }

    /** @throws SimulationException if a group violates a guarantee, or does not recover */
    static Report of(RunPlan plan) {
        EngineRun run = new EngineRun(plan);
        return run.world.first().failures().runWithReport(run::run);
    }

    /** Runs a plan, and returns its failure, if any. */
    static Optional<SimulationException> failure(RunPlan plan) {
        try {
            of(plan);
            return Optional.empty();
        } catch (SimulationException failure) {
            return Optional.of(failure);
        }
    }

    private Report run() {
        start();
        world.eventQueue().limit(MAX_EVENTS);
        world.first().run(plan.storm(), MAX_FAULT_PHASE_EVENTS);
        recover();
        EngineFailoverChecks failoverChecks = new EngineFailoverChecks(world, random);
        failoverChecks.writeEverywhere();
        world.each(Simulation::awaitCalm);
        if (random.happens(0.3)) {
            failoverChecks.loseLeader();
        }
        world.each(
                group -> clientsOf(group).verify((Registers) group.awaitLeader().machine(), group.committedLog()));
        if (random.happens(0.1)) {
            failoverChecks.loseMajority();
        }
        return new Report(
                world.groups().size(),
                world.first().events(),
                clients.stream().mapToLong(RegisterWorkload::acknowledged).sum(),
                List.copyOf(world.reached()),
                world.first().traceHash());
    }

    private void start() {
        for (SimHost host : world.hosts()) {
            host.clock().jump(random.between(0, MAX_SKEW_NANOS));
            host.start();
        }
        double busy = random.oneOf(List.of(0.5, 1.5, 3.0)) / world.groups().size();
        for (Simulation group : world.groups()) {
            boolean isBusy = random.happens(busy);
            RegisterWorkload workload =
                    new RegisterWorkload(group, random.next(), isBusy ? Math.min(3, plan.clients()) : 1);
            if (!isBusy) {
                workload.allowQuiescence();
            }
            clients.add(workload);
        }
        new EngineNemesis(world, plan).start();
    }

    /** Ends the faults. Each group must then elect a leader in time. */
    private void recover() {
        clients.forEach(RegisterWorkload::end);
        long sinceNanos = world.first().now();
        world.endFaults();
        long millis = (world.first().now() - sinceNanos) / FaultContext.MILLI;
        SafetyChecker.require(
                millis <= RECOVERY.toMillis(),
                "the groups recovered only " + millis + " ms after the faults had ended");
        world.awaitAgreement();
    }

    private RegisterWorkload clientsOf(Simulation group) {
        return clients.get(world.groups().indexOf(group));
    }
}
