package io.raftlite.node.storage;

import io.raftlite.EntryId;
import io.raftlite.HardState;
import io.raftlite.RecoveredState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file {@code restoring} in a directory whose log will begin with a backup. It precedes the identity, and stays until then. */
public final class RestoreMark {

    private static final String NAME = "restoring";

    private RestoreMark() {}

    /** Creates the directory, with the mark. */
    public static void write(Path directory) throws IOException {
        GroupsDirectory.requireNoGroups(directory);
        DataDirectory.createDirectories(directory);
        DataDirectory.mark(new FileDisk(directory), NAME, "the start from a backup is not complete");
    }

    public static boolean exists(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    /** Removes the mark durably. */
    public static void delete(Path directory) throws IOException {
        Files.deleteIfExists(directory.resolve(NAME));
        DataDirectory.sync(directory);
    }

    /** Returns whether a log had neither an entry nor a term when it was opened, so its node has promised nothing. */
    public static boolean isUnused(DataDirectory data) {
        RecoveredState state = data.log().recovered();
        return state.lastIndex() == 0 && state.hardState().equals(HardState.INITIAL);
    }

    /** Deletes the snapshots and then the identity of an open, unused directory, so that the next open creates it again. */
    public static void reset(Path directory) throws IOException {
        Disk disk = new FileDisk(directory);
        for (EntryId last : SnapshotFiles.lastEntryIds(disk)) {
            disk.delete(SnapshotFormat.fileName(last));
        }
        disk.fsyncDirectory();
        disk.delete(IdentityFile.NAME);
        disk.fsyncDirectory();
    }
}
