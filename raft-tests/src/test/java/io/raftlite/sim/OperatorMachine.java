package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.RaftClientException;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.storage.MemoryVolume;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The machine on which the operators of a {@link LifecycleRun} call the shipped {@link ClusterAdmin}. It never fails. */
final class OperatorMachine implements SimMachine {
    interface Command {
        void run(ClusterAdmin admin) throws IOException, InterruptedException;
    }

    private final LifecycleRun run;
    private final Lots random;
    private final SimClock clock;
    private final SimJvm jvm;

    OperatorMachine(LifecycleRun run, Lots random) {
        this.run = run;
        this.random = random;
        this.clock = new SimClock(run.eventQueue()::now);
        this.jvm = new SimJvm(this, run.eventQueue(), new MemoryVolume(random.next(), file -> {}), random);
    }

    /**
     * Runs a command with a new client, and returns whether it has succeeded; blocks.
     *
     * @param isInterrupted is asked before each change; the client closes once it says so
     */
    boolean execute(String name, BooleanSupplier isInterrupted, Command command) {
        List<URI> nodes = Stream.generate(() -> run.operator().anyNodeBut(NodeId.NONE))
                .limit(3)
                .map(SimSockets::address)
                .toList();
        boolean[] isDone = {false};
        run.note(() -> "the operator begins: " + name);
        jvm.run(() -> {
            try {
                command.run(new ClusterAdmin(new SimAdminRequests(run, jvm, random, nodes, isInterrupted)));
                isDone[0] = true;
            } catch (RaftClientException failure) {
                run.note(() -> name + " fails: " + failure.getMessage());
            } catch (IOException | InterruptedException impossible) {
                throw new SimulationException(name + " fails on the operator's machine: " + impossible, impossible);
            }
        });
        return isDone[0];
    }

    @Override
    public NodeId id() {
        return LifecycleClient.SELF;
    }

    @Override
    public SimClock clock() {
        return clock;
    }

    @Override
    public long pausedUntilNanos() {
        return 0;
    }

    @Override
    public long threadNanos() {
        return 0;
    }

    @Override
    public long diskNanos() {
        return 0;
    }

    @Override
    public boolean isDiskStalled() {
        return false;
    }

    @Override
    public boolean isOff() {
        return false;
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
        throw new UnsupportedOperationException("an operator has no links");
    }

    @Override
    public void note(Supplier<String> text) {
        run.note(text);
    }
}
