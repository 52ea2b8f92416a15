package io.raftlite.node.storage;

import io.raftlite.common.Platform;
import io.raftlite.common.ShellWord;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** Builds the error messages for an unusable data directory, with the command that fixes it. */
final class StorageErrors {
    private StorageErrors() {}

    static StorageException unusable(Path directory, IOException failure) {
        if (failure instanceof ClosedByInterruptException) {
            return new StorageException(
                    "the thread that opened the data directory " + directory + " was interrupted; try again", failure);
        }
        String prefix = "cannot use the data directory " + directory + ": ";
        return failure instanceof DamagedDataException damage
                ? damage.prefixed(prefix)
                : new StorageException(prefix + reason(directory, failure), failure);
    }

    /** Rewords the refusal of a directory for a {@code ReplicaDriver}, which has no flags and no command line. */
    static String forDriver(StorageException refusal) {
        if (refusal instanceof DamagedDataException damage) {
            return damage.with(
                    "move the directory aside, start the member as usual, and call repair(…) for it at the leader");
        }
        return String.valueOf(refusal.getMessage())
                .replace("--data, --id, --port or --advertise", "the directory, or the id of the member")
                .replace("--peers or --cluster", "the list of founders or cluster(…)")
                .replace(" with --data", " in DiskStorage.in(…)")
                .replace("correct --data", "correct the path in DiskStorage.in(…)");
    }

    private static String reason(Path directory, IOException failure) {
        if (failure instanceof StorageException sentence) {
            return String.valueOf(sentence.getMessage());
        }
        if (failure instanceof DiskFullException.NoDescriptor || failure instanceof ReplacedFileException) {
            return String.valueOf(failure.getMessage());
        }
        if (DataDirectory.isFull(failure)) {
            return "its disk is full (" + failure.getMessage() + "); free space there, or correct --data";
        }
        if (failure instanceof AccessDeniedException denied) {
            return denied(directory, denied);
        }
        return remedy(failure)
                .map(remedy -> failure.getMessage() + "; " + remedy + ", or correct --data")
                .orElse(failure.getClass().getSimpleName() + " " + failure.getMessage()
                        + "; let this user write there, or correct --data");
    }

    /** Returns what to do if the system's message shows it. */
    private static Optional<String> remedy(IOException failure) {
        String message = String.valueOf(failure.getMessage()).toLowerCase(Locale.ROOT);
        if (message.contains("read-only")) {
            return Optional.of("check the disk, and mount it for writing");
        }
        if (message.contains("used by another process")) {
            return Optional.of("keep virus scanners and backup programs out of the data directory");
        }
        return message.contains("too many open files")
                ? Optional.of("raise the limit for this process with ulimit -n")
                : Optional.empty();
    }

    /** Returns a sentence about a failed write or read that has halted a node. */
    static String halted(Path directory, IOException failure) {
        if (failure instanceof DamagedDataException) {
            return String.valueOf(failure.getMessage());
        }
        return failure + "; "
                + remedy(failure).orElse("check that " + directory + " is still there, and that its disk works")
                + "; then start the node again: it checks its data first";
    }

    private static String denied(Path directory, AccessDeniedException failure) {
        String user = System.getProperty("user.name", "?");
        String sentence = "user " + user + " has no permission for " + failure.getFile();
        if (!Files.isDirectory(directory)) {
            return sentence + "; let this user create the directory, or correct --data";
        }
        if (Platform.IS_WINDOWS) {
            return sentence + "; close programs that have it open, or run: icacls " + ShellWord.of(directory)
                    + " /t /grant " + ShellWord.of(user + ":(OI)(CI)F");
        }
        String owner = owner(Path.of(failure.getFile()), directory);
        return owner.equals(user)
                ? sentence + "; run: chmod -R u+rwX " + ShellWord.of(directory)
                : sentence + "; start the node as the owner, " + owner + ", or run: chown -R " + user + " "
                        + ShellWord.of(directory);
    }

    /** Returns the owner of a file, or of its directory if the file does not exist. */
    private static String owner(Path file, Path directory) {
        try {
            return Files.getOwner(Files.exists(file) ? file : directory).getName();
        } catch (IOException | UnsupportedOperationException unknown) {
            return "(unknown)";
        }
    }
}
