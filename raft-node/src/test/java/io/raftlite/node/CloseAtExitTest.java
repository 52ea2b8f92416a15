package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("jvm")
class CloseAtExitTest {
    /** A program that ends while its nodes lead. */
    static final class Program {
        private static final CountDownLatch LEAD = new CountDownLatch(3);

        public static void main(String[] arguments) throws Exception {
            Map<String, URI> members = Map.of("A", URI.create("http://localhost:" + arguments[0]));
            NodeConfig.Builder config = NodeConfig.builder("sums", "A", members).inMemory();
            RaftGroups groups = RaftGroups.start(config.build());
            groups.closeAtExit();
            RaftNode first = groups.group("first", new Sum());
            first.closeAtExit();
            RaftNode alone = RaftNode.start(config.mounted().build(), new Sum());
            alone.closeAtExit();
            alone.closeAtExit();
            lead("first", first);
            lead("second", groups.group("second", new Sum()));
            lead("alone", alone);
            LEAD.await();
            System.exit(0);
        }

        private static void lead(String name, RaftNode node) {
            node.whileLeading(leadership -> {
                LEAD.countDown();
                try {
                    Thread.sleep(Long.MAX_VALUE);
                } catch (InterruptedException over) {
                    System.out.println(name + " has ended");
                }
            });
        }
    }

    @Test
    void every_node_is_closed_once_when_its_program_ends() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Program.class.getName(),
                        String.valueOf(FreePorts.next()))
                .redirectErrorStream(true)
                .start();
        try {
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

            assertThat(output.lines())
                    .containsOnlyOnce("first has ended", "second has ended", "alone has ended")
                    .noneMatch(line -> line.contains("Exception"));
        } finally {
            process.destroyForcibly();
        }
    }
}
