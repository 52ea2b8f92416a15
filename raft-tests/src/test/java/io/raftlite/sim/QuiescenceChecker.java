package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that no server of an {@link EngineCluster} stays quiescent under a leader that is gone. Without the engine, the {@link
 * SimFailureDetector} does that.
 */
final class QuiescenceChecker implements Observer {
    private static final long LIMIT_NANOS = SimFailureDetector.MAX_TIME_WITHOUT_LEADER.toNanos();

    private final Simulation group;
    private final Map<NodeId, Long> misledSinceNanos = new HashMap<>();

    QuiescenceChecker(Simulation group) {
        this.group = group;
    }

    @Override
    public void onIteration(SimServer server, Status before, Status now) {
        if (before.asleep() != now.asleep()
                || before.term() != now.term()
                || !before.leader().equals(now.leader())) {
            group.servers().forEach(one -> record(one, SimFailureDetector.isMisled(group.servers(), one)));
        }
    }

    /** The process still counts as running during this call. */
    @Override
    public void onProcessEnd(SimServer ending) {
        record(ending, false);
        for (SimServer server : group.servers()) {
            Status status = server.status();
            if (server != ending
                    && server.isRunning()
                    && status.asleep()
                    && status.leader().equals(ending.id())) {
                record(server, true);
            }
        }
    }

    private void record(SimServer server, boolean isMisled) {
        if (!isMisled) {
            misledSinceNanos.remove(server.id());
        } else if (misledSinceNanos.putIfAbsent(server.id(), group.now()) == null) {
            group.eventQueue().in(LIMIT_NANOS, () -> requireWoken(server));
        }
    }

    private void requireWoken(SimServer server) {
        if (group.now() - misledSinceNanos.getOrDefault(server.id(), group.now()) >= LIMIT_NANOS) {
            throw group.failures()
                    .withReport(new SimulationException("a server stays quiescent although its leader is gone: "
                            + server + " follows " + server.status().leader()));
        }
    }
}
