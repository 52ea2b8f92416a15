package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;

/**
 * The operations on a directory that the log needs, so that tests can run it on a disk that fails or loses writes.
 *
 * <p>Writes survive a crash only after an fsync: the content of a file after {@link File#fsync}, its name after {@link
 * #fsyncDirectory}. Before that, a crash may keep any part of them.
 */
interface Disk {
    /** Large files get an fsync after this many bytes, because an fsync of the log waits for all earlier writes. */
    int MAX_UNSYNCED_BYTES = 1 << 20;

    /** An open file. */
    interface File extends AutoCloseable {
        long sizeBytes() throws IOException;

        /** Fills the rest of the buffer from {@code position} on; fails if the file ends before. */
        void read(long position, ByteBuffer into) throws IOException;

        /** Returns {@code length} bytes from {@code position} on; fails if the file ends before. */
        default ByteBuffer read(long position, long length) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(length));
            read(position, bytes);
            return bytes.flip();
        }

        /**
         * Writes the remaining bytes of the buffer at {@code position}: within the reserved space, or at the end of a
         * file that was {@link #create created} to grow.
         */
        void write(long position, ByteBuffer from) throws IOException;

        /** Truncates the file to length 0. */
        void truncate() throws IOException;

        /** Makes all writes durable. A failure is final: the written data may be lost. */
        void fsync() throws IOException;

        /** May close the file descriptor; the next use reopens the file under {@code name}. */
        default void releaseDescriptor(String name) throws IOException {}

        @Override
        void close() throws IOException;
    }

    /** Returns the names of all files, sorted. */
    List<String> list() throws IOException;

    /** Returns when a file was last written, by the clock of this machine. */
    Instant writtenAt(String name) throws IOException;

    /**
     * Creates a file of {@code sizeBytes} zeroes that are allocated on the disk, so that later writes need no more
     * space and change no metadata.
     *
     * @throws DiskFullException if there is no space; the file is deleted then
     */
    File reserve(String name, long sizeBytes) throws IOException;

    /** Creates an empty file that grows when it is written, and replaces one with that name. */
    File create(String name) throws IOException;

    /**
     * Opens an existing file.
     *
     * @throws ReplacedFileException as {@link #requireSameFile} does
     */
    File open(String name) throws IOException;

    /** Opens the file that has this name now for reading, even if it has replaced another file. */
    default File openCopy(String name) throws IOException {
        return open(name);
    }

    /**
     * Checks that a file exists, and that a segment or spare file is still the one that this object has created or opened first.
     *
     * @throws java.nio.file.NoSuchFileException if no file has the name
     * @throws ReplacedFileException if another file has it
     */
    default void requireSameFile(String name) throws IOException {
        var _ = writtenAt(name);
    }

    /** Like {@link #requireSameFile} for the current segment, but cheap enough for each fsync. Does nothing on Windows. */
    default void requireSameFileAfterWrite(String name) throws IOException {
        requireSameFile(name);
    }

    /** Renames a file atomically, and replaces one with the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Like {@link #delete}, but a large file delays no fsync for long. Its readers must have {@link #open opened} it by this name. */
    default void deleteGradually(String name) throws IOException {
        delete(name);
    }

    /** Makes the creation, renaming and deletion of files durable. */
    void fsyncDirectory() throws IOException;
}
