package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimMachine;
import java.util.ArrayList;
import java.util.List;

/** Executes the strikes of a {@link ClientPlan} one after the other. Beside them, it interrupts threads and closes clients. */
final class ClientNemesis {
    /** A node misses its leader after an election timeout or two, and checks for its removal once a second. A learner needs two checks. */
    private static final long REMOVAL_NANOS = 3 * SECOND;

    private final ClientRun run;
    private final Lots random;
    private final ClientOperator operator;
    private final List<StoreHost> bad = new ArrayList<>();
    private StoreHost removed;
    private ClientFault fault;

    ClientNemesis(ClientRun run, Lots random) {
        this.run = run;
        this.random = random;
        this.operator = new ClientOperator(run);
    }

    ClientOperator operator() {
        return operator;
    }

    boolean isHealthy(StoreHost node) {
        return !bad.contains(node) && !node.equals(removed);
    }

    boolean hasBadNode() {
        return !bad.isEmpty() || removed != null;
    }

    boolean hasHungMajority() {
        return !bad.isEmpty() && fault == ClientFault.MAJORITY_HANGS;
    }

    /** Returns whether a node responds to clients, and applies nothing. */
    boolean hasLaggingNode() {
        return removed != null || (!bad.isEmpty() && (fault == ClientFault.LAG || fault == ClientFault.STALL_DISK));
    }

    /** Blocks until the last strike has ended. */
    void execute() {
        ClockFaults clocks = new ClockFaults(run);
        clocks.start();
        disturbPrograms();
        for (ClientPlan.Strike strike : run.plan().strikes()) {
            strike(strike);
            run.threads().sleep(strike.pauseNanos());
        }
        clocks.end();
    }

    private void disturbPrograms() {
        run.eventQueue().in(random.between(0, 3 * SECOND), () -> {
            if (run.hasFaults()) {
                // The first client keeps its locks throughout.
                ClientHost client = random.oneOf(run.clients());
                if (random.happens(0.15) && !client.equals(run.clients().get(0))) {
                    client.reconnect();
                } else {
                    client.program().interruptAnyThread();
                }
                disturbPrograms();
            }
        });
    }

    private void strike(ClientPlan.Strike strike) {
        List<StoreHost> members = run.nodes().stream().filter(this::isHealthy).toList();
        // A client cannot work without the node at the end of its tunnel.
        boolean sparesTunnel = run.plan().isMild() || strike.fault() == ClientFault.REMOVE;
        List<StoreHost> targets = new ArrayList<>(members);
        SimBalancer.tunnel(run).filter(end -> sparesTunnel).ifPresent(targets::remove);
        List<StoreHost> aimed = targets.stream()
                .filter(member -> member.leads() == strike.hitsLeader())
                .toList();
        StoreHost node = random.oneOf(aimed.isEmpty() ? targets : aimed);
        ClientHost client = random.oneOf(run.clients());
        run.note(() -> "FAULT " + strike + " at " + node.id() + " or " + client.id());
        fault = strike.fault();
        run.count("fault " + fault);
        switch (strike.fault()) {
            case RESTORE -> operator.restoreAfter(strike.nanos() / 2);
            case REMOVE -> remove(node, strike.nanos());
            case PAUSE_CLIENT, KILL_CLIENT, CUT_CLIENT, DEAFEN_CLIENT -> harm(client, strike);
            default -> harm(node, members, strike);
        }
        run.note(() -> "FAULT ends");
        run.network().heal();
        run.nodes().forEach(StoreHost::start);
        run.clients().forEach(ClientHost::start);
    }

    private void remove(StoreHost node, long nanos) {
        if (removed == null) {
            removed = node;
            run.staleReads().faulty(node, 1_000 * SECOND);
            // A balancer keeps sending requests to the removed node.
            run.progress().disturb(run.plan().access().hasBalancer() ? 1_000 * SECOND : 0);
            boolean isLearner = run.plan().seed() % 3 == 1;
            boolean isRemoved = operator.remove(node.id(), isLearner);
            run.count(ClientSituation.LEARNER_REMOVED, isRemoved && isLearner);
            run.count(ClientSituation.NODE_REMOVED, isRemoved);
            run.progress().disturb(0);
            run.threads().sleep(REMOVAL_NANOS + (isLearner ? SECOND : 0));
            String path =
                    (run.plan().hasGroups() ? "/groups/" + run.restoredLedger().group() : "")
                            + ApiRoute.SUBSCRIPTIONS.path();
            run.require(
                    ClientRule.PROGRESS,
                    !isRemoved || !run.plan().isMild() || !run.hasSubscriptionAt(node, path),
                    () -> "a removed node keeps its subscriptions: " + node.id());
            run.threads().sleep(nanos);
        }
    }

    private void harm(ClientHost client, ClientPlan.Strike strike) {
        List<NodeId> nodes = ids(run.nodes());
        run.progress().excuse(client, strike.nanos());
        switch (strike.fault()) {
            case PAUSE_CLIENT -> client.pause(strike.nanos());
            case KILL_CLIENT -> client.end(false);
            case CUT_CLIENT -> run.network().partition(List.of(client.id()), nodes);
            default -> nodes.forEach(node -> run.network().cut(node, client.id()));
        }
        run.threads().sleep(strike.nanos());
    }

    private void harm(StoreHost node, List<StoreHost> members, ClientPlan.Strike strike) {
        long nanos = strike.nanos();
        List<StoreHost> others =
                members.stream().filter(other -> !other.equals(node)).toList();
        bad.add(node);
        // A balancer gives the bad node a share of the new connections, for as long as the fault lasts.
        run.progress().disturb(run.plan().access().hasBalancer() ? nanos : 0);
        switch (strike.fault()) {
            case KILL -> node.end(false);
            case POWER_LOSS -> node.end(true);
            case STOP -> node.stop();
            case HANG -> node.pause(nanos);
            case STALL_DISK -> node.stallDisk(nanos);
            case LAG -> run.network().partition(List.of(node.id()), ids(others));
            case ISOLATE -> {
                run.network().partition(List.of(node.id()), ids(others));
                run.network().partition(List.of(node.id()), ids(run.clients()));
            }
            case OUTAGE -> run.nodes().forEach(any -> any.end(false));
            case MAJORITY_HANGS -> {
                bad.add(random.oneOf(others));
                bad.forEach(hung -> hung.pause(nanos));
            }
            default -> throw new IllegalArgumentException(strike.fault() + " is no fault of a node");
        }
        if (strike.fault() != ClientFault.LAG) {
            (strike.fault() == ClientFault.OUTAGE ? run.nodes() : bad)
                    .forEach(faulty -> run.staleReads().faulty(faulty, nanos));
        }
        run.threads().sleep(nanos);
        if (strike.fault() == ClientFault.STOP) {
            node.end(false);
        }
        run.progress().disturb(0);
        bad.clear();
    }

    private static List<NodeId> ids(List<? extends SimMachine> machines) {
        return machines.stream().map(SimMachine::id).toList();
    }
}
