package io.raftlite.sim;

import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.jvm.SimJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A group and the checkpoint write to one segment through two handles. The failed fsync of one may drop the pages of both.
 *
 * <pre>
 *   checkpoint   write ─────────────────────────► fsync succeeds ─► must keep the records in the shared log
 *   group               write ─► fsync: no space ─► stalls                                     power failure
 * </pre>
 *
 * <p>It needs an {@code EngineClassLoader}.
 */
public final class CheckpointRaceScenario implements Supplier<Optional<Throwable>> {
    private static final int SEGMENT_BYTES = 16_384;
    private static final int ENTRIES = 4;

    private final MemoryVolume volume = new MemoryVolume(1, this::beforeFsync);
    private final DiskRaceRun machine =
            new DiskRaceRun(1, volume, new MemoryVolume.Sizes(1 << 16, SEGMENT_BYTES, 1 << 20, Duration.ofSeconds(10)));

    /** The segment that the checkpoint has written; null before that. */
    private Path segment;

    private boolean hasGroupFailed;

    /** Runs the scenario, and returns its failure. */
    @Override
    public Optional<Throwable> get() {
        return machine.run(this::run);
    }

    private void run(StorageFixture fixture) throws IOException {
        // The records cover many sectors, because a failed fsync drops only some.
        for (int index = 1; index <= ENTRIES; index++) {
            fixture.persist(1, "A", 0, List.of(fixture.entry(index, 1, "x".repeat(SEGMENT_BYTES / 10))));
            fixture.awaitPersisted();
        }
        machine.await(() -> segment != null);
        volume.beforeAccess(this::stallGroupAfterFailure);

        // This record needs another segment, so the group fsyncs the first one.
        fixture.persist(1, "A", 0, List.of(fixture.entry(ENTRIES + 1, 1, "x".repeat(SEGMENT_BYTES / 2))));
        long endNanos = machine.clock().nanoTime() + Duration.ofSeconds(1).toNanos();
        machine.await(() -> machine.clock().nanoTime() > endNanos);
        SafetyChecker.require(volume.wasEverFull(), "the group has not fsynced its segment during the checkpoint");
        machine.close();
        volume.losePower();
        volume.beforeAccess(file -> {});

        fixture.requireEqual("the last index", machine.open().state().lastIndex(), (long) ENTRIES);
    }

    private void beforeFsync(Path file) {
        if (segment == null && isCheckpoint() && MemoryVolume.isOfGroup(file)) {
            segment = file;
            SimJvm.current().await(() -> hasGroupFailed);
        } else if (file.equals(segment) && !hasGroupFailed) {
            hasGroupFailed = true;
            volume.fillOnce(0);
        }
    }

    /** The group's next attempt would write the records again. */
    private void stallGroupAfterFailure(Path file) {
        if (hasGroupFailed && file.equals(segment) && !isCheckpoint()) {
            SimJvm.current().await(() -> false);
        }
    }

    private static boolean isCheckpoint() {
        return SimJvm.current().threadName().startsWith("raft-settle");
    }
}
