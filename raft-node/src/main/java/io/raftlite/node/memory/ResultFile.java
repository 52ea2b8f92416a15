package io.raftlite.node.memory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file for the stored results that do not fit into the heap. It is never fsynced, because a restart gets them from
 * snapshots and logs. All groups share it, so that it takes one file descriptor. Thread-safe.
 */
public final class ResultFile {
    private static final Logger logger = LoggerFactory.getLogger(ResultFile.class);

    /** Space is allocated in multiples of this, so that similar results fit into each other's gaps. */
    private static final int BLOCK_BYTES = 256;

    private static final int COPY_BYTES = 64 << 10;

    /** The file is truncated when so much is free at its end. */
    private static final long SLACK_BYTES = 1 << 20;

    /** Creates an empty file, which the next start removes. */
    public interface Creator {
        Path create() throws IOException;
    }

    /** Where a result is. */
    record Extent(long position, int length, int checksum) {}

    private record Gap(long position, long length) {}

    private final String name;
    private final NavigableMap<Long, Gap> gapsByPosition = new TreeMap<>();
    private final NavigableSet<Gap> gapsByLength =
            new TreeSet<>(Comparator.comparingLong(Gap::length).thenComparingLong(Gap::position));

    /** Null if there may be no file, or no longer. */
    private @Nullable Creator creator;
    /** Not a channel, which an interrupt of one group's state machine would close for all groups. */
    private @Nullable RandomAccessFile file;

    private @Nullable Path undeleted;
    /** The end of the last extent in use. */
    private long end;

    private long fileBytes;
    private boolean isFailing;

    /** Creates the file when it is first needed; without a creator, for a node without a disk, it takes no result. */
    public ResultFile(String name, Optional<Creator> creator) {
        this.name = name;
        this.creator = creator.orElse(null);
    }

    /** Writes the remaining bytes of a result; returns empty if that is not possible. */
    synchronized Optional<Extent> write(ByteBuffer result) {
        Creator source = creator;
        if (source == null) {
            return Optional.empty();
        }
        int length = result.remaining();
        long position = allocate(rounded(length));
        try {
            RandomAccessFile out = open(source);
            out.seek(position);
            CRC32C checksum = new CRC32C();
            byte[] part = new byte[Math.min(length, COPY_BYTES)];
            for (ByteBuffer rest = result.duplicate(); rest.hasRemaining(); ) {
                int count = Math.min(part.length, rest.remaining());
                rest.get(part, 0, count);
                checksum.update(part, 0, count);
                out.write(part, 0, count);
            }
            isFailing = false;
            return Optional.of(new Extent(position, length, (int) checksum.getValue()));
        } catch (IOException failure) {
            if (!isFailing) {
                logger.warn("{} [DISK] cannot move stored results out of the heap: {}", name, failure.toString());
            }
            isFailing = true;
            free(new Extent(position, length, 0));
            return Optional.empty();
        }
    }

    private RandomAccessFile open(Creator source) throws IOException {
        if (file == null) {
            Path path = undeleted == null ? source.create() : undeleted;
            undeleted = path;
            file = new RandomAccessFile(path.toFile(), "rw");
            delete();
        }
        return file;
    }

    /** Removes the name of the file, so that not even a crash leaves it behind. */
    private void delete() {
        try {
            if (undeleted != null) {
                Files.deleteIfExists(undeleted);
                undeleted = null;
            }
        } catch (IOException isOpen) {
            // Windows deletes the file only after it is closed.
            logger.debug("cannot delete a temporary file yet file={}", undeleted);
        }
    }

    private static long rounded(int length) {
        return ((long) length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
    }

    /** Takes the smallest gap that is large enough, or else space at the end. */
    private long allocate(long length) {
        Gap gap = gapsByLength.ceiling(new Gap(0, length));
        if (gap == null) {
            end += length;
            fileBytes = Math.max(fileBytes, end);
            return end - length;
        }
        remove(gap);
        if (gap.length > length) {
            add(new Gap(gap.position + length, gap.length - length));
        }
        return gap.position;
    }

    synchronized byte[] read(Extent extent) throws IOException {
        if (file == null) {
            throw new IOException("the file of stored results is closed");
        }
        byte[] bytes = new byte[extent.length];
        file.seek(extent.position);
        file.readFully(bytes);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes);
        if ((int) checksum.getValue() != extent.checksum) {
            throw new IOException(
                    "the disk has changed a stored result in a temporary file; check it, and restart the node");
        }
        return bytes;
    }

    /** Frees an extent, and merges it with the gaps around it. */
    synchronized void free(Extent extent) {
        long from = extent.position;
        long to = from + rounded(extent.length);
        Map.Entry<Long, Gap> before = gapsByPosition.lowerEntry(from);
        if (before != null && before.getKey() + before.getValue().length == from) {
            from = before.getKey();
            remove(before.getValue());
        }
        Gap after = gapsByPosition.get(to);
        if (after != null) {
            to += after.length;
            remove(after);
        }
        if (to < end) {
            add(new Gap(from, to - from));
        } else {
            end = from;
            truncate();
        }
    }

    private void truncate() {
        try {
            if (file != null && fileBytes - end > SLACK_BYTES) {
                file.setLength(end);
                fileBytes = end;
            }
        } catch (IOException failure) {
            logger.debug("cannot truncate the file of stored results", failure);
        }
    }

    private void add(Gap gap) {
        gapsByPosition.put(gap.position, gap);
        gapsByLength.add(gap);
    }

    private void remove(Gap gap) {
        gapsByPosition.remove(gap.position);
        gapsByLength.remove(gap);
    }

    /** Returns the size of the file, with its gaps. */
    synchronized long sizeBytes() {
        return fileBytes;
    }

    synchronized void close() {
        creator = null;
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException failure) {
            logger.debug("cannot close the file of stored results", failure);
        }
        file = null;
        delete();
    }
}
