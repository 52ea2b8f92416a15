package io.raftlite.sim.client;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.sim.Lots;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * The choices of one {@link ClientRun}.
 *
 * @param isMild whether one fault comes at a time, a majority always works, and losses are rare, so that progress is judged throughout
 * @param hasGroups whether the nodes run two stores and a {@link SimRegister}, instead of one store
 * @param historyBytes the memory of a node for the latest changes; a small one lasts for a few seconds
 * @param share the probability with which a client has each activity
 * @param activities a regular expression for the activities that may be chosen, such as {@code keep}
 * @param floods whether clients also write more than their sessions carry, and meet {@link SessionFaults}
 * @param dividesWork whether the clients also have a {@link DivisionWorkload}
 * @param hasSteadyClocks whether all clocks keep within the manual's limit, instead of meeting {@link ClockFaults}
 */
public record ClientPlan(
        long seed,
        boolean isMild,
        int nodes,
        int clients,
        Access access,
        boolean hasGroups,
        long snapshotBytes,
        long historyBytes,
        double share,
        String activities,
        List<Strike> strikes,
        boolean floods,
        boolean dividesWork,
        boolean hasSteadyClocks) {

    public ClientPlan {
        hasGroups |= access == Access.SECOND_CLUSTER_BETWEEN_GROUPS;
    }

    /** How clients reach the nodes. */
    enum Access {
        ALL_ENDPOINTS,
        ONE_ENDPOINT,

        /** The endpoint is a balancer, and the members' own addresses work too. */
        BALANCER,

        /** The endpoint is a balancer, and a firewall swallows what is sent to the members. */
        FIREWALL,

        /** The endpoint is a balancer, and the clients use {@code onlyEndpoints}. */
        ONLY_BALANCER,
        /** The endpoint is a balancer, and the members' own addresses lead to a {@link SecondCluster}. */
        SECOND_CLUSTER,
        /** Like {@link #SECOND_CLUSTER}, but the endpoint is a tunnel: a balancer with only one node. */
        SECOND_CLUSTER_TUNNEL,
        /** Like {@link #BALANCER} at first. From some moment on, new connections to the members reach a {@link SecondCluster}. */
        SECOND_CLUSTER_LATER,
        /** Like {@link #SECOND_CLUSTER_LATER}, with groups. The clients use the second store only after that moment. */
        SECOND_CLUSTER_BETWEEN_GROUPS;

        private static List<Access> with(boolean hasSecondCluster) {
            return Stream.of(values())
                    .filter(access -> access.hasSecondCluster() == hasSecondCluster)
                    .toList();
        }

        boolean hasSecondCluster() {
            return this == SECOND_CLUSTER || this == SECOND_CLUSTER_TUNNEL || isTakenOverLater();
        }

        boolean isTakenOverLater() {
            return this == SECOND_CLUSTER_LATER || this == SECOND_CLUSTER_BETWEEN_GROUPS;
        }

        boolean hasBalancer() {
            return this != ALL_ENDPOINTS && this != ONE_ENDPOINT;
        }
    }

    /** @param pauseNanos the time from its end to the next one */
    record Strike(ClientFault fault, boolean hitsLeader, long nanos, long pauseNanos) {}

    /** After a seed, it selects a run with {@link #floods}. */
    private static final String FLOOD = "+flood";

    /** After a seed, it selects a run that {@link #dividesWork}. */
    private static final String PARTS = "+parts";

    /** After a seed, it selects a run with a {@link SecondCluster}. */
    private static final String SECOND_CLUSTER = "+second";

    /** After a seed, it selects a run with {@link ClockFaults}. */
    private static final String CLOCKS = "+clocks";

    /** Returns the plans of a search. Of five seeds, some have a further run; five is odd, so that half of those are mild. */
    public static List<String> ofSeeds(long first, long count) {
        return LongStream.range(first, first + count)
                .boxed()
                .flatMap(seed -> switch (Math.floorMod(seed, 5)) {
                    case 0 -> Stream.of(seed.toString(), seed + FLOOD);
                    case 1 -> Stream.of(seed.toString(), seed + PARTS);
                    case 2 -> Stream.of(seed.toString(), seed + SECOND_CLUSTER);
                    case 4 -> Stream.of(seed.toString(), seed + CLOCKS);
                    default -> Stream.of(seed.toString());
                })
                .toList();
    }

    /**
     * Reads a seed, or the arguments of {@link #scripted}, such as {@code 1,FIREWALL,HANG,follower}. Either may end with a pattern for the
     * activities.
     */
    static ClientPlan parse(String plan) {
        String[] parts = plan.split(",", -1);
        long seed = Long.parseLong(parts[0].replaceFirst("\\+.*", ""));
        String activities = parts.length == 2 || parts.length == 5 ? parts[parts.length - 1] : ".*";
        return parts.length <= 2
                ? of(seed, activities, parts[0])
                : scripted(
                        seed,
                        Access.valueOf(parts[1]),
                        ClientFault.valueOf(parts[2]),
                        parts[3].equals("leader"),
                        activities,
                        parts[0]);
    }

    /** Even seeds are mild, if their clocks are steady. */
    private static ClientPlan of(long seed, String activities, String variant) {
        boolean hasSecondCluster = variant.contains(SECOND_CLUSTER);
        boolean hasSteadyClocks = !variant.contains(CLOCKS);
        Lots random = new Lots(seed, "plan");
        boolean isMild = seed % 2 == 0 && hasSteadyClocks;
        List<Strike> strikes = Stream.generate(() -> strike(random, isMild))
                .limit(isMild ? 2 : 4)
                .toList();
        boolean removes = strikes.stream().anyMatch(strike -> strike.fault == ClientFault.REMOVE);
        return new ClientPlan(
                seed,
                isMild,
                removes ? 4 : 3,
                (int) random.between(2, 3),
                !hasSecondCluster && random.happens(0.3)
                        ? Access.ALL_ENDPOINTS
                        : random.oneOf(Access.with(hasSecondCluster)),
                random.happens(0.25),
                random.oneOf(List.of(4L << 10, 1L << 20)),
                random.oneOf(List.of(2L << 10, 1L << 20, 1L << 20)),
                random.oneOf(List.of(0.3, 0.6, 0.9)),
                activities,
                strikes,
                variant.contains(FLOOD),
                variant.contains(PARTS),
                hasSteadyClocks);
    }

    private static Strike strike(Lots random, boolean isMild) {
        ClientFault fault = random.happens(0.15)
                ? ClientFault.HANG
                : random.oneOf(Stream.of(ClientFault.values())
                        .filter(one -> one.isMild() || !isMild)
                        .toList());
        // Half of the faults outlast the default TTL.
        long nanos =
                random.happens(0.5) ? random.between(16 * SECOND, 22 * SECOND) : random.between(SECOND, 12 * SECOND);
        return new Strike(fault, random.happens(0.5), nanos, isMild ? 10 * SECOND : random.between(0, 5 * SECOND));
    }

    /** Returns a short run with one fault, in which two clients have the same activities. */
    private static ClientPlan scripted(
            long seed, Access access, ClientFault fault, boolean hitsLeader, String activities, String variant) {
        return new ClientPlan(
                seed,
                fault.isMild(),
                fault == ClientFault.REMOVE ? 4 : 3,
                2,
                access,
                false,
                4L << 10,
                1L << 20,
                1,
                activities,
                List.of(new Strike(fault, hitsLeader, 18 * SECOND, 0)),
                variant.contains(FLOOD),
                variant.contains(PARTS),
                true);
    }
}
