package io.raftlite.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InstantTextTest {
    @Test
    void the_text_is_that_of_the_jdk() {
        for (long second :
                new long[] {Instant.MIN.getEpochSecond(), -1, 0, 59, 60, 951_782_400, 253_402_300_799L, 253_402_300_800L
                }) {
            for (int nanos : new int[] {0, 1, 1_000, 1_000_000, 100_000_000, 120_300_000, 999_999_999}) {
                Instant at = Instant.ofEpochSecond(second, nanos);

                assertThat(InstantText.format(at))
                        .asString(StandardCharsets.US_ASCII)
                        .isEqualTo(at.toString());
                assertThat(InstantText.parse(at.toString())).isEqualTo(at);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2027-01-02T24:00:00Z",
                "2016-12-31T23:59:60Z",
                "2027-01-02t03:04:05z",
                "2027-01-02T03:04:05.5Z",
                "2027-01-02T03:04:05+01:00",
                "0000-01-01T00:00:00Z"
            })
    void the_text_of_another_language_is_read_as_the_jdk_reads_it(String text) {
        assertThat(InstantText.parse(text)).isEqualTo(Instant.parse(text));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "2027-02-30T00:00:00Z",
                "2027-01-02T03:60:05Z",
                "2027-01-02 03:04:05Z",
                "2027-01-02T03:04:05.0123456789Z"
            })
    void an_impossible_time_is_refused(String text) {
        assertThatThrownBy(() -> InstantText.parse(text)).isInstanceOf(DateTimeException.class);
    }
}
