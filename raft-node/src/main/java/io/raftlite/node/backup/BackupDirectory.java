package io.raftlite.node.backup;

import io.raftlite.common.Platform;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.protocol.BackupHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The scheduled backups of one node. File names contain the node, its cluster and the time, so nodes can share a directory.
 * Pruning does not trust the names: a cluster that is bootstrapped again has the same id, and clocks can be wrong.
 */
final class BackupDirectory {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String EXTENSION = ".raft";
    /** Enough of a cluster's id to distinguish those that share a directory. */
    private static final int CLUSTER_DIGITS = 8;

    /**
     * A backup in the directory.
     *
     * @param time the time in the file name
     * @param logId the identity of its log; 0 if unknown
     */
    record Item(Path file, Instant time, long logId, long index) {}

    private final Path directory;
    private final String prefix;

    BackupDirectory(Path directory, String node, String cluster) {
        this.directory = directory;
        // The node's name may be an address.
        this.prefix =
                Platform.fileName(node.replaceAll("[^\\w.-]+", "_")) + "-" + cluster.substring(0, CLUSTER_DIGITS) + "-";
    }

    /** Returns the file for a backup that is made now; creates the directory. */
    Path next(Instant now) throws IOException {
        return Files.createDirectories(directory).resolve(prefix + TIME.format(now) + EXTENSION);
    }

    /**
     * Deletes the backups of the log of {@code made}, except for the {@code keep} with the highest indexes and {@code
     * made} itself. Deletes nothing if that log is unknown.
     */
    void prune(Path made, long logId, int keep) throws IOException {
        List<Path> old = items().stream()
                .filter(item -> logId != 0 && item.logId == logId)
                .sorted(Comparator.comparingLong(Item::index)
                        .thenComparing(item -> item.file.equals(made))
                        .thenComparing(Item::time)
                        .reversed())
                .skip(keep)
                .map(Item::file)
                .filter(file -> !file.equals(made))
                .toList();
        for (Path file : old) {
            Files.deleteIfExists(file);
        }
    }

    /** Returns the backups of this node whose headers are readable. */
    List<Item> items() throws IOException {
        List<Item> items = new ArrayList<>();
        if (Files.exists(directory)) {
            try (Stream<Path> all = Files.list(directory)) {
                all.forEach(file -> item(file).ifPresent(items::add));
            }
        }
        return items;
    }

    private Optional<Item> item(Path file) {
        String name = file.getFileName().toString();
        if (!name.startsWith(prefix) || !name.endsWith(EXTENSION)) {
            return Optional.empty();
        }
        try {
            Instant time =
                    TIME.parse(name.substring(prefix.length(), name.length() - EXTENSION.length()), Instant::from);
            BackupHeader header = BackupFormat.header(file);
            return Optional.of(new Item(file, time, header.logId(), header.index()));
        } catch (DateTimeParseException | IOException other) {
            return Optional.empty();
        }
    }
}
