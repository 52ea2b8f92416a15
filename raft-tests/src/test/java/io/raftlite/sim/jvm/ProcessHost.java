package io.raftlite.sim.jvm;

import static io.raftlite.sim.jvm.SimRun.MILLI;
import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.SimClock;
import java.nio.file.Path;
import java.util.function.Supplier;

/** A machine of a {@link SimRun}, with its clock and disk. It runs one process at a time; only a {@link SimNode} listens. */
@SuppressWarnings("this-escape") // Its parts only keep the reference.
public class ProcessHost implements SimMachine {
    public final Lots random;

    private final NodeId id;
    private final SimRun run;
    private final SimClock clock;

    private MemoryVolume volume;
    private SimJvm jvm;
    private long pausedUntilNanos;
    private boolean isOff;

    public ProcessHost(NodeId id, SimRun run, Lots random) {
        this.id = id;
        this.run = run;
        this.random = random;
        this.clock = KitInternals.clock(run.eventQueue());
        this.volume = new MemoryVolume(random.next(), this::syncing);
        clock.jump(random.between(0, 1_000 * SECOND));
    }

    /** Starts the process of this machine, without a task. */
    public final SimJvm launch() {
        isOff = false;
        jvm = newProcess();
        return jvm;
    }

    /** Returns a process beside that of {@link #launch}, which no fault of this machine ends. */
    protected final SimJvm newProcess() {
        SimJvm process = new SimJvm(this, run.eventQueue(), volume, random);
        run.add(process);
        return process;
    }

    /** Ends the process, if one runs. */
    public void end(boolean losesPower) {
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

    public void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, run.now() + nanos);
    }

    public MemoryVolume volume() {
        return volume;
    }

    /** Gives the machine an empty disk. */
    protected final void replaceDisk() {
        volume = new MemoryVolume(random.next(), this::syncing);
    }

    /** Gives the machine a copy of another disk. */
    protected final void replaceDisk(MemoryVolume image) {
        volume = image.copy(random.next(), this::syncing);
    }

    /** Called before an fsync; may block, so that other threads run. */
    protected void syncing(Path file) {}

    /** Called when the process begins an HTTP call. */
    protected void calls() {}

    /** Called when a call needs a new connection. */
    protected void connects() {}

    /** Called when a new connection for a path fails. */
    protected void cannotReach(SimNode node, String path) {}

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
    public boolean isDiskStalled() {
        return false;
    }

    @Override
    public boolean isOff() {
        return isOff;
    }

    @Override
    public boolean isListening() {
        return false;
    }

    @Override
    public SimJvm jvm() {
        return jvm;
    }

    @Override
    public SimulatedLinks links() {
        throw new UnsupportedOperationException("only a node has links");
    }

    @Override
    public void note(Supplier<String> text) {
        run.note(() -> id + " " + text.get());
    }
}
