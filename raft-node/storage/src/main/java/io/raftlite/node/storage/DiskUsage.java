package io.raftlite.node.storage;

import java.io.File;
import java.nio.file.Path;

/**
 * The space that a data directory takes.
 *
 * @param directory its absolute path
 * @param logBytes the files of the log, with those that are kept to be reused
 * @param snapshotBytes all snapshots, with unfinished ones
 * @param trashBytes the {@link Trash} of the whole node, which becomes free space when that is needed
 * @param freeBytes the free space on the same disk; 0 may mean that it is unknown
 */
public record DiskUsage(Path directory, long logBytes, long snapshotBytes, long trashBytes, long freeBytes) {
    static DiskUsage of(Path directory, long trashBytes) {
        long log = 0;
        long snapshots = 0;
        File[] files = directory.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            // A file that was deleted meanwhile has length 0.
            if (SegmentHeader.isFileName(file.getName()) || SpareFiles.isTemporary(file.getName())) {
                log += file.length();
            } else if (SnapshotFormat.ofFileName(file.getName()).isPresent()
                    || file.getName().endsWith(SnapshotFiles.TEMPORARY)) {
                snapshots += file.length();
            }
        }
        return new DiskUsage(directory.toAbsolutePath(), log, snapshots, trashBytes, DiskSpace.bytes(directory));
    }
}
