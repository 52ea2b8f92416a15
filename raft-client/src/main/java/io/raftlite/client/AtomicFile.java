package io.raftlite.client;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Objects;

/** Writes a file that appears only when it is complete and on disk. */
final class AtomicFile {
    /** Writes the content of a file. */
    interface ContentWriter {
        void write(FileChannel empty) throws IOException;
    }

    private AtomicFile() {}

    /**
     * Writes a new file, or replaces one with {@link StandardCopyOption#REPLACE_EXISTING}.
     *
     * @throws FileAlreadyExistsException if it exists and must not be replaced
     */
    static void write(Path file, ContentWriter writer, CopyOption... options) throws IOException {
        boolean replaces = List.of(options).contains(StandardCopyOption.REPLACE_EXISTING);
        Path target = file.toAbsolutePath();
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
            if (!replaces) {
                throw new FileAlreadyExistsException(file.toString());
            }
            if (!Files.isRegularFile(target)) {
                throw new FileSystemException(file.toString(), null, "is not a regular file, and is not replaced");
            }
        }
        Path directory = Objects.requireNonNull(target.getParent());
        Path temporary = Files.createTempFile(directory, target.getFileName() + ".", ".part");
        try {
            try (FileChannel channel = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                writer.write(channel);
                channel.force(true);
            }
            if (replaces) {
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            } else {
                Files.move(temporary, target);
            }
        } finally {
            Files.deleteIfExists(temporary);
        }
        // Java cannot open a directory on Windows.
        if (!Platform.IS_WINDOWS) {
            try (FileChannel entry = FileChannel.open(directory, StandardOpenOption.READ)) {
                entry.force(true);
            }
        }
    }
}
