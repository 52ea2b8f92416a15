package io.raftlite.node.state;

import io.raftlite.node.storage.DiskReservation;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The files of a directory as one sequence of bytes, which is never written to the sender's disk. Unlike a zip or tar stream, it
 * can be read from any position, so a download resumes. All numbers are big-endian:
 *
 * <pre>
 *   16 bytes  "RAFT-LITE-FILES1"
 *   u32       length of the list
 *   the list  for each file: its path with "/", as by DataOutput.writeUTF, and its u64 size
 *   u32       CRC32C of the list
 *   blocks    each file in blocks of 64 KiB, the last one shorter; after each block its u32 CRC32C
 * </pre>
 *
 * <p>The files must not change. Thread-safe.
 */
public final class Archive {
    /** How many bytes {@link #isArchive} needs. */
    public static final int MAGIC_BYTES = 16;

    static final String MAGIC = "RAFT-LITE-FILES1";
    static final int BLOCK_BYTES = 64 << 10;
    static final int MAX_LIST_BYTES = 8 << 20;

    /** An entry of the list of files. */
    record FileEntry(Path file, long sizeBytes) {}

    private final ByteBuffer header;

    /** The files that are not empty, by the position of their first block in the archive. */
    private final TreeMap<Long, FileEntry> entries = new TreeMap<>();

    private final long sizeBytes;

    /** Lists the files in and below a directory. */
    public Archive(Path directory) throws IOException {
        List<FileEntry> all = new ArrayList<>();
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(list);
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.filter(Files::isRegularFile).sorted().toList()) {
                FileEntry entry = new FileEntry(file, Files.size(file));
                all.add(entry);
                out.writeUTF(directory
                        .relativize(file)
                        .toString()
                        .replace(file.getFileSystem().getSeparator(), "/"));
                out.writeLong(entry.sizeBytes);
            }
        }
        if (list.size() > MAX_LIST_BYTES) {
            throw new IOException("the copy of the database has too many files: " + all.size());
        }
        this.header = ByteBuffer.allocate(MAGIC_BYTES + list.size() + 2 * Integer.BYTES)
                .put(MAGIC.getBytes(StandardCharsets.US_ASCII))
                .putInt(list.size())
                .put(list.toByteArray())
                .putInt(checksum(ByteBuffer.wrap(list.toByteArray())))
                .flip();
        long position = header.limit();
        for (FileEntry entry : all) {
            // The next file takes the position of an empty one.
            entries.put(position, entry);
            position += entry.sizeBytes + Integer.BYTES * ((entry.sizeBytes + BLOCK_BYTES - 1) / BLOCK_BYTES);
        }
        this.sizeBytes = position;
    }

    /** Returns whether the first bytes of a download mark an archive of files, not a plain snapshot. */
    public static boolean isArchive(byte[] first) {
        return MAGIC.equals(new String(first, StandardCharsets.ISO_8859_1));
    }

    static int checksum(ByteBuffer bytes) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.duplicate());
        return (int) checksum.getValue();
    }

    public long sizeBytes() {
        return sizeBytes;
    }

    /**
     * Returns the bytes from a position before the end, up to the end of their block. Each call opens the file, so that
     * downloads share no channel, and a stalled one holds no descriptor.
     */
    public ByteBuffer read(long position) throws IOException {
        if (position < header.limit()) {
            return header.duplicate().position((int) position);
        }
        Map.Entry<Long, FileEntry> at = entries.floorEntry(position);
        FileEntry entry = at.getValue();
        long start = (position - at.getKey()) / (BLOCK_BYTES + Integer.BYTES) * BLOCK_BYTES;
        int length = (int) Math.min(BLOCK_BYTES, entry.sizeBytes - start);
        ByteBuffer block = ByteBuffer.allocate(length + Integer.BYTES).limit(length);
        try (FileChannel file = FileChannel.open(entry.file)) {
            while (block.hasRemaining()) {
                if (file.read(block, start + block.position()) < 0) {
                    throw new EOFException(entry.file + " has changed after it was copied");
                }
            }
        }
        int checksum = checksum(block.flip());
        return block.clear().putInt(length, checksum).position((int)
                ((position - at.getKey()) % (BLOCK_BYTES + Integer.BYTES)));
    }

    /** Writes all bytes, unless the disk needs the {@code space} of the files back meanwhile. */
    void writeTo(OutputStream out, DiskReservation space) throws IOException {
        for (long position = 0; position < sizeBytes; ) {
            space.requireHeadroom();
            ByteBuffer block = read(position);
            out.write(block.array(), block.arrayOffset() + block.position(), block.remaining());
            position += block.remaining();
        }
    }
}
