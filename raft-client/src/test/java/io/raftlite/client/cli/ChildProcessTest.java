package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {
    @TempDir
    Path directory;

    @Test
    void variables_arrive_in_utf_8_whatever_they_contain() throws Exception {
        Path file = directory.resolve("got");
        String value = "Zürich1 ' \" \\c \\0101 %s $(exit 1) `exit 1` 🐑" + "ü".repeat(60_000) + "\n\n";
        ChildProcess child = ChildProcess.ofShell(
                "printf %s \"$RAFT_KEY=$RAFT_VALUE${RAFT_ESCAPED_0-}\" >\"$OUT\"; exit 7", Map.of());

        assertThat(child.run(Map.of("RAFT_KEY", "größe", "RAFT_VALUE", value, "OUT", file.toString())))
                .isEqualTo(7);

        assertThat(Files.readString(file)).isEqualTo("größe=" + value);
    }
}
