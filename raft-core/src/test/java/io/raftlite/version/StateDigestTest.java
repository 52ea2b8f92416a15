package io.raftlite.version;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class StateDigestTest {
    /** The sum is on disk, and a later release that computed another one would halt. */
    @Test
    void the_sum_has_the_size_and_the_standard_check_value_of_crc32c() throws IOException {
        StateDigest digest = StateDigest.of(new EntryId(1, 1), Schema.of(Schema.Kind.LIST, ""), out -> {
            out.write('1');
            out.write("23456789".getBytes(US_ASCII));
        });

        assertThat(digest.sum()).isEqualTo(0x9_E306_9283L);
    }
}
