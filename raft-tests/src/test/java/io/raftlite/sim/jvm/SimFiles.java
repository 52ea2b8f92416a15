package io.raftlite.sim.jvm;

import io.raftlite.node.storage.MemoryVolume;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileVisitOption;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.UserPrincipal;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the production code gets instead of {@code Files} and {@code FileChannel.open}: the {@link MemoryVolume} of its
 * simulated machine. A method of {@code Files} that is missing here fails the run; no call reaches a real disk.
 */
public final class SimFiles {
    private static final UserPrincipal OWNER = () -> "raft";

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

    public static Path createDirectory(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (exists(directory)) {
            throw new FileAlreadyExistsException(directory.toString());
        }
        return createDirectories(directory);
    }

    public static Path createTempDirectory(Path directory, String prefix, FileAttribute<?>... attributes)
            throws IOException {
        return createDirectory(temporary(directory, prefix, ""));
    }

    public static Path createTempFile(Path directory, String prefix, String suffix, FileAttribute<?>... attributes)
            throws IOException {
        Path file = temporary(directory, prefix, suffix);
        open(file, StandardOpenOption.CREATE_NEW).close();
        return file;
    }

    private static Path temporary(Path directory, String prefix, String suffix) {
        return directory.resolve(
                prefix + Long.toUnsignedString(SimJvm.current().random().next()) + suffix);
    }

    public static Stream<Path> list(Path directory) throws IOException {
        return ownVolume().list(directory).stream().map(directory::resolve);
    }

    public static Stream<Path> walk(Path directory, FileVisitOption... options) throws IOException {
        if (!exists(directory)) {
            throw new NoSuchFileException(directory.toString());
        }
        return ownVolume().tree(directory).stream();
    }

    public static boolean isRegularFile(Path path, LinkOption... options) {
        return exists(path) && !isDirectory(path);
    }

    public static boolean isReadable(Path path) {
        return exists(path);
    }

    public static boolean isSameFile(Path one, Path other) {
        return one.equals(other);
    }

    public static Path toRealPath(Path path, LinkOption... options) {
        return path;
    }

    public static boolean isSymbolicLink(Path path) {
        return false;
    }

    public static long size(Path file) throws IOException {
        return ownVolume().bytes(file).length;
    }

    public static FileTime getLastModifiedTime(Path file, LinkOption... options) {
        return FileTime.fromMillis(0);
    }

    public static InputStream newInputStream(Path file, OpenOption... options) throws IOException {
        return Channels.newInputStream(open(file));
    }

    public static OutputStream newOutputStream(Path file, OpenOption... options) throws IOException {
        return Channels.newOutputStream(openToWrite(file, options));
    }

    private static FileChannel openToWrite(Path file, OpenOption... options) throws IOException {
        return options.length == 0
                ? open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING)
                : open(file, options);
    }

    public static byte[] readAllBytes(Path file) throws IOException {
        open(file).close();
        return volume().bytes(file);
    }

    public static String readString(Path file) throws IOException {
        return readString(file, StandardCharsets.UTF_8);
    }

    public static String readString(Path file, Charset charset) throws IOException {
        return new String(readAllBytes(file), charset);
    }

    public static long copy(Path file, OutputStream out) throws IOException {
        byte[] bytes = readAllBytes(file);
        out.write(bytes);
        return bytes.length;
    }

    public static Path write(Path file, byte[] bytes, OpenOption... options) throws IOException {
        try (FileChannel channel = openToWrite(file, options)) {
            channel.write(ByteBuffer.wrap(bytes));
            if (List.of(options).contains(StandardOpenOption.SYNC)) {
                channel.force(true);
            }
        }
        return file;
    }

    public static Path writeString(Path file, CharSequence text, OpenOption... options) throws IOException {
        return write(file, text.toString().getBytes(StandardCharsets.UTF_8), options);
    }

    public static void delete(Path file) throws IOException {
        if (!deleteIfExists(file)) {
            throw new NoSuchFileException(file.toString());
        }
    }

    public static DirectoryStream<Path> newDirectoryStream(Path directory) throws IOException {
        Stream<Path> files = list(directory);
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

    /** Returns attributes with only an owner and a file key. */
    public static <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        // The key of a directory becomes the name of its lock, so it must be the same in each run.
        Object key = type == BasicFileAttributes.class && !isDirectory(path)
                ? ownVolume().fileKey(path)
                : path.toString();
        return type.cast(Proxy.newProxyInstance(
                SimFiles.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getName().equals("owner") ? OWNER : key));
    }

    /** Returns attributes that equal no earlier ones, as if the directory had just changed. */
    public static Map<String, Object> readAttributes(Path directory, String names, LinkOption... options) {
        return Map.of("ctime", new Object());
    }

    public static <V extends FileAttributeView> V getFileAttributeView(
            Path path, Class<V> type, LinkOption... options) {
        return type.cast(Proxy.newProxyInstance(
                SimFiles.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> readAttributes(path, PosixFileAttributes.class)));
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
        return ownVolume().open(path.normalize(), creates, options.contains(StandardOpenOption.TRUNCATE_EXISTING));
    }

    /** The disk does not know its size, so a node learns of a full one only by a failed write. */
    public static long getUsableSpace(File file) {
        return 0;
    }

    public static File[] listFiles(File directory) {
        return new File[0];
    }

    public static long length(File file) {
        return 0;
    }

    public static long getTotalSpace(File file) {
        return 0;
    }
}
