package io.raftlite.client.cli;

import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Objects;

/** Writes the output file of a command. An existing file is replaced only with {@code --force}. */
final class TargetFile {
    interface ContentWriter<T> {
        T write(Path target, CopyOption... options) throws IOException;
    }

    private TargetFile() {}

    /** Validates the path before any request is sent, then writes the file. */
    static <T> T write(Path path, boolean mayReplace, ContentWriter<T> writer) throws IOException {
        Path directory = Objects.requireNonNull(path.getParent());
        if (!Files.isDirectory(directory)) {
            throw new UsageException("there is no directory " + directory, "create it, or give another file");
        }
        if (Files.isDirectory(path)) {
            throw new UsageException(path + " is a directory", "give a file in it");
        }
        return replacing(mayReplace, path, writer);
    }

    /** Calls a writer with the option to replace, or without it, and explains its refusal. */
    static <T> T replacing(boolean mayReplace, Path path, ContentWriter<T> writer) throws IOException {
        try {
            return mayReplace ? writer.write(path, StandardCopyOption.REPLACE_EXISTING) : writer.write(path);
        } catch (FileAlreadyExistsException exists) {
            throw exists(exists.getFile() == null ? path : Path.of(exists.getFile()));
        }
    }

    static UsageException exists(Path path) {
        return new UsageException(path + " exists; nothing was done", "give another file, or replace it with --force");
    }
}
