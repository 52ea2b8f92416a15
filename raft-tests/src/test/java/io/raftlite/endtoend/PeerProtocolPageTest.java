package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("manual")
class PeerProtocolPageTest {
    @TempDir
    Path directory;

    @Test
    void each_call_with_curl_does_what_the_page_says() throws Exception {
        try (GuideTerminals terminals = new GuideTerminals(directory)) {
            List<String> blocks = terminals
                    .page("internals/peer-protocol.md")
                    .section("Try it with curl")
                    .blocks("sh");
            terminals.type(blocks.get(0));
            terminals.node("A").awaitLine("its port", line -> line.contains("listening on"));

            for (String block : blocks.subList(1, blocks.size())) {
                terminals.type(block);
            }

            terminals.node("A").awaitLine("the command", line -> line.endsWith("[COMMIT] index=1 term=1 SET x=100"));
            terminals.node("A").awaitLine("the election", line -> line.contains("stands for election"));
            assertThat(directory.resolve("snapshot")).isNotEmptyFile();
        }
    }
}
