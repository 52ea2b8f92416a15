package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.lifecycle.LifecycleNemesis.Fault;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Injects short faults during {@link LifecycleSplits}, and pauses them for a step that does not succeed otherwise. */
final class SplitNemesis {

    private static final long MAX_FAULT_NANOS = 4 * SECOND;

    /** For how long the faults go on during a step. */
    private static final long FAULTY_NANOS = 15 * SECOND;

    /** How long a step may take. */
    private static final long TIMEOUT_NANOS = 150 * SECOND;

    private final LifecycleRun run;
    private final Lots random;
    private final long pauseNanos;
    private boolean isPaused;

    SplitNemesis(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
        this.pauseNanos = random.oneOf(List.of(4L, 12L, 40L)) * SECOND;
    }

    void start() {
        run.eventQueue().in(random.between(0, pauseNanos), () -> {
            inject(random.oneOf(
                    run.hosts().stream().filter(LifecycleHost::isInstalled).toList()));
            start();
        });
    }

    /** Sometimes injects a fault at a node that is about to start, or to learn of the other side. */
    void aimAt(LifecycleHost host) {
        if (random.happens(0.3)) {
            run.eventQueue().in(random.between(0, random.oneOf(List.of(0L, SECOND / 20, SECOND))), () -> inject(host));
        }
    }

    private void inject(LifecycleHost host) {
        Fault fault = random.oneOf(
                random.happens(0.6)
                        ? run.settings().faults()
                        : List.of(Fault.STOP, Fault.CRASH, Fault.CRASH_AT_A_WRITE));
        if (isPaused || fault == Fault.SHIFT) {
            return;
        }
        long nanos = random.between(0, MAX_FAULT_NANOS);
        if (List.of(Fault.SLOW_DISK, Fault.STALLED_DISK, Fault.CLOCK).contains(fault)) {
            // The node may be late in storing what it learns, or its requests may time out early.
            run.reachability().disturb(host.id(), nanos);
        }
        run.nemesis().inject(fault, host, null, nanos);
    }

    /** Repeats a step until it succeeds, which it must do without faults; blocks. */
    void repeat(String violation, BooleanSupplier step) {
        long startNanos = run.eventQueue().now();
        // A step may repeat steps of its own, which must not end its pause.
        boolean wasPaused = isPaused;
        while (!step.getAsBoolean()) {
            long nanos = run.eventQueue().now() - startNanos;
            KitInternals.require(nanos < TIMEOUT_NANOS, violation);
            if (nanos > FAULTY_NANOS) {
                isPaused = true;
                run.hosts().forEach(LifecycleHost::endFaults);
                // A process tries only once to open the data of a group.
                run.hosts().stream().filter(LifecycleHost::hasDiskFault).forEach(host -> host.crash(0));
            }
            run.threads().sleep(SECOND);
        }
        isPaused = wasPaused;
    }
}
