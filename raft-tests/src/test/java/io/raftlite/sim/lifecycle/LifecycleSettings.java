package io.raftlite.sim.lifecycle;

import static io.raftlite.sim.jvm.SimRun.SECOND;

import io.raftlite.Bootstrap;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.Faults;
import io.raftlite.sim.Lots;
import io.raftlite.sim.jvm.SimWorld;
import io.raftlite.sim.lifecycle.LifecycleNemesis.Fault;
import io.raftlite.sim.lifecycle.LifecycleOperator.Operation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * What a seed chooses for a {@link LifecycleRun}. It switches on only some operations and faults, with random weights, so that
 * long chains of a few kinds occur. Groce et al.: Swarm Testing, ISSTA 2012.
 *
 * @param isEveryday whether no member loses its data, so that the run accepts no excuse for safety
 * @param joiners how many nodes join at the start
 * @param hasStandby whether the node {@link #STANDBY} joins at the start, and is a standby whenever it joins
 * @param isPlain whether each node is a {@code RaftNode} without groups
 * @param names the names of the run-time groups
 * @param fixedNodes the nodes whose program starts the group {@code fixedName} by itself
 * @param fixedFromNanos the time from which a new process runs that program
 * @param hasDatabases whether the state machines keep their state on disk
 * @param operations each as often as its weight
 * @param faults each as often as its weight
 * @param aimed the probability that a fault follows an election, the start of a group, or a request
 * @param lasting the probability that a fault lasts for several operations
 * @param lateStarts the probability that a node creates its copy of a run-time group only after a long time
 * @param lateRequests the probability that a request of an operator is delayed or duplicated
 * @param oldClients the probability that an operation names no group id, as those of release 1.2
 * @param isReckless whether disks are also wiped if the cluster then has no majority
 * @param shortages the probability that a single operation of a disk finds no space or no file descriptor
 * @param hasDiskSwitches whether other threads may also run before a file is opened or written
 * @param hasLateSenders whether {@link LateSenders} repeat old commands and requests
 */
record LifecycleSettings(
        boolean isEveryday,
        int founders,
        Bootstrap bootstrap,
        int joiners,
        boolean hasStandby,
        boolean isPlain,
        List<String> names,
        String fixedName,
        List<String> fixedNodes,
        long fixedFromNanos,
        boolean hasDatabases,
        List<Operation> operations,
        int operators,
        long operationPauseNanos,
        List<Fault> faults,
        long faultPauseNanos,
        long faultsNanos,
        double aimed,
        double lasting,
        double lateStarts,
        double lateRequests,
        double oldClients,
        boolean isReckless,
        long writePauseNanos,
        Duration electionTimeout,
        long snapshotBytes,
        Faults baseline,
        MemoryVolume.Sizes sizes,
        SimWorld.Connections connections,
        long maxThreadNanos,
        double shortages,
        boolean hasDiskSwitches,
        boolean hasLateSenders,
        DisasterSettings disasters,
        PlacementSettings placement) {
    /** The founders come first. There are few ids, so that they are used again. */
    static final List<String> IDS = List.of("A", "B", "C", "D", "E", "F");

    static final String STANDBY = "F";

    static LifecycleSettings of(long seed, boolean isEveryday) {
        Lots random = new Lots(seed, "lifecycle");
        boolean isPlain = random.happens(0.25);
        // Groups need spare nodes to move, which the operations on nodes would take away.
        boolean keepsNodes = !isPlain && random.happens(0.4);
        // A second log needs a majority of empty founders, and the absence of all others.
        boolean refounds = !isEveryday && !keepsNodes && random.happens(isPlain ? 0.6 : 0.15);
        int founders = random.oneOf(refounds ? List.of(1, 3, 3, 3) : List.of(1, 1, 1, 3, 3, 3, 5, 5));
        int nodes = keepsNodes ? 5 : Math.max(founders, refounds ? 3 : random.oneOf(List.of(3, 3, 4, 5)));
        boolean hasFixed = !isPlain && random.happens(0.2);
        List<Operation> operations = some(
                random,
                Stream.of(Operation.values())
                        .filter(operation -> operation.needsCatalog() ? !isPlain : !keepsNodes)
                        .filter(operation -> !isEveryday || !operation.destroysData())
                        .toList());
        List<Fault> faults = some(random, List.of(Fault.values()));
        if (refounds) {
            favor(operations, founders == 1 ? Operation.WIPE : Operation.REINSTALL_NODE, 4);
            favor(faults, Fault.SHIFT, 4);
        } else if (keepsNodes && random.happens(0.6)) {
            favor(operations, Operation.MOVE_BACK, 2);
            favor(faults, Fault.SHIFT, 1);
        }
        return new LifecycleSettings(
                isEveryday,
                founders,
                new Lots(seed, "bootstrap").happens(0.4) ? Bootstrap.ALL : Bootstrap.MAJORITY,
                nodes - founders,
                new Lots(seed, "standby").happens(0.2),
                isPlain,
                random.oneOf(List.of(List.of("x"), List.of("x"), List.of("x", "y"), List.of("x", "y", "z"))),
                isEveryday ? "fixed" : random.oneOf(List.of("x", "x", "fixed")),
                !hasFixed ? List.of() : random.happens(0.4) ? IDS : IDS.subList(0, (int) random.between(1, 3)),
                random.happens(0.7) ? 0 : random.between(0, 30 * SECOND),
                random.happens(0.2),
                operations,
                (int) random.between(1, 3),
                random.oneOf(keepsNodes ? List.of(1L, 2L, 4L) : List.of(2L, 5L, 10L)) * SECOND,
                faults,
                random.oneOf(refounds || keepsNodes ? List.of(4L, 8L, 15L) : List.of(6L, 15L, 40L)) * SECOND,
                random.between(60, 130) * SECOND,
                refounds ? 0.35 : random.oneOf(List.of(0.0, 0.05, 0.15, 0.3)),
                random.oneOf(List.of(0.1, 0.3, 0.7)),
                keepsNodes && random.happens(0.7) ? 0.35 : random.oneOf(List.of(0.0, 0.0, 0.1)),
                random.oneOf(List.of(0.0, 0.05, 0.3)),
                random.oneOf(List.of(0.0, 0.0, 0.0, 0.0, 0.5)),
                !isEveryday && random.happens(0.2),
                random.oneOf(List.of(1L, 3L, 3L, 12L)) * SECOND,
                // Most events of an idle cluster are the probes of its links, five in each election timeout.
                Duration.ofSeconds(random.oneOf(List.of(1, 2, 3, 3, 4, 4, 4, 4))),
                random.oneOf(List.of(600L, 3_000L, 1_000_000L, 1_000_000L)),
                random.happens(0.5) ? Faults.NEARBY : Faults.NONE,
                new MemoryVolume.Sizes(
                        random.oneOf(List.of(4_096L, 20_000L)),
                        random.oneOf(List.of(2_048L, 4_096L, 20_000L)),
                        random.oneOf(List.of(2_000L, 1_000_000L)),
                        Duration.ofSeconds(10)),
                new SimWorld.Connections(
                        random.oneOf(List.of(4_096, 65_536)),
                        random.oneOf(List.of(0.0, 0.0, 0.1)),
                        random.oneOf(List.of(0.0, 0.0, 0.0, 0.002))),
                random.oneOf(List.of(20_000L, 200_000L, 2_000_000L)),
                random.oneOf(List.of(0.0, 0.0, 0.0, 0.0, 0.002)),
                new Lots(seed, "some file switches").happens(0.15),
                new Lots(seed, "some replayed request").happens(0.25),
                isEveryday ? DisasterSettings.onlyBackups(seed) : DisasterSettings.of(seed),
                PlacementSettings.of(seed, isPlain));
    }

    /** Returns at least one of the kinds, each one to four times. */
    static <T> List<T> some(Lots random, List<T> kinds) {
        double share = random.oneOf(List.of(0.15, 0.3, 0.6));
        List<T> chosen = new ArrayList<>(List.of(random.oneOf(kinds)));
        for (T kind : kinds) {
            for (long weight = random.happens(share) ? random.between(1, 4) : 0; weight > 0; weight--) {
                chosen.add(kind);
            }
        }
        return chosen;
    }

    /** Gives one kind so many times the weight of all that were chosen. */
    private static <T> void favor(List<T> chosen, T kind, int factor) {
        chosen.addAll(Collections.nCopies(factor * chosen.size(), kind));
    }

    List<String> founderIds() {
        return IDS.subList(0, founders);
    }
}
