package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.replica.CommitLogLimit;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CommitLinesTest {
    private long now;
    private final CommitLines lines = new CommitLines(() -> now);
    private final List<CommitLogLimit> groups =
            Stream.generate(lines::forGroup).limit(300).toList();

    @Test
    void all_groups_together_log_a_hundred_entries_in_each_second() {
        for (int second = 0; second < 3; second++) {
            assertThat(groups.stream().mapToInt(group -> group.takeLines(30)).sum())
                    .isEqualTo(100);
            now += Duration.ofSeconds(1).toNanos();
        }
    }

    @Test
    void a_busy_group_leaves_lines_to_the_others() {
        assertThat(groups.get(0).takeLines(1_000)).isEqualTo(75);

        assertThat(groups.get(0).takeLines(1)).isZero();
        assertThat(groups.get(1).takeLines(1)).isOne();
    }

    @Test
    void all_groups_together_log_a_hundred_ranges_in_a_second() {
        assertThat(groups.stream().map(CommitLogLimit::reserveRange))
                .filteredOn(delayNanos -> delayNanos < Duration.ofSeconds(1).toNanos())
                .hasSize(100);
    }
}
