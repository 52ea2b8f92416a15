package io.raftlite.node.backup;

import io.raftlite.common.DirectMemory;
import io.raftlite.node.storage.DataDirectory;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chunks of a restore in a temporary file: for each its u32 length, its u32 CRC32C, and its bytes. The file need not survive a
 * crash, because the snapshot and the log have the same chunks. One thread appends, and any thread reads earlier chunks.
 *
 * <p>Every failure is an {@link UncheckedIOException}: it concerns this member only, and says nothing about the backup.
 */
final class RestoreSpool {
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    private static final Logger logger = LoggerFactory.getLogger(RestoreSpool.class);
    /** An fsync of the log waits for all earlier writes to the disk, so the spool limits its unsynced bytes. */
    private static final int MAX_UNSYNCED_BYTES = 8 << 20;

    private final Path directory;
    private final FileChannel file;
    private final AtomicInteger users = new AtomicInteger(1);
    private long sizeBytes;
    private long syncedBytes;
    private volatile @Nullable UncheckedIOException failure;

    RestoreSpool(Path directory) {
        this.directory = directory;
        try {
            // On Unix the file has no name from now on, so its space is free after a crash too.
            this.file = FileChannel.open(
                    DataDirectory.createUpload(directory),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException cause) {
            throw fail(cause);
        }
    }

    void append(ByteBuffer chunk) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES)
                .putInt(chunk.remaining())
                .putInt(checksum(chunk))
                .flip();
        try {
            write(header);
            write(chunk);
            if (sizeBytes - syncedBytes >= MAX_UNSYNCED_BYTES) {
                file.force(false);
                syncedBytes = sizeBytes;
            }
        } catch (IOException cause) {
            throw fail(cause);
        }
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            sizeBytes += DirectMemory.transferPart(bytes, part -> file.write(part, sizeBytes));
        }
    }

    /** Returns the chunk whose header is at a position. */
    ByteBuffer read(long position) {
        try {
            ByteBuffer header = read(position, HEADER_BYTES);
            int length = header.getInt();
            if (length >= 0 && length <= RestoreProtocol.CHUNK_BYTES) {
                ByteBuffer chunk = read(position + HEADER_BYTES, length);
                if (checksum(chunk) == header.getInt()) {
                    return chunk;
                }
            }
            throw new IOException("it is damaged at byte " + position);
        } catch (IOException cause) {
            throw fail(cause);
        }
    }

    private ByteBuffer read(long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (DirectMemory.transferPart(bytes, part -> file.read(part, position + bytes.position())) < 0) {
                throw new EOFException("it ends too early");
            }
        }
        return bytes.flip();
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate());
        return (int) checksum.getValue();
    }

    private UncheckedIOException fail(IOException cause) {
        UncheckedIOException local = new UncheckedIOException(
                "the temporary file of a restore in " + directory + " has failed (" + cause
                        + "); free space there or repair the disk, and start the node again",
                cause);
        failure = local;
        return local;
    }

    /** Throws the last failure again, which a state machine may have caught. */
    void rethrowFailure() {
        UncheckedIOException last = failure;
        if (last != null) {
            throw last;
        }
    }

    /** Keeps the file until one more {@link #release}. */
    void retain() {
        users.incrementAndGet();
    }

    void release() {
        if (users.decrementAndGet() == 0) {
            close();
        }
    }

    /** Deletes the file, even if a snapshot still uses it. Thread-safe. */
    void close() {
        try {
            file.close();
        } catch (IOException cause) {
            logger.warn("cannot delete the temporary file of a restore directory={}", directory, cause);
        }
    }
}
