package io.raftlite.node.storage;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/**
 * The whole disk of a simulated machine: a tree of directories, each a {@link MemoryDisk}. A power loss hits all of them at
 * once, and a directory whose name was not durable is gone with everything in it.
 *
 * <p>It fails with the messages of the system, so that the production code must tell a full disk from a broken one.
 */
public final class MemoryVolume {
    /** The sizes of a node's logs, and the longest time between two checkpoints. */
    public record Sizes(long sharedSegmentBytes, long segmentBytes, long checkpointBytes, Duration pause) {}

    /** @param opens how many files had been opened by then */
    private record Beginning(OpenFile writer, long opens) {}

    private static final Path ROOT = Path.of("/");
    public static final Path DATA = ROOT.resolve("data");
    private static final long NEVER = Long.MAX_VALUE;

    private final MemoryDisk root = new MemoryDisk();

    /** The directories that were looked up since one has last moved or vanished. */
    private final Map<Path, MemoryDisk> found = new HashMap<>();

    /** For each file, the last write of its first byte. */
    private final Map<Object, Beginning> beginnings = new HashMap<>();

    private final Random random;
    private final Consumer<Path> syncing;
    private Consumer<Path> accessing = file -> {};
    private Runnable crash = () -> {};

    /** The number of the process that may use this disk; the open files of earlier ones fail. */
    private long process;

    private long opens;
    private Optional<Path> staleWrite = Optional.empty();

    private long changesToCrash = NEVER;
    private long changesToFull = NEVER;
    private long changesToShortage = NEVER;
    private long syncsToFailure = NEVER;
    private long writesToFailure = NEVER;
    private int snapshotsToFail;
    private double shortages;
    private boolean lacksDescriptors;
    private boolean wasShort;
    private boolean wasEverFull;
    private boolean hasFailed;
    private boolean hasFailedSync;

    /** @param syncing is called before each fsync of a file, and may let other threads run */
    public MemoryVolume(long seed, Consumer<Path> syncing) {
        this.random = new Random(seed);
        this.syncing = syncing;
    }

    /** Opens the production directory of a node's groups; its file operations must be redirected to a volume. */
    public static GroupsDirectory openGroups(String node, Sizes sizes) throws StorageException {
        return GroupsDirectory.open(
                DATA,
                node,
                new GroupsDirectory.Sizes(
                        sizes.sharedSegmentBytes,
                        sizes.segmentBytes / 2,
                        sizes.segmentBytes,
                        sizes.checkpointBytes,
                        Long.MAX_VALUE,
                        sizes.pause));
    }

    /** Opens the production directory of a node without groups. */
    public static DataDirectory openPlain(Birth birth, String node, Sizes sizes) throws StorageException {
        return DataDirectory.open(DATA, birth, node, sizes.segmentBytes, sizes.segmentBytes, null);
    }

    /** Returns whether a file belongs to a group, and not to the shared log. */
    public static boolean isOfGroup(Path file) {
        return !file.startsWith(DATA.resolve(SharedLog.NAME));
    }

    /** Sets what is called before each open and each write, and may let other threads run. */
    public void beforeAccess(Consumer<Path> listener) {
        accessing = listener;
    }

    /** Runs {@code end} instead of the change after the next {@code changes}; it must call {@link #endProcess}. */
    public void crashAfter(long changes, Runnable end) {
        changesToCrash = changes;
        crash = end;
    }

    /** Has no space after this many more changes, even for writes to reserved space and for an fsync. */
    public void fill(long changes) {
        changesToFull = changes;
    }

    /** Has no space for one change, after this many others. */
    public void fillOnce(long changes) {
        changesToShortage = changes;
    }

    /** Refuses to open files. */
    public void exhaustDescriptors() {
        lacksDescriptors = true;
    }

    /** Lets single operations find no space or no file descriptor, with this probability. */
    public void shortages(double probability) {
        shortages = probability;
    }

    /** Has space and file descriptors again. */
    public void free() {
        changesToFull = NEVER;
        lacksDescriptors = false;
    }

    /** Fails one fsync, after this many others. Any part of its data stays in the cache and never reaches the disk. */
    public void failSync(long others) {
        syncsToFailure = others;
    }

    /** Fails one write, after this many others. */
    public void failWrite(long others) {
        writesToFailure = others;
    }

    /** Fails a write of each of the next snapshots. The other files keep working. */
    public void failSnapshots(int count) {
        snapshotsToFail = count;
    }

    /** Ends all faults, and cancels the planned ones. */
    public void calm() {
        free();
        shortages = 0;
        changesToShortage = NEVER;
        changesToCrash = NEVER;
        syncsToFailure = NEVER;
        writesToFailure = NEVER;
        snapshotsToFail = 0;
    }

