package io.raftlite.node.storage;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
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

    /** Returns the size of a file, or of the files in a tree. A file that is deleted meanwhile counts as empty. */
    public static long bytes(Path tree) {
        return bytes(tree, name -> true);
    }

    /** Returns the size of the files in a tree that have certain names. */
    public static long bytes(Path tree, Predicate<String> names) {
        File[] files = tree.toFile().listFiles();
        if (files == null) {
            return names.test(String.valueOf(tree.getFileName()))
                    ? tree.toFile().length()
                    : 0;
        }
        long bytes = 0;
        for (File file : files) {
            bytes += Files.isSymbolicLink(file.toPath()) ? 0 : bytes(file.toPath(), names);
        }
        return bytes;
    }
}
