package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs the examples in the client's manual. */
class ClientGuideTest {
    private static final String GUIDE = "raft-node/docs/guide/store.md";
    private static final String REFERENCE = "raft-node/docs/reference/java-client.md";

    @TempDir
    Path directory;

    private final int port = FreePorts.next();
    private final URI address = URI.create("http://localhost:" + port);

    @Test
    @Tag("manual")
    void the_programs_compile_and_the_first_prints_what_the_guide_says() throws Exception {
        Readme guide = Readme.read(GUIDE, REFERENCE).onPorts(List.of(port));
        JavaPrograms programs = JavaPrograms.compile(guide.blocks("java"), directory);
        NodeConfig alone = NodeConfig.builder("visits", "A", Map.of("A", address))
                .inMemory()
                .build();

        try (RaftNode node = RaftNode.start(alone);
                RunningProcess visits = programs.run(programs.names().get(0))) {
            assertThat(visits.awaitExit(RunningProcess.LIMIT)).as(visits.text()).isZero();
            assertThat(visits.lines()).last().isEqualTo("hello, world false 1");
            assertThat(guide.blocks("java").get(0)).contains("// prints hello, world false 1");
            assertThat(node.isStopping()).isFalse();
        }
    }

    @Test
    @Tag("manual")
    void the_first_program_counts_each_visit_once_while_leaders_are_killed() throws Exception {
        try (RealCluster cluster = new RealCluster(directory, 3)) {
            cluster.startAll();
            Readme guide = Readme.read(GUIDE).onPorts(List.of(cluster.port("A")));
            JavaPrograms programs = JavaPrograms.compile(guide.blocks("java"), directory);

            for (int visit = 1; visit <= 3; visit++) {
                String leader = cluster.awaitLeader();
                while (leader.equals("A")) {
                    // The example program starts with only this node's address.
                    cluster.client("transfer");
                    leader = cluster.awaitLeader();
                }
                try (RunningProcess visits = programs.run(programs.names().get(0))) {
                    cluster.process(leader).kill();

                    assertThat(visits.awaitExit(RunningProcess.LIMIT))
                            .as(visits.text())
                            .isZero();
                    assertThat(visits.lines()).last().isEqualTo("hello, world false " + visit);
                }
                cluster.start(leader);
            }
        }
    }

    @Test
    @Tag("manual")
    void the_log_shows_at_debug_level_what_was_tried() {
        Logger logger = (Logger) LoggerFactory.getLogger("io.raftlite.client");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setAdditive(false);
        logger.setLevel(Level.DEBUG);

        try (RaftClient client = RaftClient.builder()
                .endpoints(List.of(address))
                .timeout(Duration.ofMillis(500))
                .build()) {
            Throwable failure = client.get("x").handle((value, error) -> error).join();

            assertThat(failure).isInstanceOf(Unavailable.class);
            assertThat(List.copyOf(lines.list))
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anySatisfy(line -> assertThat(line).contains("node=" + address, "reason="));
        } finally {
            logger.setLevel(null);
            logger.setAdditive(true);
            logger.detachAppender(lines);
        }
    }
}
