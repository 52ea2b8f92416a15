package io.raftlite.node.state;

import io.raftlite.node.state.Archive.FileEntry;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Writes the bytes of an {@link Archive} straight into its files. Used by one thread at a time. */
public final class ArchiveUnpacker implements Closeable {
    /** The bytes are not an intact archive. Any other {@link IOException} is a failure of the local disk. */
    static final class DamagedException extends IOException {
        DamagedException(String reason) {
            super("the files of the database are damaged: " + reason);
        }
    }

    /** An fsync of the log waits for all earlier writes to the disk, so unpacking limits its unsynced bytes. */
    private static final int MAX_UNSYNCED_BYTES = 4 << 20;

    private final Path directory;
    private final Queue<FileEntry> entries = new ArrayDeque<>();

    /** Collects the next part: the length of the list, the list, or a block. */
    private ByteBuffer part = ByteBuffer.allocate(Integer.BYTES);

    private boolean hasLength;
    private boolean hasList;
    private @Nullable FileChannel file;
    private long leftBytes;
    private boolean hasStream;

    /** Creates an unpacker, which expects the bytes after the archive's magic. */
    public ArchiveUnpacker(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
    }

    /** Writes all remaining bytes of the buffer. */
    public void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (hasList && file == null) {
                throw new DamagedException("there are bytes after the last one");
            }
            int count = Math.min(bytes.remaining(), part.remaining());
            part.put(bytes.slice(bytes.position(), count));
            bytes.position(bytes.position() + count);
            if (!part.hasRemaining()) {
                processPart();
            }
        }
    }

    private void processPart() throws IOException {
        if (!hasLength) {
            int length = part.getInt(0);
            if (length < 0 || length > Archive.MAX_LIST_BYTES) {
                throw new DamagedException("their list claims " + length + " bytes");
            }
            hasLength = true;
            part = ByteBuffer.allocate(length + Integer.BYTES);
            return;
        }
        ByteBuffer content = part.slice(0, part.limit() - Integer.BYTES);
        if (Archive.checksum(content) != part.getInt(content.limit())) {
            throw new DamagedException("a checksum is wrong");
        }
        if (file == null) {
            readList(content.limit());
            hasList = true;
            part = ByteBuffer.allocate(Archive.BLOCK_BYTES + Integer.BYTES);
        } else {
            leftBytes -= content.remaining();
            while (content.hasRemaining()) {
                file.write(content);
            }
            if (file.position() % MAX_UNSYNCED_BYTES == 0) {
                file.force(false);
            }
        }
        while (leftBytes == 0 && openNext()) {
            // An empty file has no block.
        }
        part.clear().limit((int) Math.min(Archive.BLOCK_BYTES, leftBytes) + Integer.BYTES);
    }

    private void readList(int length) throws DamagedException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(part.array(), 0, length));
        Set<Path> files = new HashSet<>();
        Set<Path> directories = new HashSet<>(Set.of(directory));
        try {
            while (in.available() > 0) {
                FileEntry entry = new FileEntry(directory.resolve(in.readUTF()).normalize(), in.readLong());
                if (entry.sizeBytes() < 0 || !entry.file().startsWith(directory) || !files.add(entry.file())) {
                    throw new IOException("it has the file " + entry.file());
                }
                for (Path above = entry.file().getParent(); above != null; above = above.getParent()) {
                    directories.add(above);
                }
                entries.add(entry);
                hasStream |= entry.file().equals(directory.resolve(StateDirectory.STREAM));
            }
            if (!Collections.disjoint(files, directories)) {
                throw new IOException("a file has the name of a directory");
            }
        } catch (IOException | InvalidPathException wrong) {
            throw new DamagedException("their list is invalid: " + wrong.getMessage());
        }
    }

    private boolean openNext() throws IOException {
        if (file != null) {
            file.force(true);
        }
        close();
        FileEntry next = entries.poll();
        if (next == null) {
            return false;
        }
        Files.createDirectories(next.file().getParent());
        file = FileChannel.open(
                next.file(), StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE);
        leftBytes = next.sizeBytes();
        return true;
    }

    /** Returns whether the list of files has arrived, and shows that the state is a stream, from which a database is built. */
    public boolean hasStream() {
        return hasStream;
    }

    /** Checks that every file is complete, and makes their names durable. */
    public void finish() throws IOException {
        if (!hasList || file != null) {
            throw new DamagedException("they are incomplete");
        }
        StateDirectory.syncDirectories(directory);
    }

    @Override
    public void close() throws IOException {
        FileChannel open = file;
        file = null;
        if (open != null) {
            open.close();
        }
    }
}
