package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the programs of the guide to locks and watches, in this process, because that is faster. */
@Tag("long")
class CoordinationGuideTest {
    @TempDir
    Path directory;

    @Test
    void the_programs_print_what_the_guide_says() throws Exception {
        int port = FreePorts.next();
        List<Readme.Program> shown = Readme.read(
                        "raft-node/docs/guide/store.md", "raft-node/docs/reference/coordination.md")
                .onPorts(List.of(port))
                .programs();
        JavaPrograms.compile(shown.stream().map(Readme.Program::source).toList(), directory);
        URI address = URI.create("http://localhost:" + port);

        try (RaftNode node = RaftNode.start(NodeConfig.builder("guide", "A", Map.of("A", address))
                .inMemory()
                .build())) {
            node.ready().join();

            for (Readme.Program program : shown) {
                assertThat(run(program.name())).as(program.name()).contains(program.prints());
            }
        }
    }

    /** Returns the lines that a program prints; there may be others from the log. */
    private List<String> run(String name) throws Exception {
        PrintStream before = System.out;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        URL[] classes = {directory.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
            loader.loadClass(name).getMethod("main", String[].class).invoke(null, (Object) new String[0]);
        } finally {
            System.setOut(before);
        }
        return printed.toString(StandardCharsets.UTF_8).lines().toList();
    }
}
