package io.raftlite.endtoend;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Assumptions;

/** A file system for a test; mounting needs root, or a user namespace. */
final class MountedFileSystem implements AutoCloseable {
    /**
     * Shuts an ext4 file system down at once, without further writes: EXT4_IOC_SHUTDOWN, without flushing the journal.
     */
    private static final String SHUTDOWN = "import fcntl, os, struct, sys;"
            + "fcntl.ioctl(os.open(sys.argv[1], os.O_RDONLY), 0x8004587D, struct.pack('I', 2))";

    private final Path at;

    private MountedFileSystem(Path at) {
        this.at = at;
    }

    /**
     * Checks once, with a small file in {@code directory}, whether root, Linux and the needed programs are available;
     * skips the test otherwise.
     */
    static void assumePossible(Path directory) throws InterruptedException {
        Path image = directory.resolve("trial");
        try {
            format(image, "8M");
            try (MountedFileSystem trial = image(image, directory.resolve("trial.mount"))) {
                trial.cutPower();
            }
        } catch (IOException impossible) {
            Assumptions.abort("skipped, for it takes root, and a kernel that mounts: " + impossible.getMessage());
        }
    }

    /** Mounts a file system in memory. */
    static MountedFileSystem memory(Path at, String size) throws IOException, InterruptedException {
        Files.createDirectories(at);
        SystemCommand.run("mount", "-t", "tmpfs", "-o", "size=" + size, "tmpfs", at.toString());
        return new MountedFileSystem(at);
    }

    /** Makes a file that holds an ext4 file system. */
    static void format(Path image, String size) throws IOException, InterruptedException {
        SystemCommand.run("truncate", "-s", size, image.toString());
        SystemCommand.run("mkfs.ext4", "-q", "-F", image.toString());
    }

    /** Mounts the file system in an image file; after a power failure its journal is replayed. */
    static MountedFileSystem image(Path image, Path at) throws IOException, InterruptedException {
        Files.createDirectories(at);
        SystemCommand.run("mount", "-o", "loop", image.toString(), at.toString());
        MountedFileSystem mount = new MountedFileSystem(at);
        try {
            Files.delete(Files.createFile(at.resolve("trial")));
        } catch (IOException cutPower) {
            mount.close();
            throw new IOException(
                    "its cut is not over, for it is still mounted elsewhere: a process in a mount namespace of its"
                            + " own, such as that of ip netns exec, was started meanwhile and holds it",
                    cutPower);
        }
        return mount;
    }

    /** Changes the size of a file system in memory. */
    void resize(long bytes) throws IOException, InterruptedException {
        SystemCommand.run("mount", "--options-mode", "ignore", "-o", "remount,size=" + bytes, at.toString());
    }

    /** Uses up all free space. */
    void fill() throws IOException {
        byte[] chunk = new byte[1 << 16];
        try (OutputStream filler =
                Files.newOutputStream(filler(), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            while (true) {
                filler.write(chunk);
            }
        } catch (IOException full) {
            if (at.toFile().getUsableSpace() > chunk.length) {
                throw full;
            }
        }
    }

    /** Frees the space that {@link #fill} took. */
    void empty() throws IOException {
        Files.delete(filler());
    }

    private Path filler() {
        return at.resolve("filler");
    }

    /**
     * Simulates a power failure of an ext4 file system: data without fsync is lost, and nothing more can be written.
     */
    void cutPower() throws IOException, InterruptedException {
        SystemCommand.run("python3", "-c", SHUTDOWN, at.toString());
    }

    @Override
    public void close() {
        try {
            SystemCommand.run("umount", at.toString());
        } catch (IOException cause) {
            throw new UncheckedIOException(cause);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(interrupted);
        }
    }
}
