package io.raftlite.node;

import static java.util.Objects.requireNonNull;

import io.raftlite.node.backup.LogReplay;
import io.raftlite.node.storage.OfflineData;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * Makes a backup from the data directory of a stopped member, also of an earlier state: for example, of that before a mistaken or faulty
 * command. {@link RaftNode#restore} then sets the cluster back to it. For the key-value store, use {@code raft-node data backup}.
 *
 * <p>The methods apply the member's log to the given machine, on the calling thread, and change nothing in the directory. They reach back only
 * to the member's last snapshot. The directory of a group is {@code groups/NAME} below that of its node, and needs the rest of that node's
 * directory.
 */
public final class OfflineBackup {
    private OfflineBackup() {}

    /**
     * Writes a backup with all entries of the member's log, and returns the last index in it. The member may not know whether the last
     * ones were committed; they are included, because they may have been acknowledged.
     *
     * @param machine a new one, which has that state afterwards
     * @throws IOException as {@link #writeBefore} does
     */
    public static long write(Path directory, StateMachine machine, Path file) throws IOException {
        try (OfflineData data = OfflineData.open(directory)) {
            LogReplay replay = new LogReplay(directory, data);
            replay.write(requireNonNull(machine, "machine"), OptionalLong.empty(), file, _ -> {});
            return replay.lastIndex();
        }
    }

    /**
     * Writes a backup of the state just before the entry at {@code index}, which {@code raft-node data dump} finds.
     *
     * @param machine a new one, which has that state afterwards
     * @throws IOException saying what to do: if the member runs, the file exists, the state is in a database, the machine fails, or the index is
     *     before the last snapshot or not known to be committed. No file is left then
     */
    public static void writeBefore(Path directory, long index, StateMachine machine, Path file) throws IOException {
        try (OfflineData data = OfflineData.open(directory)) {
            new LogReplay(directory, data).write(requireNonNull(machine, "machine"), index, file);
        }
    }
}
