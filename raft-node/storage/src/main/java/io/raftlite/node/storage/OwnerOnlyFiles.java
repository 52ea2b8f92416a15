package io.raftlite.node.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;

/** Creates files and directories that other users cannot read, if the file system has permissions. */
public final class OwnerOnlyFiles {
    private static final Set<PosixFilePermission> OF_OTHERS = EnumSet.of(
            PosixFilePermission.GROUP_READ,
            PosixFilePermission.GROUP_EXECUTE,
            PosixFilePermission.OTHERS_READ,
            PosixFilePermission.OTHERS_EXECUTE);

    private OwnerOnlyFiles() {}

    /** Opens a file; the permissions of an existing one stay. */
    static FileChannel open(Path file, Set<? extends OpenOption> options) throws IOException {
        return FileChannel.open(file, options, permissions(file, "rw-------"));
    }

    /** Creates an empty file, unless the file exists. */
    public static void createEmptyFile(Path file) throws IOException {
        open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE)).close();
    }

    /** Creates a directory. Its parents, which may have other uses, get the usual permissions. */
    public static void createDirectory(Path directory) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            Files.createDirectories(parent);
        }
        Files.createDirectories(directory, permissions(directory, "rwx------"));
    }

    /**
     * Gives the files in a directory to the owner of the directory. If root has written one, the node could not open it,
     * because it runs as a user of its own.
     */
    static void keepOwner(Path directory) throws IOException {
        if (!hasPermissions(directory)) {
            return;
        }
        PosixFileAttributes right = Files.readAttributes(directory, PosixFileAttributes.class);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
                if (!view.readAttributes().owner().equals(right.owner())) {
                    view.setGroup(right.group());
                    view.setOwner(right.owner());
                }
            }
        }
    }

    private static FileAttribute<?>[] permissions(Path file, String permissions) {
        return hasPermissions(file)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasPermissions(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** Returns whether other users can read or enter a directory. */
    static boolean isOpenToOthers(Path directory) throws IOException {
        return hasPermissions(directory)
                && Files.getPosixFilePermissions(directory).stream().anyMatch(OF_OTHERS::contains);
    }
}
