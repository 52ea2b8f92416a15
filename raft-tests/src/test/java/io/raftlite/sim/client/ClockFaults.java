package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.ProcessHost;
import io.raftlite.sim.jvm.SimRun;
import java.util.List;
import java.util.stream.Stream;

/**
 * Disturbs the clocks of nodes and clients in a run without {@linkplain ClientPlan#hasSteadyClocks steady clocks}. A holder may then be
 * wrong about its lock. Its token must still protect what it writes, and all other guarantees stay.
 */
final class ClockFaults {
    private static final long MAX_DRIFT_PPM = 200_000;
    private static final long MAX_JUMP_NANOS = 20 * SECOND;

    private final ClientRun run;
    private final Lots random;
    private final List<ProcessHost> machines;

    private boolean isOver;

    ClockFaults(ClientRun run) {
        this.run = run;
        this.random = new Lots(run.plan().seed(), "clocks");
        this.machines = Stream.<ProcessHost>concat(run.nodes().stream(), run.clients().stream())
                .filter(machine -> !run.plan().hasSteadyClocks())
                .toList();
    }

    /** Returns how late a timer may fire in a run. A simulated timer that is set already misses a jump of its clock. */
    static long timerSlackNanos(ClientRun run) {
        return run.plan().hasSteadyClocks() ? 0 : MAX_JUMP_NANOS;
    }

    void start() {
        machines.forEach(machine -> machine.clock().drift(random.between(-MAX_DRIFT_PPM, MAX_DRIFT_PPM)));
        strikeLater();
    }

    private void strikeLater() {
        if (!machines.isEmpty()) {
            run.eventQueue().in(random.between(0, 8 * SECOND), () -> {
                if (!isOver) {
                    strike(
                            random.oneOf(machines),
                            random.between(0, random.happens(0.7) ? 2 * SECOND : MAX_JUMP_NANOS));
                    strikeLater();
                }
            });
        }
    }

    /** A clock jumps, or stands still while its machine is suspended. */
    private void strike(ProcessHost machine, long nanos) {
        boolean jumps = random.happens(0.5);
        run.count(jumps ? ClientSituation.CLOCK_JUMPED : ClientSituation.CLOCK_STOOD_STILL, true);
        machine.note(() -> (jumps ? "has its clock jump by " : "is suspended for ") + nanos / SimRun.MILLI + " ms");
        run.staleReads().faulty(machine, nanos);
        machine.pause(jumps ? 0 : nanos);
        if (jumps) {
            machine.clock().jump(nanos);
        } else {
            KitInternals.setBack(machine.clock(), nanos);
        }
    }

    /** Makes the clocks steady, and blocks until no machine is suspended. */
    void end() {
        isOver = true;
        for (ProcessHost machine : machines) {
            run.threads().sleep(machine.pausedUntilNanos() - run.now());
            machine.clock().drift(0);
        }
    }
}
