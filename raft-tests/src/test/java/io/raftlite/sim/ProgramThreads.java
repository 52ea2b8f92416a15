package io.raftlite.sim;

import io.raftlite.Status;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Threads of a program that submit in bursts during the faults, so that their forwarded requests overlap. Checks that each thread keeps
 * its order while the leader stays.
 */
final class ProgramThreads {
    private static final int THREADS = 4;

    private final EngineCluster world;
    private final Lots random;
    private final SimHost host;
    private long submitted;

    ProgramThreads(EngineCluster world, Lots random) {
        this.world = world;
        this.random = random;
        this.host = random.oneOf(world.hosts());
    }

    void start() {
        world.eventQueue().in(random.between(0, 250 * FaultContext.MILLI), () -> {
            if (world.hasFaults()) {
                world.process(world.first(), host.id()).ifPresent(this::sendBurst);
                start();
            }
        });
    }

    private void sendBurst(GroupProcess process) {
        long spanNanos = random.between(2, 40) * FaultContext.MILLI;
        for (int i = 1; i <= THREADS; i++) {
            int thread = i;
            SortedMap<Long, Long> indexByPosition = new TreeMap<>();
            for (long left = random.between(1, 3); left > 0; left--) {
                world.eventQueue().in(random.between(0, spanNanos), () -> submit(process, thread, indexByPosition));
            }
        }
    }

    private void submit(GroupProcess process, int thread, SortedMap<Long, Long> indexByPosition) {
        var _ = process.call(engine -> {
            long position = ++submitted;
            Status before = engine.status();
            return engine.submitFrom(thread, Registers.set("threads", position)).thenApply(applied -> {
                if (applied.term() == before.term()) {
                    indexByPosition.put(position, applied.index());
                    List<Long> indexes = List.copyOf(indexByPosition.values());
                    world.count(EngineSituation.COMMANDS_OF_SEVERAL_THREADS, !before.isLeader() && indexes.size() > 1);
                    process.context()
                            .check(() -> SafetyChecker.require(
                                    indexes.equals(indexes.stream().sorted().toList()),
                                    () -> "the commands of a thread are applied in their order: " + indexByPosition));
                }
                return applied;
            });
        });
    }
}
