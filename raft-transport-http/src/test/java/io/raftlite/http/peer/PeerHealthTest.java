package io.raftlite.http.peer;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.RecoveryNotice;
import io.raftlite.http.codec.Refusal;
import io.raftlite.http.codec.WireHeaders;
import io.raftlite.http.link.Failure;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@Tag("jvm")
class PeerHealthTest {
    private static final NodeId B = NodeId.of("B-health");

    private final Logger logger = (Logger) LoggerFactory.getLogger(PeerHealth.class);
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();
    private final PeerHealth health = new PeerHealth("A", B, URI.create("http://b:1"), () -> this.mayLog);
    private boolean mayLog = true;
    private long now;

    @BeforeEach
    void listen() {
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void stop() {
        logger.setLevel(null);
        logger.detachAppender(events);
    }

    @Test
    void loss_and_return_of_a_peer_are_logged_at_once() {
        health.accepted(now);
        after(60_000);
        fail();
        assertThat(lines()).singleElement().asString().contains("cannot reach peer=B-health", "refused");

        after(60_000);
        health.accepted(now);

        assertThat(lines()).hasSize(2).last().asString().contains("reaches peer again");
        assertThat(health.report().reachable()).isTrue();
    }

    @Test
    void peer_that_calls_but_cannot_be_called_stays_unreachable() {
        for (int i = 0; i < 100; i++) {
            after(500);
            health.onMessage(headers(), now);
            after(5);
            fail();
            health.onMessage(headers(), now);
            assertThat(health.report().reachable()).isFalse();
        }

        assertThat(lines()).hasSize(1);
    }

    @Test
    void connection_that_comes_and_goes_is_logged_once_until_it_lasts() {
        for (int i = 0; i < 100; i++) {
            after(100);
            fail();
            after(100);
            health.accepted(now);
        }
        assertThat(lines()).singleElement().asString().contains("cannot reach peer");

        after(5_000);
        health.accepted(now);

        assertThat(lines()).hasSize(2).last().asString().contains("reaches peer again");
    }

    @Test
    void a_line_beyond_the_limit_of_the_node_is_dropped_but_the_status_still_says_why() {
        mayLog = false;

        health.refused(Refusal.sameId(B), now);

        assertThat(lines()).isEmpty();
        assertThat(health.report().lastRefusal()).contains("has the id of this node");
    }

    @Test
    void a_peer_that_stops_causes_no_warning() {
        health.refused(Refusal.stopping(), now);

        assertThat(health.report().lastRefusal()).isEmpty();
        assertThat(lines()).isEmpty();
    }

    private void after(long millis) {
        now += TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void fail() {
        health.failed(new Failure(Failure.Kind.UNREACHABLE, "refused", null), now, now);
    }

    private List<String> lines() {
        return events.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(B.toString()))
                .toList();
    }

    private static WireHeaders headers() {
        Envelope envelope = new Envelope("c", B, NodeId.of("A"), 1, 0, 0);
        return new WireHeaders(
                envelope,
                "",
                1,
                7,
                WireHeaders.UNBOUND,
                Optional.empty(),
                0,
                0,
                "",
                Optional.empty(),
                false,
                OptionalLong.empty(),
                RecoveryNotice.NONE);
    }
}