    /** Returns whether the current process has lacked space or a file descriptor. */
    public boolean wasShort() {
        return wasShort;
    }

    /** Returns whether any process has lacked space. */
    public boolean wasEverFull() {
        return wasEverFull;
    }

    /** Returns whether a write or an fsync of the current process has failed. */
    public boolean hasFailed() {
        return hasFailed;
    }

    /** Returns whether an fsync of the current process has failed. */
    public boolean hasFailedSync() {
        return hasFailedSync;
    }

    /**
     * Returns the path by which a file was opened, if another thread has then begun that file anew, and the first one has still written
     * to it. Most such writes are overwritten before anybody reads them, so their damage is much rarer than the fault.
     */
    public Optional<Path> staleWrite() {
        return staleWrite;
    }

    /** Closes the files of the process. What it has written stays in the cache, until a {@link #losePower}. */
    public void endProcess() {
        process++;
        beginnings.clear();
        changesToCrash = NEVER;
        wasShort = false;
        hasFailed = false;
        hasFailedSync = false;
    }

    /** Loses or tears what was not durable, in all directories. */
    public void losePower() {
        losePower(root);
        found.clear();
    }

    private void losePower(MemoryDisk directory) {
        directory.crash(random);
        for (String name : directory.list()) {
            MemoryDisk below = directory.subdirectory(name);
            if (below != null) {
                losePower(below);
            }
        }
    }

    public boolean exists(Path path) {
        MemoryDisk parent = path.equals(ROOT) ? null : find(path.getParent());
        return path.equals(ROOT) || (parent != null && parent.has(name(path)));
    }

    public boolean isDirectory(Path path) {
        return find(path) != null;
    }

    public void createDirectories(Path directory) throws IOException {
        if (!isDirectory(directory)) {
            createDirectories(directory.getParent());
            change();
            directory(directory.getParent()).createDirectory(name(directory));
        }
    }

    public List<String> list(Path directory) throws IOException {
        requireDescriptor(directory);
        return directory(directory).list();
    }

    /** Returns a path and all paths below it, parents first. No fault applies. */
    public List<Path> tree(Path path) {
        List<Path> all = new ArrayList<>(List.of(path));
        if (isDirectory(path)) {
            find(path).list().forEach(name -> all.addAll(tree(path.resolve(name))));
        }
        return all;
    }

