package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.NodeId;
import io.raftlite.sim.jvm.SimRun;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Knows from the faults when a client must make progress: which leases must stay, and which calls must take their usual time. */
final class ProgressChecker {
    /** An election, and two attempt timeouts of the client. */
    static final long SETTLE_NANOS = 9 * SECOND;

    /** A call takes milliseconds here. This allows for a probe that it waits for, and not for an attempt timeout. */
    private static final long USUAL_NANOS = SECOND;

    private final ClientRun run;
    private final Map<NodeId, Long> disturbedUntilNanos = new HashMap<>();

    /** Until when a client that was paused or cut off may lose its leases. */
    private final Map<NodeId, Long> excusedUntilNanos = new HashMap<>();

    /** Who has used which bad node, for which group, since the last fault. */
    private final Set<String> contacts = new HashSet<>();

    ProgressChecker(ClientRun run) {
        this.run = run;
    }

    /** Records that the calls of all clients may be slow for a time, and until they have settled after it. */
    void disturb(long nanos) {
        contacts.clear();
        run.clients().forEach(client -> disturb(client, nanos));
    }

    private void disturb(ClientHost client, long nanos) {
        disturbedUntilNanos.merge(client.id(), run.now() + nanos + SETTLE_NANOS, Math::max);
    }

    /** Records that a client has lost a request or a response. */
    void lost(ClientHost client) {
        run.staleReads().faulty(client, 0);
        disturb(client, 0);
    }

    /** A client can learn that a node is bad only by using it, which may be long after the fault has begun. */
    void contacts(ClientHost client, StoreHost node, String request) {
        if (run.nemesis().isHealthy(node)) {
            return;
        }
        String group = request.replaceFirst("(?s).*?/groups/(\\w+).*|.*", "$1");
        if (contacts.add(client.program().name() + " " + node.id() + " " + group)) {
            disturb(client, 0);
        }
    }

    /** Records that a client cannot work with the cluster for a time. */
    void excuse(ClientHost client, long nanos) {
        run.staleReads().faulty(client, nanos);
        // A lease that was not renewed meanwhile is lost within a renewal, or at once after a pause.
        excusedUntilNanos.put(client.id(), run.now() + nanos + SETTLE_NANOS);
        disturb(client, nanos);
    }

    boolean mustKeepLeases(ClientHost client) {
        return run.plan().isMild() && run.now() >= excusedUntilNanos.getOrDefault(client.id(), 0L);
    }

    /** Returns whether nothing excuses a delay of a client since a time. */
    boolean isCalm(ClientHost client, long sinceNanos) {
        return sinceNanos >= disturbedUntilNanos.getOrDefault(client.id(), 0L)
                && (run.plan().isMild() || !run.hasFaults());
    }

    /** Judges a call that has ended just now. */
    void ended(ClientHost client, String call, long begunNanos, boolean hasSucceeded) {
        if (isCalm(client, begunNanos)) {
            long tookNanos = run.now() - begunNanos;
            run.count(
                    ClientSituation.CALL_TIMED_BESIDE_A_BAD_NODE, run.nemesis().hasBadNode());
            run.require(
                    ClientRule.PROGRESS,
                    hasSucceeded && tookNanos < USUAL_NANOS,
                    () -> "calls do not return to their usual time: " + call + " of " + client.id()
                            + (hasSucceeded ? " took " : " failed after ") + tookNanos / SimRun.MILLI + " ms");
        }
    }
}
