package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Consistency;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * The last phase of a run whose servers may quiesce. Without requests, the cluster must stop sending messages. Then it
 * loses its leader, or gets a request, and must resume in time.
 */
final class QuiescencePhase {
    /** A leader quiesces its cluster after an election timeout without work, and a few heartbeats. */
    private static final Duration MAX_TIME_TO_QUIESCE = Duration.ofSeconds(3);

    private static final Duration QUIESCENT_TIME = Duration.ofSeconds(5);

    /**
     * A message from the fault phase may take up to 200 times as long as usual, and ends the quiescence of its
     * receiver.
     */
    private static final Duration MAX_MESSAGE_DELAY = Duration.ofSeconds(12);

    /**
     * Detecting the lost leader may take an election timeout, and the election up to two more if two servers campaign
     * at once.
     */
    private static final Duration MAX_FAILOVER_TIME = Duration.ofSeconds(3);

    private static final Duration MAX_RESPONSE_TIME = Duration.ofSeconds(1);

    private final Simulation world;
    private final Lots random;

    QuiescencePhase(Simulation world, Lots random) {
        this.world = world;
        this.random = random;
    }

    void run() {
        if (!world.areAllMembersUp()) {
            return;
        }
        stopNonMembers();
        world.run(MAX_MESSAGE_DELAY);
        startReturnedMembers();
        await("all members sleep when nothing happens", MAX_TIME_TO_QUIESCE, world::isQuiescent);
        long sent = world.network().sent();
        world.run(QUIESCENT_TIME);
        SafetyChecker.require(world.isQuiescent() && world.network().sent() == sent, "a sleeping cluster is silent");
        SimServer leader = world.awaitLeader();
        boolean canLoseOne = world.configuration().voters().size() > 2;
        switch ((int) random.between(0, canLoseOne ? 3 : 1)) {
            case 0 -> result(leader.submit(Registers.add("n", 0)));
            case 1 ->
                result(world.server(random.oneOf(world.configuration().voters()))
                        .read(Registers.get("n"), Consistency.LINEARIZABLE));
            case 2 -> {
                leader.crash();
                awaitNewLeader(leader);
                leader.start();
            }
            default -> {
                List<NodeId> others = world.othersThan(leader.id());
                world.network().partition(List.of(leader.id()), others);
                awaitNewLeader(leader);
            }
        }
    }

    /** Stops removed servers, whose pre-vote requests would keep the members from quiescing. */
    private void stopNonMembers() {
        for (SimServer server : world.servers()) {
            if (server.isRunning() && !world.configuration().contains(server.id())) {
                server.crash();
            }
        }
    }

    /** An operator who replaces a damaged server may have added it again since it was stopped. */
    private void startReturnedMembers() {
        for (SimServer server : world.servers()) {
            if (!server.isRunning() && world.configuration().contains(server.id())) {
                server.start();
                world.run(MAX_MESSAGE_DELAY);
            }
        }
    }

    private void result(CompletableFuture<Applied> result) {
        await("a request is answered by a cluster that slept", MAX_RESPONSE_TIME, result::isDone);
        SafetyChecker.require(!result.isCompletedExceptionally(), "a cluster that slept does what it is asked for");
    }

    private void awaitNewLeader(SimServer oldLeader) {
        await(
                "the others have a leader again",
                MAX_FAILOVER_TIME,
                () -> world.leader().filter(leader -> leader != oldLeader).isPresent());
    }

    private void await(String what, Duration limit, BooleanSupplier condition) {
        long since = world.now();
        world.awaitUntil(what, condition);
        long millis = (world.now() - since) / FaultContext.MILLI;
        SafetyChecker.require(millis <= limit.toMillis(), what + ", but only after " + millis + " ms");
    }
}
