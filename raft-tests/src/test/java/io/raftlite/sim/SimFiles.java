package io.raftlite.sim;

import io.raftlite.node.storage.MemoryVolume;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the production code gets instead of {@code Files} and {@code FileChannel.open}: the {@link MemoryVolume} of its
 * simulated machine. A method of {@code Files} that is missing here fails the run; no call reaches a real disk.
 */
public final class SimFiles {
    private SimFiles() {}

    private static MemoryVolume volume() {
        return SimJvm.current().volume();
    }

    private static MemoryVolume ownVolume() throws IOException {
        if (SimJvm.current().hasEnded()) {
            throw MemoryVolume.ended();
        }
        return volume();
    }

    public static boolean exists(Path path, LinkOption... options) {
        return volume().exists(path);
    }

    public static boolean isDirectory(Path path, LinkOption... options) {
        return volume().isDirectory(path);
    }

    public static Path createDirectories(Path directory, FileAttribute<?>... attributes) throws IOException {
        ownVolume().createDirectories(directory);
        return directory;
    }

    public static DirectoryStream<Path> newDirectoryStream(Path directory) throws IOException {
        Stream<Path> files = ownVolume().list(directory).stream().map(directory::resolve);
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return files.iterator();
            }

            @Override
            public void close() {}
        };
    }

    public static Path move(Path from, Path to, CopyOption... options) throws IOException {
        ownVolume().move(from, to);
        return to;
    }

    public static boolean deleteIfExists(Path file) throws IOException {
        return ownVolume().delete(file);
    }

    public static Set<PosixFilePermission> getPosixFilePermissions(Path path, LinkOption... options) {
        return Set.of();
    }

    /**
     * Returns attributes with only a file key. The key names the process, because the file locks of a crashed one stay
     * in a static map.
     */
    public static <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options) {
        String key = SimJvm.current().pid() + ":" + path;
        return type.cast(Proxy.newProxyInstance(
                SimFiles.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> key));
    }

    public static FileChannel open(Path path, OpenOption... options) throws IOException {
        return open(path, Set.of(options));
    }

    public static FileChannel open(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        if (path.startsWith("/dev") || path.startsWith("/proc")) {
            // Classes read these files once, so a fault there would make the first run differ from later ones.
            throw new NoSuchFileException(path.toString());
        }
        boolean creates =
                options.contains(StandardOpenOption.CREATE) || options.contains(StandardOpenOption.CREATE_NEW);
        return ownVolume().open(path, creates, options.contains(StandardOpenOption.TRUNCATE_EXISTING));
    }

    /** The disk does not know its size, so a node learns of a full one only by a failed write. */
    public static long getUsableSpace(File file) {
        return 0;
    }

    public static long getTotalSpace(File file) {
        return 0;
    }
}
