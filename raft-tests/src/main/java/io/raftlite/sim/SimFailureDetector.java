package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.Status;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The failure detector for servers that may {@linkplain RaftConfig#sleeps quiesce}; it stands in for the node-level
 * heartbeats of the real transport. It notifies a server of a peer whose process has ended or hangs, or whose link to
 * it is cut.
 *
 * <p>It also checks that a quiescent server whose leader is gone resumes soon.
 */
final class SimFailureDetector {
    /**
     * How long a quiescent server may follow a leader that is gone: as long as a cluster may take to recover from all
     * faults.
     */
    static final Duration MAX_TIME_WITHOUT_LEADER = Duration.ofSeconds(8);

    private record Direction(NodeId from, NodeId to) {}

    /** What one server knows about whether another one is up. */
    private static final class Liveness {
        private long run;
        private long seenNanos;
        private boolean isReportedDown;
    }

    private final Simulation world;
    private final Map<NodeId, SimServer> servers;
    private final long heartbeatNanos;
    private final long electionTimeoutNanos;
    private final Map<Direction, Liveness> livenessByDirection = new HashMap<>();
    private final Map<NodeId, Long> misledSince = new HashMap<>();

    SimFailureDetector(Simulation world, Map<NodeId, SimServer> servers, RaftConfig config) {
        this.world = world;
        this.servers = servers;
        this.heartbeatNanos = config.heartbeat().toNanos();
        this.electionTimeoutNanos = config.electionTimeout().toNanos();
        world.eventQueue().in(heartbeatNanos, this::poll);
    }

    private void poll() {
        for (SimServer from : servers.values()) {
            for (SimServer to : servers.values()) {
                if (from != to) {
                    poll(from, to);
                }
            }
            requireLeader(from);
        }
        world.eventQueue().in(heartbeatNanos, this::poll);
    }

    private void poll(SimServer from, SimServer to) {
        Liveness liveness = liveness(from, to);
        boolean isSeen =
                from.isRunning() && !from.isPaused() && !world.network().isCut(from.id(), to.id());
        if (isSeen) {
            if (liveness.run != 0 && liveness.run != from.starts()) {
                report(from, to);
            }
            liveness.run = from.starts();
            liveness.seenNanos = world.now();
            liveness.isReportedDown = false;
        } else if (world.now() - liveness.seenNanos >= electionTimeoutNanos) {
            report(from, to);
        }
    }

    private Liveness liveness(SimServer from, SimServer to) {
        return livenessByDirection.computeIfAbsent(new Direction(from.id(), to.id()), direction -> new Liveness());
    }

    /** Reports once that a peer is gone. A message that it had sent before may still overtake the report, but not for long. */
    void report(SimServer from, SimServer to) {
        Liveness liveness = liveness(from, to);
        if (!liveness.isReportedDown) {
            liveness.isReportedDown = true;
            world.network().end(from.id(), to.id(), electionTimeoutNanos);
            to.disconnected(from.id());
        }
    }

    private void requireLeader(SimServer server) {
        if (!isMisled(servers.values(), server)) {
            misledSince.remove(server.id());
            return;
        }
        long since = misledSince.computeIfAbsent(server.id(), id -> world.now());
        SafetyChecker.require(
                world.now() - since <= MAX_TIME_WITHOUT_LEADER.toNanos(),
                () -> server.id() + " sleeps, and its leader " + server.status().leader() + " is gone");
    }

    /** Returns whether a server is quiescent under a leader that no longer leads in that term. */
    static boolean isMisled(Collection<SimServer> servers, SimServer server) {
        Status status = server.status();
        return server.isRunning()
                && status.asleep()
                && servers.stream()
                        .noneMatch(leader -> leader.id().equals(status.leader())
                                && leader.isLeader()
                                && leader.status().term() == status.term());
    }
}
