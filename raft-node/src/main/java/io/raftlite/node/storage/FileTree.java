package io.raftlite.node.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.stream.Stream;

/** Deletes and measures directories recursively. */
public final class FileTree {
    private FileTree() {}

    /** Deletes a tree, if it exists. */
    public static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> tree = Files.walk(directory)) {
                for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (UncheckedIOException unlisted) {
                throw Objects.requireNonNull(unlisted.getCause());
            }
        }
    }

    /** Returns the size of the files in a tree; 0 if it cannot be listed. */
    static long bytes(Path directory) {
        try (Stream<Path> tree = Files.walk(directory)) {
            return tree.filter(file -> !Files.isDirectory(file))
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        } catch (IOException | UncheckedIOException unlisted) {
            return 0;
        }
    }
}
