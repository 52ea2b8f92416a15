package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DigestComparisonTest {
    private static final int ROUND_TRIP_MILLIS = 400;

    /** How long a member waits for the index of a request. */
    private static final int WAIT_MILLIS = 5_000;

    @ParameterizedTest
    @ValueSource(longs = {3, 10, 1_000, 100_000})
    void the_second_attempt_asks_for_an_index_that_comes_after_the_request_but_soon(long commandsPerSecond) {
        long passed = commandsPerSecond * ROUND_TRIP_MILLIS / 1_000;
        DigestResponse late = new DigestResponse(50, Optional.empty(), 50 + passed, "");

        assertThat(DigestComparison.nextAhead(0, 50, List.of(late)))
                .isGreaterThan(passed)
                .isLessThan(commandsPerSecond * WAIT_MILLIS / 1_000);
    }
}
