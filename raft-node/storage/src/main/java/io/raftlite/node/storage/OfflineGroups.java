package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Inspects the directory of a stopped node with groups, one group at a time. While it is open, the node cannot start. */
public final class OfflineGroups implements AutoCloseable {
    /** What is done with the data of one group. */
    public interface Action {
        void run(String group, OfflineData data) throws IOException;
    }

    private final Path directory;
    private final Optional<OfflineData> sharedLog;

    private OfflineGroups(Path directory, Optional<OfflineData> sharedLog) {
        this.directory = directory;
        this.sharedLog = sharedLog;
    }

    /**
     * Reads the shared log of a node.
     *
     * @throws StorageException if the node runs, or that log cannot be read; the message says what to do
     */
    public static OfflineGroups open(Path directory) throws StorageException {
        Path shared = directory.resolve(SharedLog.NAME);
        return new OfflineGroups(
                directory, isUnused(shared) ? Optional.empty() : Optional.of(OfflineData.open(shared)));
    }

    /** Returns the shared log. Groups that were closed are complete without it. */
    public Optional<OfflineData> sharedLog() {
        return sharedLog;
    }

    /** Runs an action for each group, and returns those for which it has failed. A failure does not stop the others. */
    public List<String> forEach(Action action, BiConsumer<String, String> onFailure) throws IOException {
        List<String> failed = new ArrayList<>();
        for (String group : GroupsDirectory.names(directory)) {
            Path own = GroupsDirectory.of(directory, group);
            if (isUnused(own)) {
                continue;
            }
            try (OfflineData data = OfflineData.open(own, sharedLog)) {
                action.run(group, data);
            } catch (IOException | IllegalArgumentException failure) {
                failed.add(group);
                onFailure.accept(group, String.valueOf(failure.getMessage()));
            }
        }
        return failed;
    }

    /** Returns whether a directory is missing, or its creation was interrupted; a start would create it again. */
    public static boolean isUnused(Path directory) {
        if (!Files.isDirectory(directory) || Files.exists(directory.resolve(IdentityFile.NAME))) {
            return !Files.isDirectory(directory);
        }
        try {
            var _ = DataDirectory.requireUnused(new DryRunDisk(new FileDisk(directory), List.of()));
            return true;
        } catch (IOException used) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (sharedLog.isPresent()) {
            sharedLog.get().close();
        }
    }
}
