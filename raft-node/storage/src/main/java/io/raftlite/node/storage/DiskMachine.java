package io.raftlite.node.storage;

import io.raftlite.Clock;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * What the {@link DiskBudget} and the {@link Trash} read from their machine.
 *
 * @param freeBytes the free space of the disk
 * @param totalBytes the size of the disk; 0 if that and the free space are unknown
 */
record DiskMachine(LongSupplier currentTimeMillis, Clock clock, LongSupplier freeBytes, LongSupplier totalBytes) {
    static DiskMachine of(Path directory) {
        return new DiskMachine(
                System::currentTimeMillis,
                System::nanoTime,
                () -> DiskSpace.bytes(directory),
                () -> directory.toFile().getTotalSpace());
    }
}
