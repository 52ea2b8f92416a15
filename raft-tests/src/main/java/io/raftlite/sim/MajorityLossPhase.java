package io.raftlite.sim;

import io.raftlite.ConfigurationChange;
import io.raftlite.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The last phase of some runs: a majority of the initial members lose their disks, and bootstrap the cluster again. The
 * other members still run with the old log, and an operator who does not know that changes the members of the new
 * cluster.
 *
 * <p>Each log is a simulation of its own, and the two share the network. Only a server without a committed log id may pass from
 * one to the other. In half of the runs, the old cluster has removed the lost members and added them again, so it calls them while
 * they found the new one.
 */
final class MajorityLossPhase {
    private static final Duration SLICE = Duration.ofMillis(20);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(3);
    private static final int ROUNDS = 4;
    private static final long MAX_EVENTS = 40_000;

    private final Simulation old;
    private final Simulation fresh;
    private final Lots random;

    /** @param fresh a cluster with the same initial members as {@code old}, on other disks, of which no server runs */
    MajorityLossPhase(Simulation old, Simulation fresh, Lots random) {
        this.old = old;
        this.fresh = fresh;
        this.random = random;
    }

    void run() {
        List<SimServer> wiped = new ArrayList<>(fresh.servers());
        while (wiped.size() > fresh.servers().size() / 2 + 1) {
            wiped.remove(random.oneOf(wiped));
        }
        List<NodeId> lost = wiped.stream().map(SimServer::id).toList();
        old.eventQueue().limit(old.events() + MAX_EVENTS);
        boolean isReadmitted = random.happens(0.5);
        for (NodeId id : lost) {
            if (isReadmitted) {
                change(new ConfigurationChange.Remove(id));
            }
        }
        List<SimServer> survivors = new ArrayList<>();
        for (SimServer server : old.servers()) {
            if (server.isRunning() && lost.contains(server.id())) {
                server.crash();
            } else if (server.isRunning()) {
                survivors.add(server);
            }
        }
        if (survivors.isEmpty()) {
            return;
        }
        for (NodeId id : lost) {
            if (isReadmitted) {
                change(new ConfigurationChange.Add(id, id.value(), true));
            }
        }
        // Reset the connections: a response returns on the connection of its request, so a wiped server never gets one
        // that was meant for its old disk.
        lost.forEach(id -> survivors.forEach(survivor -> old.network().reset(id, survivor.id())));
        old.coverage().count(Situation.MAJORITY_LOST);
        TwoLogsChecker checker = new TwoLogsChecker();
        checker.follow(old, lostIndex(survivors, lost));
        checker.follow(fresh);
        old.sharesNetworkWith(fresh);
        fresh.sharesNetworkWith(old);
        wiped.forEach(SimServer::start);
        if (random.happens(0.7)) {
            foundWhileOldIsPaused();
        }
        for (int round = 0; round < ROUNDS; round++) {
            runSlices(random.between(5, 50));
            fresh.leader().ifPresent(leader -> operate(leader, random.oneOf(survivors)));
        }
        runSlices(20);
    }

    /**
     * Returns from which index on the old log may lose committed entries. A survivor that has not recorded the disk of a lost voter
     * takes the empty one for its first start. It may win that vote, and continue without the entries that the majority has lost.
     */
    private static long lostIndex(List<SimServer> survivors, List<NodeId> lost) {
        return survivors.stream()
                .map(SimServer::status)
                .filter(status -> status.configuration().members().stream()
                        .filter(member -> lost.contains(member.id()) && member.incarnation() == 0)
                        .anyMatch(member -> status.configuration().isVoter(member.id())))
                .mapToLong(status -> status.commitIndex() + 1)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Asks the leader of the old cluster for a change, which may refuse it, and leaves it some time. */
    private void change(ConfigurationChange.Step step) {
        for (int slice = 0; slice < 100 && old.leader().isEmpty(); slice++) {
            old.run(SLICE);
        }
        old.leader().ifPresent(leader -> {
            var _ = leader.change(new ConfigurationChange(List.of(step), 0, false));
        });
        old.run(SLICE.multipliedBy(5));
    }

    /** Stops the time of the old cluster until the new one has a leader, and lets it resume at any event of the first commit. */
    private void foundWhileOldIsPaused() {
        long endNanos = fresh.now() + MAX_PAUSE.toNanos();
        boolean more = true;
        while (more && fresh.servers().stream().noneMatch(SimServer::isLeader)) {
            more = fresh.step(endNanos);
        }
        for (SimServer server : fresh.servers()) {
            if (server.isLeader()) {
                write(server);
            }
        }
        fresh.run(MAX_PAUSE, fresh.events() + random.between(0, 40));
        old.run(SLICE.multipliedBy(random.between(0, 15)));
    }

    private void write(SimServer leader) {
        for (long writes = random.between(1, 60); writes > 0; writes--) {
            var _ = leader.submit(Registers.add("n", 1));
        }
    }

    /**
     * Acts as the operator of the new cluster: writes to its log, and then raises the index of its configuration or
     * tries to add a member of the old cluster.
     */
    private void operate(SimServer leader, SimServer survivor) {
        write(leader);
        NodeId id = survivor.id();
        ConfigurationChange.Step step;
        if (random.happens(0.5)) {
            step = new ConfigurationChange.Move(leader.id(), leader.id() + ":" + random.between(1, 999));
        } else if (leader.status().configuration().contains(id)) {
            step = new ConfigurationChange.Remove(id);
        } else {
            step = new ConfigurationChange.Add(id, id.value(), true);
        }
        var _ = leader.change(new ConfigurationChange(List.of(step), 0, false));
        if (random.happens(0.3)) {
            survivor.crash();
            survivor.start();
        }
    }

    private void runSlices(long slices) {
        for (long slice = 0; slice < slices; slice++) {
            old.run(SLICE);
            fresh.run(SLICE);
        }
    }
}
