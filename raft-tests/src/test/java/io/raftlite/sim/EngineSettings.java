package io.raftlite.sim;

import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.jvm.SimWorld;
import java.time.Duration;
import java.util.List;

/**
 * What a seed chooses for a run of the engine, besides its faults.
 *
 * @param isLarge whether the run has more nodes, clients and events than most, and all of the final checks
 * @param maxThreadNanos how long a task may wait for its thread; the longer, the more groups share a round
 * @param crashesAtStart the probability that a process crashes at one of its first writes
 * @param shortages the probability that a single operation of a disk finds no space or no file descriptor
 */
record EngineSettings(
        int nodes,
        int groups,
        boolean isLarge,
        boolean leases,
        Faults baseline,
        MemoryVolume.Sizes sizes,
        long maxThreadNanos,
        double crashesAtStart,
        SimWorld.Connections connections,
        double shortages) {
    static final int MAX_GROUPS = 20;

    private static final int MAX_NODES = 7;
    private static final double LARGE_SHARE = 0.06;

    static EngineSettings of(long seed) {
        Lots random = new Lots(seed, "engine");
        // Most faults between groups need only two of them, and many short runs find more than a few long ones.
        int maxGroups = random.oneOf(List.of(2, 3, 3, 3, 4, 4, 6, MAX_GROUPS));
        int nodes = random.oneOf(List.of(3, 3, 3, 3, 3, 3, 2, 4, 5, 1));
        int groups = (int) random.between(1, maxGroups);
        Lots large = new Lots(seed, "large run");
        boolean isLarge = large.happens(LARGE_SHARE);
        return new EngineSettings(
                isLarge ? (int) large.between(3, MAX_NODES) : nodes,
                isLarge ? (int) large.between(1, MAX_GROUPS) : groups,
                isLarge,
                random.happens(0.3),
                random.happens(0.5) ? Faults.NEARBY : Faults.NONE,
                new MemoryVolume.Sizes(
                        random.oneOf(List.of(1_000L, 4_096L, 20_000L)),
                        random.oneOf(List.of(800L, 4_096L, 4_096L, 20_000L)),
                        random.oneOf(List.of(300L, 2_000L, 2_000L, 1_000_000L)),
                        Duration.ofMillis(random.oneOf(List.of(300, 1_000, 10_000)))),
                random.oneOf(List.of(20_000L, 200_000L, 2_000_000L)),
                random.oneOf(List.of(0.0, 0.1, 0.5)),
                new SimWorld.Connections(
                        random.oneOf(List.of(150, 4_096, 65_536, 65_536)),
                        random.oneOf(List.of(0.0, 0.1, 0.5)),
                        random.oneOf(List.of(0.0, 0.0, 0.002, 0.02))),
                random.oneOf(List.of(0.0, 0.0, 0.002, 0.01)));
    }
}
