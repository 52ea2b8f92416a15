package io.raftlite.node.storage;

import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a directory, which ignores all changes of a recovery. It shows the segments of a group as they will
 * be after the next checkpoint of the {@link SharedLog}.
 */
final class DryRunDisk implements Disk {
    private final FileDisk disk;
    private final Map<String, List<SegmentWrite>> pending;

    DryRunDisk(FileDisk disk, List<SegmentWrite> pending) {
        this.disk = disk;
        this.pending = pending.stream()
                .collect(Collectors.groupingBy(write -> write.segmentId().fileName()));
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    @Override
    public Instant writtenAt(String name) throws IOException {
        return disk.writtenAt(name);
    }

    @Override
    public File open(String name) throws IOException {
        return new DryRunFile(disk.openToRead(name), pending.getOrDefault(name, List.of()));
    }

    @Override
    public File reserve(String name, long sizeBytes) {
        return new DryRunFile(null, List.of());
    }

    @Override
    public File create(String name) {
        return new DryRunFile(null, List.of());
    }

    @Override
    public void rename(String from, String to) {}

    @Override
    public void delete(String name) {}

    @Override
    public void fsyncDirectory() {}

    /**
     * A file that discards what is written.
     *
     * @param file null for a new one, which is empty
     */
    private record DryRunFile(@Nullable File file, List<SegmentWrite> writes) implements File {
        @Override
        public long sizeBytes() throws IOException {
            return file == null ? 0 : file.sizeBytes();
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            if (file == null) {
                throw new EOFException("the file is empty");
            }
            ByteBuffer part = into.slice();
            file.read(position, into);
            writes.forEach(write -> write.copyInto(position, part));
        }

        @Override
        public void write(long position, ByteBuffer from) {}

        @Override
        public void truncate() {}

        @Override
        public void fsync() {}

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }
    }
}
