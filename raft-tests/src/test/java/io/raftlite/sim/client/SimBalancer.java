package io.raftlite.sim.client;

import io.raftlite.NodeId;
import io.raftlite.sim.Lots;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okhttp3.Request;

/**
 * A TCP load balancer without health checks. It skips a node that refuses the connection, but not one that hangs. It gives each kind
 * of request of a client a healthy node within three connections, if there is one.
 */
final class SimBalancer {
    static final NodeId ID = NodeId.of("LB");

    private static final int MAX_BAD_IN_A_ROW = 2;

    private final ClientRun run;
    private final Lots random;
    private final Map<String, Integer> badInARow = new HashMap<>();

    SimBalancer(ClientRun run, Lots random) {
        this.run = run;
        this.random = random;
    }

    /** Returns the only node behind the balancer, in a run in which that is a tunnel. */
    static Optional<StoreHost> tunnel(ClientRun run) {
        return Optional.of(run.nodes().get(0))
                .filter(node -> run.plan().access() == ClientPlan.Access.SECOND_CLUSTER_TUNNEL);
    }

    StoreHost choose(NodeId client, Request request) {
        Optional<StoreHost> only = tunnel(run);
        if (only.isPresent()) {
            return only.get();
        }
        List<StoreHost> accepting = run.nodes().stream()
                .filter(node -> node.isListening() || node.isOff())
                .toList();
        List<StoreHost> healthy =
                accepting.stream().filter(run.nemesis()::isHealthy).toList();
        String kind = client + " " + request.url().encodedPath().replaceAll("[0-9a-f-]{2,}$", "");
        boolean mustBeHealthy = badInARow.getOrDefault(kind, 0) >= MAX_BAD_IN_A_ROW && !healthy.isEmpty();
        StoreHost chosen = random.oneOf(mustBeHealthy ? healthy : accepting.isEmpty() ? run.nodes() : accepting);
        badInARow.put(kind, healthy.contains(chosen) ? 0 : badInARow.getOrDefault(kind, 0) + 1);
        run.count(ClientSituation.BALANCER_CHOSE_A_BAD_NODE, !healthy.contains(chosen));
        return chosen;
    }
}
