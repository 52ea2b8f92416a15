package io.raftlite.node.storage;

import io.raftlite.common.DirectMemory;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/**
 * Detects a full disk. Java has no exception for it, only the system's message, in the language of the user.
 *
 * <p>The state of the disk decides: there is no space left, or a new file can be created but not grow, which is the only
 * sign of most quotas. Another writer may have freed space by then, so the message counts too: it is compared with the
 * system's message for a device that is always full.
 */
final class DiskSpace {
    private static final Path FULL_DEVICE = Path.of("/dev/full");
    private static final Path NULL_DEVICE = Path.of("/dev/null");
    private static final int TRIAL_BYTES = 1 << 20;

    private DiskSpace() {}

    /** Returns the free space of a directory in bytes; 0 may mean that it is unknown. */
    static long bytes(Path directory) {
        return directory.toFile().getUsableSpace();
    }

    /**
     * Returns a failure unchanged, or as a {@link DiskFullException} if there was no space for {@code bytes}. Call this
     * before deleting what was written, because that uses the space.
     */
    static IOException explain(Path directory, IOException failure, long bytes) {
        if (lacksDescriptors(failure)) {
            return explainOpen(failure);
        }
        // Subclasses of these two exceptions have known causes other than a full disk.
        boolean isOpen = failure.getClass() == IOException.class || failure.getClass() == FileSystemException.class;
        boolean lacksSpace = isOpen
                && !indicatesBroken(failure)
                && (isFull(directory, bytes) || indicatesFull(failure) || refusesMore(directory));
        return lacksSpace
                ? new DiskFullException("no space in " + directory + ": " + failure.getMessage(), failure)
                : failure;
    }

    /** Returns the failure to open a file unchanged, or as a {@link DiskFullException} if no file descriptor is free. */
    static IOException explainOpen(IOException failure) {
        return lacksDescriptors(failure) ? new DiskFullException.NoDescriptor(failure) : failure;
    }

    /** Detects a lack of file descriptors by the English message, or by a failure to open the null device. */
    private static boolean lacksDescriptors(IOException failure) {
        if (failure.getClass() != FileSystemException.class) {
            return false;
        }
        if (String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT).contains("too many open files")) {
            return true;
        }
        try {
            FileChannel.open(NULL_DEVICE).close();
            return false;
        } catch (IOException too) {
            return too.getClass() == FileSystemException.class;
        }
    }

    private static boolean isFull(Path directory, long bytes) {
        File file = directory.toFile();
        return file.getTotalSpace() > 0 && file.getUsableSpace() < bytes;
    }

    /** Returns whether a failure means that there is no space. */
    static boolean indicatesFull(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        String lower = message.toLowerCase(Locale.ROOT);
        return message.contains(FullDeviceMessage.TEXT)
                || lower.contains("no space left")
                || lower.contains("not enough space on the disk")
                || lower.contains("quota exceeded")
                // SQLite has its own message.
                || lower.contains("database or disk is full");
    }

    /**
     * Returns whether a failure means that the disk is broken: more space would not help then. If the message is not
     * English, a broken disk that is also full counts as full until there is space.
     */
    static boolean indicatesBroken(IOException failure) {
        String lower = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        return lower.contains("input/output error") || lower.contains("i/o device error");
    }

    /** The system's message for a full device, in the language of this process. */
    private static final class FullDeviceMessage {
        private static final String TEXT = learn();

        private static String learn() {
            try (FileChannel device = FileChannel.open(FULL_DEVICE, StandardOpenOption.WRITE)) {
                device.write(ByteBuffer.allocate(1));
            } catch (IOException full) {
                String message = String.valueOf(full.getMessage());
                // A system without this device returns another message, which begins with the device's name.
                return message.contains(FULL_DEVICE.toString()) ? "no space left" : message;
            }
            return "no space left";
        }
    }

    /** Returns whether a new file can be created, but not grow. */
    private static boolean refusesMore(Path directory) {
        Path file = directory.resolve("check" + Long.toUnsignedString(System.nanoTime()) + ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            return !grows(channel);
        } catch (IOException broken) {
            return false;
        } finally {
            deleteQuietly(file);
        }
    }

    private static boolean grows(FileChannel channel) {
        ByteBuffer bytes = ByteBuffer.allocate(TRIAL_BYTES);
        try {
            while (bytes.hasRemaining()) {
                DirectMemory.transferPart(bytes, channel::write);
            }
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static void deleteQuietly(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException _) {
            // The next start removes it.
        }
    }
}
