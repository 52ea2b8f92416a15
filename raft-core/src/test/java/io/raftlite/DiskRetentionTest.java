package io.raftlite;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DiskRetentionTest {
    private static final int LIMIT = 1_600;

    private final DiskRetention tail = new DiskRetention(LIMIT);

    @Test
    void everything_stays_while_it_is_within_the_limit() {
        add(1, 16);

        assertThat(tail.excessIndex()).isZero();
    }

    @Test
    void beyond_the_limit_the_oldest_goes_and_about_the_limit_stays() {
        add(1, 1_000);

        assertThat(tail.excessIndex()).isBetween(1_000L - 17, 1_000L - 16);
    }

    @Test
    void entries_larger_than_the_limit_go_one_by_one() {
        tail.add(1, 10 * LIMIT);
        tail.add(2, 10 * LIMIT);
        tail.add(3, 10 * LIMIT);

        assertThat(tail.excessIndex()).isEqualTo(2);
    }

    @Test
    void what_is_truncated_is_no_excess() {
        add(1, 100);

        tail.truncateFrom(50);

        assertThat(tail.excessIndex()).isEqualTo(49);
    }

    private void add(long first, long last) {
        for (long index = first; index <= last; index++) {
            tail.add(index, 100);
        }
    }
}
