package io.raftlite.node.cli;

import io.raftlite.node.state.StateDirectory;
import io.raftlite.node.storage.OfflineData;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.stream.Stream;

/** The files of a state machine's database in the directory of a stopped node. Only that machine can read them. */
record DatabaseFiles(long count, long bytes, boolean isNeeded) {
    static DatabaseFiles of(Path directory, OfflineData data) throws IOException {
        Path state = directory.resolve(StateDirectory.NAME);
        try (Stream<Path> tree =
                Files.isDirectory(state) ? Files.walk(state, FileVisitOption.FOLLOW_LINKS) : Stream.empty()) {
            LongSummaryStatistics sizes = tree.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .summaryStatistics();
            return new DatabaseFiles(sizes.getCount(), sizes.getSum(), data.needsDatabase());
        }
    }

    Optional<String> damage() {
        return isNeeded && count == 0
                ? Optional.of("the snapshot refers to a database, but the directory " + StateDirectory.NAME
                        + " has no files; put them back, or repair this member")
                : Optional.empty();
    }
}
