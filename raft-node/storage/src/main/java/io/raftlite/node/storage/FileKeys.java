package io.raftlite.node.storage;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which file each segment and spare file of a directory is, by its {@linkplain BasicFileAttributes#fileKey file key}: the
 * device and the inode. A copy has the same name and content, but another key. Thread-safe, but only one thread at a time calls
 * {@link #requireSameFileAfterWrite}.
 */
final class FileKeys {
    /**
     * The file systems on which a file keeps its key. Others, such as FAT, SMB and some of FUSE, may choose a new key when a file is
     * renamed or leaves the cache.
     */
    private static final Set<String> STABLE = Set.of(
            "apfs",
            "bcachefs",
            "btrfs",
            "ceph",
            "ext2",
            "ext3",
            "ext4",
            "f2fs",
            "hfs",
            "jfs",
            "nfs",
            "nfs4",
            "overlay",
            "tmpfs",
            "ufs",
            "xfs",
            "zfs");

    /** Changes of a directory within one tick of the kernel's clock, 10 ms at most, may leave the same change time. */
    static final long TICK_NANOS = 20_000_000;

    /** What a file system says about its files; tests replace it. */
    interface Source {
        Source SYSTEM = new Source() {};

        /** Returns null if the file system has no keys, as on Windows. */
        default @Nullable Object key(Path file) throws IOException {
            return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        }

        /**
         * Returns a value that differs after a directory was replaced, or a name in it has changed; null if there is none. It has the
         * change time, because rsync and {@code cp -a} restore the modification time.
         */
        default @Nullable Object version(Path directory) throws IOException {
            try {
                return Platform.IS_WINDOWS ? null : Files.readAttributes(directory, "unix:fileKey,ctime");
            } catch (UnsupportedOperationException notUnix) {
                return null;
            }
        }

        default String type(Path file) throws IOException {
            return Files.getFileStore(file).type();
        }
    }

    private final Path directory;
    private final Source source;
    private final Map<String, Object> keys = new ConcurrentHashMap<>();

    private @Nullable Object version;
    private long versionSeenNanos;
    /** Whether the file was checked a tick after {@link #version} was first seen, so that every later change gives another version. */
    private boolean isVersionChecked;

    FileKeys(Path directory, Source source) {
        this.directory = directory;
        this.source = source;
    }

    /** Remembers a file that is about to be opened, unless its name is known. */
    void remember(String name) throws IOException {
        Object key = readIfUnknown(name);
        if (key != null) {
            keys.putIfAbsent(name, key);
        }
    }

    /** Returns the key of a file that should be remembered, and is not yet; otherwise null. */
    @Nullable
    Object readIfUnknown(String name) throws IOException {
        boolean isTracked = SegmentHeader.isFileName(name) || SpareFiles.isTemporary(name);
        return isTracked && !isKnown(name) ? source.key(directory.resolve(name)) : null;
    }

    /** Remembers a key if the file still has it. Returns false if not, or if another thread has remembered another key. */
    boolean rememberIfUnchanged(String name, Object key) throws IOException {
        return key.equals(source.key(directory.resolve(name))) && key.equals(keys.computeIfAbsent(name, _ -> key));
    }

    void forget(String name) {
        keys.remove(name);
    }

    void rename(String from, String to) {
        Object key = keys.remove(from);
        if (key == null) {
            keys.remove(to);
        } else {
            keys.put(to, key);
        }
    }

    boolean isKnown(String name) {
        return keys.containsKey(name);
    }

    /** See {@link Disk#requireSameFile}. It takes one system call, and no file descriptor. */
    void requireSameFile(String name) throws IOException {
        Path file = directory.resolve(name);
        Object known = keys.get(name);
        Object found = source.key(file);
        if (known == null || known.equals(found)) {
            return;
        }
        if (hasStableKeys(file)) {
            throw new ReplacedFileException(file);
        }
        forget(name);
    }

    /**
     * See {@link Disk#requireSameFileAfterWrite}. It reads the attributes of the file only if its directory has changed: after each such
     * read, Linux since 6.13 gives the next write a new timestamp, and the fsync may then have to write the inode too.
     */
    void requireSameFileAfterWrite(String name, long nowNanos) throws IOException {
        Object found = source.version(directory);
        if (found == null) {
            return;
        }
        if (!found.equals(version)) {
            version = found;
            versionSeenNanos = nowNanos;
            isVersionChecked = false;
        }
        if (!isVersionChecked) {
            requireSameFile(name);
            isVersionChecked = nowNanos - versionSeenNanos >= TICK_NANOS;
        }
    }

    /** Reads the table of mounts, so it is called only after a key has changed. */
    private boolean hasStableKeys(Path file) {
        try {
            return STABLE.contains(source.type(file));
        } catch (IOException unknown) {
            // A needless halt is better than a lost write.
            return true;
        }
    }
}
