package io.raftlite.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import io.raftlite.version.RunningEntry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowCommandMonitorTest {
    private static final NodeId A = NodeId.of("A");
    private static final NodeId B = NodeId.of("B");
    private static final NodeId C = NodeId.of("C");
    private static final long MILLI = 1_000_000;

    private int waitingRequests;
    private long collectedMillis;
    private String machineLoad = "";
    private final SlowCommandMonitor slowness = new SlowCommandMonitor(
            "A", Duration.ofSeconds(1), NodeId::value, () -> waitingRequests, () -> collectedMillis, () -> machineLoad);
    private final Meters meters = new Meters(A, slowness, false);

    private static Status leader(long last, long durable, long commit, long applied, Status.Peer... peers) {
        return status(Status.RoleName.LEADER, last, durable, commit, applied, peers);
    }

    private static Status status(
            Status.RoleName role, long last, long durable, long commit, long applied, Status.Peer... peers) {
        return Values.of(
                Status.class,
                A,
                role,
                1,
                A,
                A,
                commit,
                applied,
                last,
                durable,
                Configuration.ofVoters(List.of(A, B, C)),
                0,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of(peers));
    }

    private static Status.Peer peer(NodeId id, long match, long silentMillis) {
        return new Status.Peer(id, match, match + 1, false, silentMillis * MILLI, OptionalLong.empty());
    }

    /** Takes the same status at two moments, and returns the explanation after the second. */
    private String after(long millis, Status status) {
        meters.afterStep(status, 1_000 * MILLI);
        meters.afterStep(status, (1_000 + millis) * MILLI);
        return slowness.explanation((1_000 + millis) * MILLI).orElse("");
    }

    @Test
    void a_commit_that_is_not_slow_needs_no_explanation() {
        assertThat(after(499, leader(9, 8, 8, 8, peer(B, 8, 10), peer(C, 8, 10))))
                .isEmpty();
    }

    @Test
    void whoever_has_not_stored_the_entry_is_the_cause() {
        assertThat(after(700, leader(9, 8, 8, 8, peer(B, 9, 10), peer(C, 2, 5_000))))
                .isEqualTo("a commit waits 700 ms for the disk of this node and C (silent for 5000 ms)");
    }

    @Test
    void a_peer_that_responds_but_lags_has_a_slow_disk_or_network() {
        assertThat(after(700, leader(9, 9, 8, 8, peer(B, 5, 10), peer(C, 8, 10))))
                .isEqualTo("a commit waits 700 ms for B (lag 4, so its disk or the network is slow)"
                        + " and C (lag 1, so its disk or the network is slow)");
    }

    @Test
    void a_slow_state_machine_is_named() {
        assertThat(after(700, leader(9, 9, 9, 4, peer(B, 9, 10), peer(C, 9, 10))))
                .isEqualTo("a committed entry waits 700 ms for the state machine, which has 5 to apply");
    }

    @Test
    void a_follower_that_catches_up_makes_no_command_slow() {
        assertThat(after(700, status(Status.RoleName.FOLLOWER, 9_000, 9_000, 9_000, 4)))
                .isEmpty();
    }

    @Test
    void a_pause_of_the_process_is_named_with_the_garbage_collection_in_it() {
        meters.afterStep(leader(9, 8, 8, 8, peer(B, 8, 10), peer(C, 8, 10)), 1_000 * MILLI);
        collectedMillis = 850;
        meters.delay(900 * MILLI);
        meters.afterStep(leader(9, 9, 9, 9, peer(B, 9, 10), peer(C, 9, 10)), 2_000 * MILLI);

        assertThat(slowness.explanation(2_000 * MILLI))
                .contains("the process was paused for 900 ms, of which garbage collection took 850 ms");
    }

    /** Other collections may have run since the last step, while the process was not paused. */
    @Test
    void garbage_collection_took_no_more_than_the_pause() {
        meters.afterStep(leader(9, 8, 8, 8, peer(B, 8, 10), peer(C, 8, 10)), 1_000 * MILLI);
        collectedMillis = 1_300;
        meters.delay(900 * MILLI);
        meters.afterStep(leader(9, 9, 9, 9, peer(B, 9, 10), peer(C, 9, 10)), 2_000 * MILLI);

        assertThat(slowness.explanation(2_000 * MILLI))
                .contains("the process was paused for 900 ms, of which garbage collection took 900 ms");
    }

    @Test
    void an_overloaded_machine_is_named_beside_every_cause() {
        machineLoad = SystemLoad.remark(29.6, 2);

        assertThat(after(700, leader(9, 9, 9, 8, peer(B, 9, 10), peer(C, 9, 10))))
                .isEqualTo("a committed entry waits 700 ms for the state machine, which has 1 to apply;"
                        + " this machine is overloaded: its load average is 30, with 2 processors");
        assertThat(SystemLoad.remark(4, 2)).isEmpty();
        assertThat(SystemLoad.remark(-1, 2)).isEmpty();
    }

    @Test
    void a_long_queue_is_named() {
        waitingRequests = 5_000;

        assertThat(after(0, leader(9, 9, 9, 9)))
                .isEqualTo("5000 requests wait for the protocol's thread: clients send more than it can take");
    }

    @Test
    void an_explanation_stands_for_a_minute_and_is_then_replaced() {
        after(700, leader(9, 8, 8, 8, peer(B, 8, 10), peer(C, 9, 10)));
        Status later = leader(9, 9, 8, 8, peer(B, 8, 60_000), peer(C, 9, 10));

        meters.afterStep(later, 61_000 * MILLI);
        assertThat(slowness.explanation(61_000 * MILLI).orElse("")).contains("the disk of this node");

        meters.afterStep(later, 62_000 * MILLI);
        assertThat(slowness.explanation(62_000 * MILLI).orElse("")).contains("B (silent for 60000 ms)");
        assertThat(slowness.explanation(122_000 * MILLI)).isEmpty();
    }

    @Test
    @Tag("jvm")
    void the_running_command_is_described_once_and_only_in_the_log() {
        AtomicInteger descriptions = new AtomicInteger();
        slowness.nameEntriesWith(() -> Optional.of(new RunningEntry(5, "Order " + descriptions.incrementAndGet())));
        Logger logger = (Logger) LoggerFactory.getLogger(SlowCommandMonitor.class);
        Level before = logger.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        try {
            for (long millis : List.of(1L, 700L, 800L)) {
                slowness.applying(leader(9, 9, 9, 4), millis * MILLI, millis * MILLI);
            }
        } finally {
            logger.setLevel(before);
            logger.detachAppender(lines);
        }

        assertThat(lines.list.get(0).getFormattedMessage()).endsWith("5 to apply; it is applying index=5 Order 1");
        assertThat(descriptions).hasValue(1);
        assertThat(slowness.latest()).endsWith("5 to apply");
    }
}