    /** Returns the content of a file. No fault applies. */
    public byte[] bytes(Path file) throws NoSuchFileException {
        if (!exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        return directory(file.getParent()).bytes(name(file));
    }

    /** Returns what identifies a file, also after a rename. No fault applies. */
    public Object fileKey(Path file) throws NoSuchFileException {
        if (!exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        return directory(file.getParent()).key(name(file));
    }

    /** Cuts a file durably, or deletes it for a negative size. No fault applies. */
    public void damage(Path file, long keptBytes) {
        try {
            MemoryDisk directory = directory(file.getParent());
            byte[] content = bytes(file);
            directory.delete(name(file));
            if (keptBytes >= 0) {
                Disk.File rest = directory.create(name(file));
                rest.write(0, ByteBuffer.wrap(content, 0, (int) Math.min(keptBytes, content.length)));
                rest.fsync();
            }
            directory.fsyncDirectory();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Flips a bit of a file in place, in the cache and on the disk. No fault applies. */
    public void flip(Path file, int offset, int bit) {
        find(file.getParent()).flip(name(file), offset, bit);
    }

    /** Returns a volume with the files of this one, as an image of the machine has them. No fault applies. */
    public MemoryVolume copy(long seed, Consumer<Path> syncingOfCopy) {
        MemoryVolume copy = new MemoryVolume(seed, syncingOfCopy);
        copy(root, copy.root);
        return copy;
    }

    private static void copy(MemoryDisk from, MemoryDisk to) {
        try {
            for (String name : from.list()) {
                if (from.subdirectory(name) != null) {
                    to.createDirectory(name);
                    copy(from.subdirectory(name), to.subdirectory(name));
                } else {
                    Disk.File file = to.create(name);
                    file.write(0, ByteBuffer.wrap(from.bytes(name)));
                    file.fsync();
                }
            }
            to.fsyncDirectory();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    public void move(Path from, Path to) throws IOException {
        requireEmpty(to);
        change();
        found.clear();
        if (from.getParent().equals(to.getParent())) {
            directory(from.getParent()).rename(name(from), name(to));
        } else {
            directory(from.getParent()).move(name(from), directory(to.getParent()), name(to));
        }
    }

    public boolean delete(Path file) throws IOException {
        if (!exists(file)) {
            return false;
        }
        requireEmpty(file);
        change();
        found.remove(file);
        directory(file.getParent()).delete(name(file));
        return true;
    }

    private void requireEmpty(Path path) throws DirectoryNotEmptyException {
        if (isDirectory(path) && !find(path).list().isEmpty()) {
            throw new DirectoryNotEmptyException(path.toString());
        }
    }

    /** Opens a file or a directory. */
    public FileChannel open(Path path, boolean creates, boolean truncates) throws IOException {
        accessing.accept(path);
        requireDescriptor(path);
        if (isDirectory(path)) {
            return new MemoryChannel(new OpenFile(path, directory(path), null));
        }
        MemoryDisk parent = directory(path.getParent());
        if (creates && !exists(path)) {
            change();
            return new MemoryChannel(new OpenFile(path, parent, parent.create(name(path))));
        }
        OpenFile file = new OpenFile(path, parent, parent.open(name(path)));
        if (truncates) {
            file.truncate();
        }
        return new MemoryChannel(file);
    }

    private MemoryDisk directory(Path path) throws NoSuchFileException {
        MemoryDisk directory = find(path);
        if (directory == null) {
            throw new NoSuchFileException(path.toString());
        }
        return directory;
    }

    private MemoryDisk find(Path path) {
        MemoryDisk directory = path.equals(ROOT) ? root : found.get(path);
        if (directory == null) {
            MemoryDisk parent = find(path.getParent());
            directory = parent == null ? null : parent.subdirectory(name(path));
            if (directory != null) {
                found.put(path, directory);
            }
        }
        return directory;
    }

    private static String name(Path path) {
        return path.getFileName().toString();
    }

    private void requireDescriptor(Path path) throws FileSystemException {
        if (lacksDescriptors || random.nextDouble() < shortages) {
            wasShort = true;
            throw new FileSystemException(path.toString(), null, "Too many open files");
        }
    }

    private void change() throws IOException {
        crashIfDue();
        takeSpace();
    }

    private void crashIfDue() throws IOException {
        if (changesToCrash-- == 0) {
            crash.run();
            throw ended();
        }
    }

    private void takeSpace() throws IOException {
        if (changesToShortage-- == 0 || changesToFull == 0 || random.nextDouble() < shortages) {
            wasShort = true;
            wasEverFull = true;
            throw new IOException("No space left on device");
        }
        changesToFull--;
    }

    private IOException broken() {
        hasFailed = true;
        return new IOException("Input/output error");
    }

    /** Returns the failure of each operation of a process that has ended, but is still unwinding its stack. */
    public static IOException ended() {
        return new IOException("Input/output error: the process has ended");
    }

    private final class OpenFile implements Disk.File {
        private final long owner = process;
        private final long number = ++opens;
        private final Path path;
        private final Object key;
        private final MemoryDisk directory;
        private final Disk.File file;

        /** @param file null if the directory itself is open */
        private OpenFile(Path path, MemoryDisk directory, Disk.File file) {
            this.path = path;
            this.key = file == null ? directory : directory.key(name(path));
            this.directory = directory;
            this.file = file;
        }

        private void requireOwner() throws IOException {
            if (owner != process) {
                throw ended();
            }
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void read(long position, ByteBuffer into) throws IOException {
            file.read(position, into);
        }

        @Override
        public void write(long position, ByteBuffer from) throws IOException {
            requireOwner();
            accessing.accept(path);
            requireOwner();
            change();
            noteWrite(position);
            if (snapshotsToFail > 0 && path.toString().endsWith(SnapshotFiles.TEMPORARY)) {
                snapshotsToFail--;
                throw broken();
            }
            if (writesToFailure-- == 0) {
                file.write(position, from.slice(from.position(), random.nextInt(from.remaining() + 1)));
                throw broken();
            }
            file.write(position, from);
        }

        private void noteWrite(long position) {
            Beginning last = beginnings.get(key);
            if (last != null && last.writer != this && last.opens >= number) {
                staleWrite = Optional.of(path);
            }
            if (position == 0) {
                beginnings.put(key, new Beginning(this, opens));
            }
        }

        @Override
        public void truncate() throws IOException {
            requireOwner();
            crashIfDue();
            file.truncate();
        }

        @Override
        public void fsync() throws IOException {
            requireOwner();
            if (file != null) {
                syncing.accept(path);
                requireOwner();
            }
            crashIfDue();
            try {
                takeSpace();
                if (syncsToFailure-- == 0) {
                    hasFailedSync = true;
                    throw broken();
                }
            } catch (IOException failure) {
                loseDirtyPages();
                throw failure;
            }
            if (file == null) {
                directory.fsyncDirectory();
            } else {
                file.fsync();
            }
        }

        private void loseDirtyPages() {
            directory.fail(0, random);
            try {
                if (file != null) {
                    file.fsync();
                }
            } catch (IOException intended) {
                // A MemoryDisk loses the pages when it fails.
            } finally {
                directory.repair();
            }
        }

        @Override
        public void close() {}
    }
}
