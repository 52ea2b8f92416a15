package io.raftlite.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftlite.protocol.QueueQuery.Question;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueueQueryTest {
    private static final QueueQuery QUERY = new QueueQuery(Question.OWN_TOKENS, "jobs", 41, 5, "host 7");

    private static void assertRefused(ByteBuffer bytes) {
        assertThatIllegalArgumentException().isThrownBy(() -> QueueQuery.decode(bytes));
    }

    @ParameterizedTest
    @CsvSource({"WAITERS_AHEAD, a", "WRITERS_AHEAD, w", "OWN_TOKENS, o"})
    void a_query_is_decoded_as_it_was_encoded(Question question, char code) {
        QueueQuery query = new QueueQuery(question, "jobs/nächtlich", Long.MAX_VALUE, 5, "host 7 \uD83D\uDE00");
        ByteBuffer bytes = query.encoded();

        assertThat(QueueQuery.decode(bytes)).isEqualTo(query);
        assertThat((char) bytes.get()).isEqualTo(code);
    }

    @Test
    void a_query_that_is_too_short_or_too_long_is_refused() {
        int length = QUERY.encoded().remaining();

        for (int shorter = 0; shorter < length; shorter++) {
            assertRefused(QUERY.encoded().limit(shorter));
        }
        assertRefused(ByteBuffer.allocate(length + 1).put(QUERY.encoded()).clear());
    }

    @Test
    void an_unknown_question_is_refused() {
        assertRefused(QUERY.encoded().put(0, (byte) 'x'));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MAX_VALUE})
    void a_name_with_an_impossible_length_is_refused(int length) {
        assertRefused(QUERY.encoded().putInt(1, length));
    }

    @Test
    void a_negative_token_is_refused() {
        assertRefused(new QueueQuery(Question.WAITERS_AHEAD, "jobs", -1, 0, "").encoded());
    }

    @Test
    void the_key_of_a_token_has_twenty_digits() {
        assertThat(QUERY.key()).isEqualTo("jobs/00000000000000000041");
    }

    @Test
    void a_result_has_eight_bytes_for_each_number() {
        assertThat(QueueQuery.result(41, 57))
                .isEqualTo(ByteBuffer.allocate(16).putLong(41).putLong(57).flip());
        assertThat(QueueQuery.result().remaining()).isZero();
    }
}
