package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.MILLI;
import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.sim.jvm.SimMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks that a stale read at a working endpoint never waits for another node, whatever the other nodes do. The endpoint of a program is the
 * given address that got its last stale read. It works if neither the client nor a node behind that address has had a fault. A node without a
 * leader works, although it refuses all else.
 */
final class StaleReadChecker {
    /** Allows for switches of threads, and not for the 500 ms that a request may wait for a probe. */
    private static final long MAX_NANOS = 400 * MILLI;

    /** For so long after a fault, a request may still fail by it, and give the client a reason to leave the endpoint. */
    private static final long AFTERMATH_NANOS = 15 * SECOND;

    private record Reader(ClientProgram program, StoreLedger store) {}

    private record Read(NodeId address, long sentNanos) {}

    private final ClientRun run;
    private final Map<Reader, Read> lastReads = new HashMap<>();
    private final Map<NodeId, Long> faultyUntilNanos = new HashMap<>();

    StaleReadChecker(ClientRun run) {
        this.run = run;
    }

    /** Records that a node or a client does not work for a time, or has lost a message. */
    void faulty(SimMachine machine, long nanos) {
        faultyUntilNanos.merge(machine.id(), run.now() + nanos, Math::max);
    }

    void sends(ClientHost client, NodeId address, String request) {
        if (request.contains("consistency=stale")) {
            run.stores().stream()
                    .filter(store -> request.contains(store.data()))
                    .forEach(store -> lastReads.put(new Reader(client.program(), store), new Read(address, run.now())));
        }
    }

    /** Makes a stale read without a minimum index, and judges how long it takes. */
    <T> T timed(ClientProgram program, StoreLedger store, Supplier<T> read) {
        Optional<Read> last = Optional.ofNullable(lastReads.get(new Reader(program, store)));
        long begunNanos = run.now();
        try {
            return read.get();
        } finally {
            last.filter(at -> !program.isClosed() && works(program, at))
                    .ifPresent(at -> judge(program, at, begunNanos));
        }
    }

    private boolean works(ClientProgram program, Read last) {
        if (!program.isGiven(last.address) || !hasWorkedSince(program.host, last.sentNanos)) {
            return false;
        }
        List<? extends SimMachine> behind = last.address.equals(SimBalancer.ID)
                ? SimBalancer.tunnel(run).map(List::of).orElse(run.nodes())
                : List.of(run.host(last.address));
        return behind.stream().allMatch(node -> hasWorkedSince(node, last.sentNanos));
    }

    private boolean hasWorkedSince(SimMachine machine, long nanos) {
        return faultyUntilNanos.getOrDefault(machine.id(), Long.MIN_VALUE) < nanos - AFTERMATH_NANOS;
    }

    private void judge(ClientProgram program, Read last, long begunNanos) {
        long tookNanos = run.now() - begunNanos;
        run.count(
                ClientSituation.STALE_READ_TIMED_WITHOUT_A_LEADER,
                run.nemesis().hasHungMajority()
                        && run.nodes().stream()
                                .noneMatch(node -> node.leads() && run.nemesis().isHealthy(node)));
        program.require(
                ClientRule.PROGRESS,
                tookNanos < MAX_NANOS,
                () -> "a stale read waits although its endpoint works: " + tookNanos / MILLI + " ms beside "
                        + last.address);
    }
}
