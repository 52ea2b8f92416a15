package io.raftlite.sim;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Lets the log time of a simulated cluster reach distant deadlines. An idle day would take a million heartbeats, so the leader
 * skips it with one entry, as it does for a backup with a later time. The clocks of the servers do not change.
 */
final class IdlePeriods {
    private static final Duration POLL = Duration.ofMillis(10);
    private static final int MAX_FINAL_DEADLINES = 5;

    private final Simulation world;
    private final MachineWorkload clients;
    private final TimerChecker timers;
    private final Duration maxIdle;
    private final Lots random;
    private final long maxGapNanos;
    private long nextNanos;

    IdlePeriods(Simulation world, MachineWorkload clients, TimerChecker timers, Duration maxIdle, Lots random) {
        this.world = world;
        this.clients = clients;
        this.timers = timers;
        this.maxIdle = maxIdle;
        this.random = random;
        this.maxGapNanos = random.oneOf(List.of(200, 600, 2_000)) * FaultContext.MILLI;
    }

    /** Runs the simulation for some time, with random idle periods in the log. */
    void run(Duration time) {
        long end = world.now() + time.toNanos();
        while (world.now() < end) {
            world.run(Duration.ofNanos(Math.min(POLL.toNanos(), end - world.now())));
            if (world.now() >= nextNanos && skipTo(timers.endOfIdleMillis(logTimeMillis(), maxIdle, random))) {
                nextNanos = world.now() + random.between(0, maxGapNanos);
            }
        }
    }

    /** Requires that the next timers fire, in a cluster without faults and clients. */
    void fireRemainingTimers() {
        for (int i = 0;
                i < MAX_FINAL_DEADLINES && timers.deadlineMillis() <= logTimeMillis() + TimerChecker.HORIZON_MILLIS;
                i++) {
            long deadline = timers.deadlineMillis();
            world.awaitUntil("the timer of the log time " + deadline + " ms fires, and removes its deadline", () -> {
                skipTo(Math.min(deadline, timers.deadlineMillis()));
                return timers.deadlineMillis() != deadline || leadsEarlierVersion();
            });
        }
    }

    private boolean leadsEarlierVersion() {
        return world.leader()
                .filter(leader -> !MachineInvariants.isUnderTest(leader.machine()))
                .isPresent();
    }

    private long logTimeMillis() {
        return world.committed() == 0
                ? 0
                : world.committedLog().entry(world.committed()).timeMillis();
    }

    /**
     * Returns false while an entry is in flight, which could add a deadline before the target, and while a client needs an
     * idempotency key, which would expire.
     */
    private boolean skipTo(long timeMillis) {
        if (timeMillis <= logTimeMillis() || clients.mayRepeatKey()) {
            return false;
        }
        Optional<SimServer> leader = world.leader()
                .filter(server -> !server.isPaused()
                        && server.status().lastIndex() == world.committed()
                        && server.status().appliedIndex() == world.committed());
        leader.ifPresent(server -> server.perform(
                replica -> replica.jump(0, timeMillis, new CompletableFuture<>()),
                () -> server.id() + " skips to the log time " + timeMillis + " ms",
                20));
        return leader.isPresent();
    }
}
