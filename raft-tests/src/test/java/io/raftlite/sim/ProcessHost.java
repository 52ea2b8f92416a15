package io.raftlite.sim;

import static io.raftlite.sim.FaultContext.MILLI;
import static io.raftlite.sim.LifecycleSettings.SECOND;

import io.raftlite.NodeId;
import io.raftlite.node.storage.MemoryVolume;
import java.util.function.Supplier;

/** A machine of a {@link ClientRun}, with one process at a time. */
abstract class ProcessHost implements SimMachine {
    final ClientRun run;
    final Lots random;
    private final NodeId id;
    private final SimClock clock;
    private final MemoryVolume volume;
    private SimJvm jvm;
    private long pausedUntilNanos;
    private boolean isOff;

    ProcessHost(NodeId id, ClientRun run) {
        this.id = id;
        this.run = run;
        this.random = new Lots(run.plan().seed(), "host " + id);
        this.clock = new SimClock(run::now);
        this.volume = new MemoryVolume(random.next(), file -> {});
        clock.jump(random.between(0, 1_000 * SECOND));
    }

    /** Starts a process, unless one runs. */
    void start() {
        if (jvm == null) {
            isOff = false;
            jvm = new SimJvm(this, run.eventQueue(), volume, random);
            jvm.enterIn(0, this::runProgram);
        }
    }

    /** The first task of a new process; may block. */
    abstract void runProgram();

    void end(boolean losesPower) {
        SimJvm ending = jvm;
        if (ending == null) {
            return;
        }
        jvm = null;
        isOff = losesPower;
        pausedUntilNanos = 0;
        ending.end();
        volume.endProcess();
        run.sockets().ended(ending, losesPower);
        run.http().ended(ending);
        if (losesPower) {
            volume.losePower();
        }
    }

    void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, run.now() + nanos);
    }

    @Override
    public NodeId id() {
        return id;
    }

    @Override
    public SimClock clock() {
        return clock;
    }

    @Override
    public long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    @Override
    public long threadNanos() {
        return random.between(1_000, MILLI / 5);
    }

    @Override
    public long diskNanos() {
        return random.between(MILLI / 2, 2 * MILLI);
    }

    @Override
    public boolean isOff() {
        return isOff;
    }

    @Override
    public SimJvm jvm() {
        return jvm;
    }

    @Override
    public void note(Supplier<String> text) {
        run.note(() -> id + " " + text.get());
    }
}
