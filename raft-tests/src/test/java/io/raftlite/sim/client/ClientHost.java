package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.MILLI;

import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.protocol.ErrorCodes;
import io.raftlite.sim.jvm.ProcessHost;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A machine with a process that uses the shipped client. When the process closes its client, it connects another one. */
final class ClientHost extends ProcessHost {
    /** The manual allows a clock to lose a twentieth against the leader's. */
    private static final long MAX_SLOW_PPM = 45_000;

    final ClientRun run;

    private final ClientLosses losses;
    private final SessionFaults sessionFaults;
    private final CostChecker cost;
    private final CallCostChecker callCost;
    private final double switches;
    private ClientProgram program;
    private int programs;
    private long pauses;
    private long gaps;
    private final Map<StoreLedger, Long> indexesAtLastGap = new HashMap<>();

    ClientHost(NodeId id, ClientRun run) {
        super(id, run, run.randomOf(id));
        this.run = run;
        this.losses = new ClientLosses(this);
        this.sessionFaults = new SessionFaults(this);
        this.cost = new CostChecker(this);
        this.callCost = new CallCostChecker(this);
        this.switches = random.oneOf(List.of(0.0, 0.002, 0.01));
        clock().drift(-random.oneOf(List.of(0L, MAX_SLOW_PPM)));
    }

    /** Starts a process, unless one runs. */
    void start() {
        if (jvm() == null) {
            launch().enterIn(0, this::runProgram);
        }
    }

    private void runProgram() {
        program = new ClientProgram(this, id().value() + ++programs, programs == 1);
        program.start();
    }

    /** Closes the client from another thread, whatever its threads do, and connects the next one. */
    void reconnect() {
        ClientProgram old = program;
        if (jvm() != null && old != null && old.isWorking()) {
            jvm().enterIn(0, () -> {
                old.close();
                // Several of these tasks may have waited for the end of a pause.
                if (run.hasFaults() && program == old) {
                    runProgram();
                }
            });
        }
    }

    @Override
    public void pause(long nanos) {
        pauses++;
        super.pause(nanos);
        run.holders().paused(this);
    }

    /** Returns how often the process was paused. */
    long pauses() {
        return pauses;
    }

    /** Aims faults at requests that take only a moment, such as the one that begins a watch. */
    void sends(String request) {
        if (run.hasFaults() && request.contains(ApiRoute.SUBSCRIPTIONS.path()) && random.happens(0.05)) {
            program.interruptAllThreads();
        }
        losses.mayPauseAt(request);
    }

    /** Notes what the cluster says to this client. */
    void receives(String response) {
        if (response.contains(ErrorCodes.HISTORY_GONE)) {
            gaps++;
            run.stores().forEach(store -> indexesAtLastGap.put(store, store.index()));
        }
    }

    /** Returns how often a node has said that it lacks the changes that a watch needs. */
    long gaps() {
        return gaps;
    }

    /** Returns whether a position is from before the last of the {@link #gaps}, so that its watch may still have to read all keys again. */
    boolean isBeforeLastGap(StoreLedger store, long position) {
        return position < indexesAtLastGap.getOrDefault(store, 0L);
    }

    ClientProgram program() {
        return program;
    }

    ClientLosses losses() {
        return losses;
    }

    SessionFaults sessionFaults() {
        return sessionFaults;
    }

    CostChecker cost() {
        return cost;
    }

    CallCostChecker callCost() {
        return callCost;
    }

    @Override
    public void beforeMonitor() {
        if (switches > 0 && random.happens(switches) && !holdsLockOfJdk()) {
            run.count(ClientSituation.THREAD_SWITCHED, true);
            SimJvm.current().sleep(random.between(0, random.happens(0.1) ? 30 * MILLI : 2 * MILLI));
        }
    }

    /** Another carrier would really block on such a lock. */
    private static boolean holdsLockOfJdk() {
        return StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().endsWith("ConcurrentHashMap")
                        || frame.getMethodName().equals("<clinit>")));
    }

    @Override
    protected void calls() {
        cost.attempts();
    }

    @Override
    protected void connects() {
        cost.connects();
    }

    @Override
    protected void cannotReach(SimNode node, String path) {
        run.progress().contacts(this, (StoreHost) node, path);
        callCost.probes((StoreHost) node);
    }
}
