package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sizes are in MiB, and {@code snapshotBytes} is 60. */
class SnapshotIntervalTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @CsvSource({
        // last snapshot, long log, entries and ms for a MiB, least and most log
        "7, 0, 1, 0, 60, 60",
        "100, 0, 1, 0, 60, 80",
        "300, 0, 1, 0, 150, 200",
        "100, 600, 1, 0, 450, 600",
        "100, 600, 1000, 0, 187, 250",
        "100, 600, 1, 10, 225, 300",
        "100, 600, 10000, 1000, 60, 80"
    })
    void a_log_grows_as_far_as_its_space_and_a_short_replay_allow(
            long last, long longLog, int entries, long millis, long least, long most) {
        SnapshotInterval interval = interval("A", last);
        interval.allowLongLog(longLog * MIB);

        assertThat(logs(interval, entries, millis))
                .allSatisfy(log -> assertThat(log).isBetween(least, most));
    }

    @Test
    void members_with_equal_settings_take_large_snapshots_at_different_points() {
        assertThat(logs(interval("A", 300), 1, 0)).isNotEqualTo(logs(interval("B", 300), 1, 0));
    }

    private static SnapshotInterval interval(String member, long lastSnapshot) {
        SnapshotInterval interval = new SnapshotInterval(RaftConfig.builder(NodeId.of(member), "test")
                .snapshotBytes(60 * MIB)
                .build());
        interval.snapshotHas(lastSnapshot * MIB);
        return interval;
    }

    /** Returns the size of the log at each of many snapshots. */
    private static List<Long> logs(SnapshotInterval interval, int entries, long millis) {
        return Stream.generate(() -> {
                    long log = 0;
                    for (interval.restart(); !interval.isOver(); log++) {
                        interval.applying(entries, MIB);
                        interval.applied(millis * 1_000_000);
                    }
                    return log;
                })
                .limit(50)
                .toList();
    }
}
