package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Frees the blocks of a large snapshot in steps. A file system may hold every fsync of the log while it frees a file, for about a
 * millisecond for each megabyte. Thread-safe.
 *
 * <p>A file is truncated only if it has durably lost its only name, and the node does not read it. So neither a crash, a download
 * nor an operator's hard link finds a part of a snapshot.
 */
final class GradualDeletion {
    static final long STEP_BYTES = 4 << 20;

    private static final Logger logger = LoggerFactory.getLogger(GradualDeletion.class);

    private final Path directory;
    private final Map<String, Integer> handles = new ConcurrentHashMap<>();

    GradualDeletion(Path directory) {
        this.directory = directory;
    }

    /** Counts a handle before its file is opened, so that no deletion fits between the two. Run the result once, at its end. */
    Runnable countHandle(String name) {
        handles.merge(name, 1, Integer::sum);
        return () -> handles.computeIfPresent(name, (same, count) -> count == 1 ? null : count - 1);
    }

    void delete(Disk disk, String name) throws IOException {
        try (FileChannel file = openIfLargeAndUnshared(directory.resolve(name))) {
            disk.delete(name);
            if (file != null && !handles.containsKey(name)) {
                disk.fsyncDirectory();
                shrink(file);
            }
        }
    }

    private static @Nullable FileChannel openIfLargeAndUnshared(Path file) {
        try {
            return Files.size(file) > STEP_BYTES
                            && Files.readAttributes(file, "unix:nlink").containsValue(1)
                    ? FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)
                    : null;
        } catch (IOException | UnsupportedOperationException unknown) {
            // The file is a symbolic link or gone, no descriptor is left, or this is Windows.
            return null;
        }
    }

    private static void shrink(FileChannel file) {
        try {
            for (long size = file.size() - STEP_BYTES; size > 0; size -= STEP_BYTES) {
                file.truncate(size);
            }
        } catch (IOException refused) {
            logger.debug("the rest of a deleted snapshot is freed at once", refused);
        }
    }
}
