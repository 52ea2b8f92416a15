package io.raftlite.common;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A file for users' data, which only its owner can read. Write into it: a file that replaces it has other permissions. */
public record TemporaryFile(Path path) implements Closeable {
    private static final Set<TemporaryFile> OPEN = ConcurrentHashMap.newKeySet();

    /** Creates an empty file in the temporary directory. */
    public static TemporaryFile create(String suffix) throws IOException {
        return in(Path.of(System.getProperty("java.io.tmpdir")), "raft-client", suffix);
    }

    public static TemporaryFile in(Path directory, String prefix, String suffix) throws IOException {
        TemporaryFile file = new TemporaryFile(Files.createTempFile(directory, prefix, suffix));
        OPEN.add(file);
        return file;
    }

    /** Deletes the files that are still open. A program calls it at its exit, because a signal skips {@link #close}. */
    public static void deleteAll() {
        OPEN.forEach(file -> file.path.toFile().delete());
    }

    @Override
    public void close() throws IOException {
        OPEN.remove(this);
        Files.deleteIfExists(path);
    }
}
