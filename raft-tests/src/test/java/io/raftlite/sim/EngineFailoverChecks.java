package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The last phase of an {@link EngineRun}: single faults with a known outcome, such as a failover in time. Random faults
 * cannot check that, because during them a group may legally have no leader.
 */
final class EngineFailoverChecks {
    private static final Duration QUIESCENCE = Duration.ofSeconds(8);

    /**
     * The limit for a failover: a little more than an election timeout to detect the lost node, and two for the
     * election timer.
     */
    private static final Duration FAILOVER = Duration.ofSeconds(2);

    private static final Duration WRITE = Duration.ofSeconds(10);

    private final EngineCluster world;
    private final Lots random;

    EngineFailoverChecks(EngineCluster world, Lots random) {
        this.world = world;
        this.random = random;
    }

    /** Checks that each group accepts a write at any of its voters. */
    void writeEverywhere() {
        world.each(group -> write(group, group.server(random.oneOf(voters(group)))));
    }

    /** Returns the voters that have the disk which the group knows. */
    private static List<NodeId> voters(Simulation group) {
        return group.configuration().voters().stream()
                .filter(id -> !group.server(id).hasOtherDiskThan(group.configuration()))
                .toList();
    }

    private static void write(Simulation group, SimServer server) {
        long sinceNanos = group.now();
        while (true) {
            CompletableFuture<Applied> result = server.submit(Registers.add("n", 0), new Origin.Anonymous());
            group.awaitUntil("a write has a result", result::isDone);
            if (!result.isCompletedExceptionally()) {
                return;
            }
            SafetyChecker.require(
                    group.now() - sinceNanos < WRITE.toNanos(),
                    () -> "a write at " + server + " fails although a majority works: "
                            + result.handle((done, failure) -> failure).join());
            group.run(Duration.ofMillis(100));
        }
    }

    /** Lets all groups quiesce, and then removes the node of a leader. */
    void loseLeader() {
        if (!world.groups().stream().allMatch(Simulation::areAllMembersUp)) {
            return;
        }
        world.each(group -> await(group, "an idle group quiesces", QUIESCENCE, group::isQuiescent));
        SimHost lost = world.host(random.oneOf(world.groups()).awaitLeader().id());
        List<Simulation> orphans = lost.groups().stream()
                .filter(group ->
                        group.server(lost.id()).isLeader() && voters(group).size() > 2)
                .toList();
        if (random.happens(0.3)) {
            closePort(lost, orphans);
        } else {
            Map<Simulation, Long> terms = new LinkedHashMap<>();
            orphans.forEach(
                    group -> terms.put(group, group.server(lost.id()).status().term()));
            lost.crash();
            world.count(EngineSituation.QUIESCENT_LEADER_LOST, !orphans.isEmpty());
            long sinceNanos = world.first().now();
            terms.forEach((group, term) -> group.observers().add(requireSuccessor(group, term, sinceNanos)));
            orphans.forEach(group -> world.in(group, group::awaitLeader));
        }
        world.endFaults();
    }

    /**
     * Returns an observer that checks that the next leader is elected in time. A term that ends in a split vote may
     * take as long again.
     */
    private static Observer requireSuccessor(Simulation group, long lostTerm, long sinceNanos) {
        return new Observer() {
            private boolean isElected;

            @Override
            public void onIteration(SimServer server, Status before, Status now) {
                if (now.isLeader() && !isElected) {
                    isElected = true;
                    long millis = (group.now() - sinceNanos) / FaultContext.MILLI;
                    SafetyChecker.require(
                            millis <= (now.term() - lostTerm) * FAILOVER.toMillis(),
                            "a quiescent group replaces its lost leader too late: after " + millis + " ms");
                }
            }
        };
    }

    /** The leader still reaches its followers, but these cannot forward commands to it, so it must be replaced. */
    private void closePort(SimHost leader, List<Simulation> orphans) {
        boolean isSilent = random.happens(0.5);
        leader.note(() -> "accepts no more connections");
        for (SimHost other : world.hosts()) {
            world.sockets().block(other.id(), leader.id(), isSilent);
            world.sockets().opened(other.id(), leader.id()).forEach(SimSocket::close);
        }
        world.count(EngineSituation.UNREACHABLE_LEADER_REPLACED, !orphans.isEmpty());
        for (Simulation group : orphans) {
            List<NodeId> followers =
                    voters(group).stream().filter(id -> !id.equals(leader.id())).toList();
            world.in(group, () -> write(group, group.server(random.oneOf(followers))));
        }
    }

    /**
     * Wipes all nodes but the first. While they reach that one, they must not bootstrap a group again. This ends the
     * run.
     */
    void loseMajority() {
        SimHost survivor = world.hosts().get(0);
        if (world.hosts().size() < 3 || !world.groups().stream().allMatch(group -> knowsAllDisks(group, survivor))) {
            return;
        }
        world.count(EngineSituation.MAJORITY_WIPED, true);
        List<SimHost> others = world.hosts().subList(1, world.hosts().size());
        others.forEach(SimHost::wipe);
        others.forEach(SimHost::start);
        for (Simulation group : world.groups()) {
            Configuration kept = group.configuration();
            group.observers().add(new Observer() {
                @Override
                public void onIteration(SimServer server, Status before, Status now) {
                    // The survivor may still lead for a moment, and add a node that was no member.
                    boolean isAdded =
                            !kept.contains(server.id()) && now.configuration().logId() == kept.logId();
                    SafetyChecker.require(
                            server.id().equals(survivor.id()) || now.lastIndex() == 0 || isAdded,
                            () -> "empty nodes found a group beside its data: " + server + " has a log");
                }
            });
        }
        world.first().run(Duration.ofSeconds(2));
    }

    private static boolean knowsAllDisks(Simulation group, SimHost survivor) {
        List<Member> members = group.configuration().members();
        return group.areAllMembersUp()
                && group.configuration().contains(survivor.id())
                && group.configurationIndex() > 0
                && members.stream().allMatch(member -> member.incarnation() != 0);
    }

    private static void await(Simulation group, String what, Duration limit, BooleanSupplier condition) {
        long sinceNanos = group.now();
        group.awaitUntil(what, condition);
        long millis = (group.now() - sinceNanos) / FaultContext.MILLI;
        SafetyChecker.require(millis <= limit.toMillis(), what + ", but only after " + millis + " ms");
    }
}
