package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupHeaderTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, BackupHeader.MAX_KEYS})
    void the_keys_fit_into_the_origin_and_stay_out_of_the_log(int keys) {
        byte[] hashes = new byte[keys * 16];
        new Random(1).nextBytes(hashes);

        BackupHeader header =
                new BackupHeader("raft", "c" + BackupHeader.keysField(ByteBuffer.wrap(hashes)) + " index=7");

        assertThat(header.origin()).hasSizeLessThan(60_000);
        assertThat(header.keyHashes()).isEqualTo(ByteBuffer.wrap(hashes));
        assertThat(header.originForLog()).isEqualTo("c index=7");
        assertThat(header.index()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({
        "2030-01-01T00:00:02Z,1000002000007",
        "2029-01-01T00:00:00Z,1000000000007",
        "2999-01-01T00:00:00Z,2251799813685248"
    })
    void a_later_log_begins_higher_whatever_the_clock_says(Instant now, long index) {
        BackupHeader header = new BackupHeader("raft", "c time=2030-01-01T00:00:00Z index=7");

        assertThat(header.resumeIndex(now)).isEqualTo(index);
    }
}
