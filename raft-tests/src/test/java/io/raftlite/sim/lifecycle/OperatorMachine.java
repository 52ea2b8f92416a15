package io.raftlite.sim.lifecycle;

import io.raftlite.NodeId;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.AdminCommand;
import io.raftlite.sim.jvm.ProcessHost;
import io.raftlite.sim.jvm.SimHttp;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimRun;
import io.raftlite.sim.jvm.SimSockets;
import java.io.IOException;
import java.net.URI;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The machine of the operators of a {@link LifecycleRun}. Each command of the shipped {@code ClusterAdmin} is a process of its own, and
 * the machine never fails.
 */
final class OperatorMachine extends ProcessHost {
    private record Command(RaftClient client, BooleanSupplier isInterrupted) {}

    private final LifecycleRun run;
    private final IdentityHashMap<SimJvm, Command> commands = new IdentityHashMap<>();

    /** The process of the single requests of {@link #send}. */
    private final SimJvm scripts;

    /** The process that sends copies of requests later. */
    private final SimJvm proxy;

    OperatorMachine(LifecycleRun run, Lots random) {
        super(NodeId.of("operator"), run, random);
        this.run = run;
        this.scripts = newProcess();
        this.proxy = newProcess();
    }

    /**
     * Runs a command with a new client, and returns whether it has succeeded; blocks.
     *
     * @param isInterrupted is asked before each change; the client closes once it says so
     */
    boolean execute(String name, BooleanSupplier isInterrupted, AdminCommand command) {
        List<URI> nodes = Stream.generate(() -> run.operator().anyNodeBut(NodeId.NONE))
                .limit(3)
                .map(SimSockets::address)
                .toList();
        boolean[] isDone = {false};
        SimJvm process = newProcess();
        run.note(() -> "the operator begins: " + name);
        process.run(() -> {
            try (RaftClient client = RaftClient.connect(nodes)) {
                commands.put(process, new Command(client, isInterrupted));
                command.run(client.admin());
                isDone[0] = true;
            } catch (RaftClientException failure) {
                run.note(() -> name + " fails: " + failure.getMessage());
            } catch (IOException | InterruptedException impossible) {
                throw KitInternals.violation(name + " fails on the operator's machine: " + impossible, impossible);
            }
        });
        commands.remove(process);
        process.end();
        run.http().ended(process);
        return isDone[0];
    }

    /** Sends a single request, and blocks until it has its response. */
    SimHttp.Reply send(NodeId node, SimHttp.Message request, long timeoutNanos) {
        return run.http().send(scripts, node, request, timeoutNanos);
    }

    /** Sends a copy of a request within half a minute, as a proxy may, unless the faults have ended by then. */
    void sendLater(NodeId node, SimHttp.Message request) {
        run.eventQueue().in(random.between(0, 30 * SimRun.SECOND), () -> {
            if (run.hasFaults()) {
                var _ = run.http().send(proxy, node, request, 60 * SimRun.SECOND);
            }
        });
    }

    boolean isProxy(SimJvm process) {
        return process.equals(proxy);
    }

    boolean isShippedClient(SimJvm process) {
        return commands.containsKey(process);
    }

    /** Returns whether the operator interrupts the command of a process now, and then closes its client. */
    boolean interrupts(SimJvm process) {
        Command command = commands.get(process);
        boolean interrupts = command != null && command.isInterrupted.getAsBoolean();
        if (interrupts) {
            process.enterIn(0, command.client::close);
        }
        return interrupts;
    }
}
