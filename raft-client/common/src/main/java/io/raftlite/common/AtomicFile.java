package io.raftlite.common;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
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
public final class AtomicFile {
    /** Writes the content of a file. */
    public interface ContentWriter {
        /** Writes to an empty channel, whose file has the name {@code temporary} until it is complete. */
        void write(FileChannel empty, Path temporary) throws IOException;
    }

    private AtomicFile() {}

    /**
     * Writes a new file, or replaces one with {@link StandardCopyOption#REPLACE_EXISTING}.
     *
     * @throws FileAlreadyExistsException if it exists and must not be replaced
     */
    public static void write(Path file, ContentWriter writer, CopyOption... options) throws IOException {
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
        try (TemporaryFile part = TemporaryFile.in(directory, target.getFileName() + ".", ".part")) {
            writeAndRename(part.path(), target, writer, replaces);
        }
    }

    /** Creates or replaces a file with a text, by way of a temporary file in the same directory, which need not exist. */
    public static void replace(Path file, Path temporary, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        ContentWriter writer =
                (empty, _) -> DirectMemory.write(Channels.newOutputStream(empty), bytes, 0, bytes.length);
        writeAndRename(temporary, file.toAbsolutePath(), writer, true);
    }

    private static void writeAndRename(Path temporary, Path target, ContentWriter writer, boolean replaces)
            throws IOException {
        try {
            try (FileChannel channel = FileChannel.open(
                    temporary,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.WRITE)) {
                writer.write(channel, temporary);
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
            Path directory = Objects.requireNonNull(target.getParent());
            try (FileChannel entry = FileChannel.open(directory, StandardOpenOption.READ)) {
                entry.force(true);
            }
        }
    }
}
