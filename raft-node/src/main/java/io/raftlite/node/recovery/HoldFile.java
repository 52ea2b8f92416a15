package io.raftlite.node.recovery;

import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DirectoryRecovery;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file {@code held} in the directory of a copy: the members that its recovery leaves out were found able to serve. Their silence at a
 * later start may be a restart or a partition, so only a repeated {@code recover} deletes the file.
 */
public final class HoldFile {
    private static final String NAME = "held";

    private HoldFile() {}

    public static boolean existsIn(Path copy) {
        return Files.exists(copy.resolve(NAME));
    }

    /** Returns the reason of the hold. It is only shown, so a damaged file holds too. */
    static Optional<String> read(Path copy) throws IOException {
        return existsIn(copy)
                ? Optional.of(new String(Files.readAllBytes(copy.resolve(NAME)), StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    static void write(Path copy, String reason) throws IOException {
        DirectoryRecovery.writeFile(copy, NAME, (reason + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Deletes the file durably, if there is one. */
    public static void lift(Path copy) throws IOException {
        if (existsIn(copy) && Files.deleteIfExists(copy.resolve(NAME))) {
            DataDirectory.sync(copy);
        }
    }
}
