package io.raftlite;

import static io.raftlite.TestServer.B;
import static io.raftlite.TestServer.C;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Message.Heartbeat;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** The log lines of a server while nothing changes. */
@Tag("jvm")
class ServerLoggerTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Raft.class);
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    @BeforeEach
    void listen() {
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.detachAppender(events);
    }

    @Test
    void a_server_without_a_majority_says_so_ever_more_rarely() {
        TestServer alone = TestServer.of(3, 1, NodeId.NONE, 1);
        for (int i = 0; i < 1_000; i++) {
            alone.sleep();
        }

        List<String> lines = lines();
        assertThat(lines).hasSizeLessThan(15);
        assertThat(lines.get(1)).contains("[ELECTION] asks for pre-votes for term 2: no leader for");
        assertThat(lines.get(2)).endsWith("no majority of pre-votes, only from [A]");
        assertThat(lines.get(3)).matches(".*only from \\[A] \\(\\d+ times since the last such line\\)");
    }

    @Test
    void the_loss_of_a_leader_is_always_logged() {
        TestServer server = TestServer.of(3, 1, NodeId.NONE, 1);
        for (int i = 0; i < 3; i++) {
            server.receive(new Heartbeat(server.from(B), 1, 0, 0));
            server.sleep();
        }

        assertThat(lines())
                .filteredOn(line -> line.contains("no heartbeat from B"))
                .hasSize(3);
    }

    @Test
    void a_second_leader_of_a_term_makes_no_line_for_each_message() {
        TestServer server = TestServer.of(3, 1, NodeId.NONE, 1);
        server.receive(new Heartbeat(server.from(B), 1, 0, 0));
        for (int i = 0; i < 100; i++) {
            server.advance(Duration.ofMillis(1));
            server.receive(new Heartbeat(server.from(C), 1, 0, 0));
        }

        assertThat(lines()).filteredOn(line -> line.contains("ignores C")).hasSize(1);
    }

    @Test
    void a_follower_blames_a_firewall_only_when_its_leader_has_stayed_unreachable() {
        TestServer server = TestServer.of(3, 1, NodeId.NONE, 1);
        for (int blip = 0; blip < 5; blip++) {
            follow(server, 4, () -> server.raft.unreachable(B));
            follow(server, 3, () -> {});
        }
        assertThat(lines())
                .anyMatch(line -> line.contains("cannot connect"))
                .noneMatch(line -> line.contains("firewall"));

        follow(server, 6, () -> server.raft.unreachable(B));

        assertThat(events.list)
                .filteredOn(event -> event.getMessage().contains("firewall"))
                .extracting(ILoggingEvent::getLevel)
                .containsExactly(Level.WARN);
    }

    /** Lets some election timeouts pass, with a heartbeat of B and an event after each half. */
    private static void follow(TestServer server, int timeouts, Runnable event) {
        for (int half = 0; half < 2 * timeouts; half++) {
            server.receive(new Heartbeat(server.from(B), 1, 0, 0));
            event.run();
            server.advance(server.config.electionTimeout().dividedBy(2));
        }
    }

    @Test
    void members_appear_with_their_display_names() {
        TestServer server = TestServer.of(3, 1, NodeId.NONE, 1);
        server.raft.nameMembersWith(text -> text.replace("B", "berlin").replace("C", "cairo"));

        server.receive(new Heartbeat(server.from(B), 1, 0, 0));
        server.receive(new Heartbeat(server.from(C), 1, 0, 0));

        assertThat(events.list)
                .extracting(event -> event.getLevel() + " " + event.getFormattedMessage())
                .anyMatch(line -> line.matches("INFO .* follows berlin"))
                .anyMatch(line -> line.matches("WARN .* ignores cairo.*"));
    }

    private List<String> lines() {
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
