package io.raftlite.sim.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RedirectsTest {
    private static final List<String> MODULES =
            List.of("raft-transport-http", "raft-node", "raft-node/storage", "raft-client", "raft-client/common");

    /**
     * A substitute is matched by its name and parameters, which no compiler checks. If the shipped code changes to another method, the
     * real one runs, and a seed may stop giving the same run.
     */
    @Test
    void each_substitute_for_the_jdk_replaces_a_call_of_the_shipped_code() throws IOException {
        Redirects redirects = Redirects.OF_NODES_AND_CLIENTS;
        EngineClassLoader loader = new EngineClassLoader(Map.of(), redirects);
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "target", "classes"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".class")).toList()) {
                    loader.redirect(Files.readAllBytes(file));
                }
            }
        }

        assertThat(redirects.substitutes().entrySet())
                .filteredOn(substitute -> substitute.getValue().endsWith("Jdk"))
                .map(Map.Entry::getKey)
                .filteredOn(method -> !loader.usedSubstitutes().contains(method))
                .as("substitutes that replace no call; those of monitors replace instructions")
                .containsExactlyInAnyOrder("enterMonitor(Ljava/lang/Object;)V", "exitMonitor()V");
    }
}
