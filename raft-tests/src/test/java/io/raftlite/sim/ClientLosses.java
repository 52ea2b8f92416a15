package io.raftlite.sim;

import static io.raftlite.sim.LifecycleSettings.SECOND;

import java.util.List;

/** Decides which requests and responses of one client are late, lost or reset. In a mild run, losses are far apart. */
final class ClientLosses {
    private static final long MAX_LATE_NANOS = 15 * SECOND;
    private static final long MILD_DISTANCE_NANOS = 25 * SECOND;

    private final ClientHost host;
    private final double probability;
    private long nextNanos;

    ClientLosses(ClientHost host) {
        this.host = host;
        this.probability = host.random.oneOf(List.of(0.0, 0.003, host.run.plan().isMild() ? 0.003 : 0.04));
    }

    boolean strikes(ClientSituation loss) {
        ClientRun run = host.run;
        if (!run.hasFaults() || run.now() < nextNanos || !host.random.happens(probability)) {
            return false;
        }
        nextNanos = run.plan().isMild() ? run.now() + MILD_DISTANCE_NANOS : 0;
        host.note(loss::name);
        run.count(loss, true);
        run.progress().lost(host);
        return true;
    }

    long lateNanos(ClientSituation loss) {
        return strikes(loss) ? host.random.between(0, MAX_LATE_NANOS) : 0;
    }
}
