package io.raftlite.version;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.EntryId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StateDigestTest {
    /** The sum is on disk, and a later release that computed another one would halt. */
    @Test
    void the_sum_has_the_size_and_the_standard_check_value_of_crc32c() throws IOException {
        StateDigest digest = StateDigest.of(new EntryId(1, 1), Schema.of(Schema.Kind.LIST, ""), out -> {
            out.write('1');
            out.write("23456789".getBytes(US_ASCII));
            return 0;
        });

        assertThat(digest.sum()).isEqualTo(0x9_E306_9283L);
    }

    @Test
    void a_digest_of_release_1_7_is_compared_by_its_only_sum() throws IOException {
        StateDigest older = stored(1, OptionalLong.empty());

        assertThat(stored(1, OptionalLong.of(5)).matches(older)).isTrue();
        assertThat(stored(2, OptionalLong.of(5)).matches(older)).isFalse();
        assertThat(stored(2, OptionalLong.of(5)).matches(stored(1, OptionalLong.of(5))))
                .isTrue();
    }

    @Test
    void equal_bytes_match_although_an_array_has_become_a_list() throws IOException {
        StateDigest ofArray = stored(1, OptionalLong.of(5));

        assertThat(stored(1, OptionalLong.of(6)).matches(ofArray)).isTrue();
        assertThat(stored(2, OptionalLong.of(6)).matches(ofArray)).isFalse();
    }

    private static StateDigest stored(long sum, OptionalLong unordered) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new StateDigest(new EntryId(1, 1), Schema.NONE, sum, unordered, OptionalLong.empty())
                .writeTo(new DataOutputStream(bytes));
        return StateDigest.readFrom(new DataInputStream(new ByteArrayInputStream(bytes.toByteArray())));
    }
}
