package io.raftlite.sim;

import io.raftlite.Message;
import io.raftlite.NodeId;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import io.raftlite.sim.jvm.SimSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets all groups of an {@link EngineRun} quiesce, and checks that they resume in time: for a request, or when their leader is lost.
 * Each check does nothing while a member is missing, because its group need not quiesce then.
 */
final class EngineQuiescenceChecks {
    private static final Duration MAX_TIME_TO_QUIESCE = Duration.ofSeconds(8);
    private static final Duration QUIESCENT_TIME = Duration.ofSeconds(5);
    private static final Duration MAX_RESPONSE_TIME = Duration.ofSeconds(1);

    private final EngineCluster world;
    private final Lots random;
    private long messages;
    private long failovers;

    EngineQuiescenceChecks(EngineCluster world, Lots random) {
        this.world = world;
        this.random = random;
        world.each(group -> group.observers().add(new Observer() {
            @Override
            public void onSend(SimServer server, Message message) {
                messages++;
            }
        }));
    }

    /** Returns how many failovers were timed. */
    long failovers() {
        return failovers;
    }

    /** Leaves the groups alone for a while, and then sends each a write at its leader, or a read at any voter. */
    void wake() {
        if (!quiesce(QUIESCENT_TIME)) {
            return;
        }
        world.count(EngineSituation.QUIESCENT_GROUP_WOKEN, true);
        world.each(group -> {
            CompletableFuture<Applied> result = random.happens(0.5)
                    ? group.awaitLeader().submit(Registers.add("n", 0))
                    : group.server(random.oneOf(group.configuration().voters()))
                            .read(Registers.get("n"), Consistency.LINEARIZABLE);
            long sinceNanos = group.now();
            group.awaitUntil("a quiescent group responds", result::isDone);
            requireWithin(MAX_RESPONSE_TIME, sinceNanos, "a quiescent group responds");
            SafetyChecker.require(
                    !result.isCompletedExceptionally(),
                    () -> "a quiescent group refuses a request: "
                            + result.handle((done, failure) -> failure).join());
        });
    }

    /**
     * Ends the node of a leader. In half of the cases other nodes may end with it, or their disks stall. All are killed, or all lose
     * their power, so that no connection is closed.
     */
    void killLeader() {
        if (!quiesce()) {
            return;
        }
        SimHost leader = anyLeader();
        List<SimHost> dead = new ArrayList<>(List.of(leader));
        List<SimHost> stalled = new ArrayList<>();
        double share = random.oneOf(List.of(0.0, 0.3));
        for (SimHost other : world.hosts()) {
            if (other != leader && random.happens(share)) {
                (random.happens(0.5) ? dead : stalled).add(other);
            }
        }
        boolean losesPower = random.happens(0.5);
        List<FailoverBound> bounds = bounds(orphans(dead, stalled), losesPower);
        world.count(EngineSituation.QUIESCENT_LEADER_LOST, !bounds.isEmpty());
        world.count(EngineSituation.FAILOVER_WITH_SEVERAL_NODES_LOST, !bounds.isEmpty() && dead.size() > 1);
        world.count(EngineSituation.FAILOVER_WITH_A_STALLED_DISK, !bounds.isEmpty() && !stalled.isEmpty());
        stalled.forEach(host -> host.stallDisk(true));
        dead.forEach(host -> host.crash(losesPower));
        awaitFailovers(bounds);
    }

    /** Cuts the node of a leader off. Its process keeps running. */
    void isolateLeader() {
        if (!quiesce()) {
            return;
        }
        SimHost leader = anyLeader();
        List<FailoverBound> bounds = bounds(orphans(List.of(leader), List.of()), /* isSilent= */ true);
        world.count(EngineSituation.QUIESCENT_LEADER_ISOLATED, !bounds.isEmpty());
        leader.note(() -> "is cut off");
        world.network().partition(List.of(leader.id()), world.first().othersThan(leader.id()));
        awaitFailovers(bounds);
    }

    /** The leader still reaches its followers, but these cannot forward commands to it, so it must be replaced. */
    void closePortOfLeader() {
        if (!quiesce()) {
            return;
        }
        SimHost leader = anyLeader();
        List<Simulation> orphans = orphans(List.of(leader), List.of());
        world.count(EngineSituation.UNREACHABLE_LEADER_REPLACED, !orphans.isEmpty());
        boolean isSilent = random.happens(0.5);
        leader.note(() -> "accepts no more connections");
        for (SimHost other : world.hosts()) {
            world.sockets().block(other.id(), leader.id(), isSilent);
            world.sockets().opened(other.id(), leader.id()).forEach(SimSocket::close);
        }
        for (Simulation group : orphans) {
            List<NodeId> followers = new ArrayList<>(group.configuration().voters());
            followers.remove(leader.id());
            world.write(group, random.oneOf(followers));
        }
        world.endFaults();
    }

    /** Waits for a random time too, so that a fault meets the probes of the links at any point of their period. */
    private boolean quiesce() {
        return quiesce(Duration.ofNanos(random.between(0, 1_000 * FaultContext.MILLI)));
    }

    /**
     * Waits until all groups have been quiescent for this time, without a message. That time may have to start again at first, because
     * a connection that an earlier fault has broken wakes its groups when it times out. Returns false if a member is missing.
     */
    private boolean quiesce(Duration time) {
        if (!world.groups().stream().allMatch(Simulation::areAllMembersUp)) {
            return false;
        }
        long sinceNanos = world.first().now();
        do {
            world.each(group -> {
                group.awaitUntil("an idle group quiesces", group::isQuiescent);
                requireWithin(MAX_TIME_TO_QUIESCE, sinceNanos, "idle groups quiesce and send no messages");
            });
        } while (!staysQuiescent(time));
        return true;
    }

    private boolean staysQuiescent(Duration time) {
        long sent = messages;
        long endNanos = world.first().now() + time.toNanos();
        boolean more = areAllQuiescent();
        while (more && messages == sent) {
            more = world.first().step(endNanos);
        }
        return messages == sent && areAllQuiescent();
    }

    private boolean areAllQuiescent() {
        return world.groups().stream().allMatch(Simulation::isQuiescent);
    }

    private void requireWithin(Duration limit, long sinceNanos, String what) {
        long millis = (world.first().now() - sinceNanos) / FaultContext.MILLI;
        SafetyChecker.require(millis <= limit.toMillis(), what + ", but only after " + millis + " ms");
    }

    private SimHost anyLeader() {
        return world.host(random.oneOf(world.groups()).awaitLeader().id());
    }

    /** Returns the groups whose leader is on a lost node, and which keep a majority with working disks. */
    private List<Simulation> orphans(List<SimHost> lost, List<SimHost> stalled) {
        List<Simulation> orphans = new ArrayList<>();
        for (Simulation group : world.groups()) {
            List<NodeId> voters = group.configuration().voters();
            long left = voters.stream()
                    .map(world::host)
                    .filter(host -> !lost.contains(host) && !stalled.contains(host))
                    .count();
            if (lost.contains(world.host(group.awaitLeader().id())) && left * 2 > voters.size()) {
                orphans.add(group);
            }
        }
        return orphans;
    }

    private static List<FailoverBound> bounds(List<Simulation> orphans, boolean isSilent) {
        return orphans.stream()
                .map(group -> new FailoverBound(group, group.awaitLeader(), isSilent))
                .toList();
    }

    private void awaitFailovers(List<FailoverBound> bounds) {
        FailoverBound.awaitAll(bounds);
        failovers += bounds.size();
        world.endFaults();
        world.awaitAgreement();
    }
}
