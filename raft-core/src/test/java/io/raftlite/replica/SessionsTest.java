package io.raftlite.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftlite.EntryId;
import io.raftlite.RaftException.Rejected;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SessionsTest {
    private final Sessions sessions = new Sessions();

    @Test
    void command_of_a_new_session_is_to_be_applied() {
        sessions.register(5, 0);

        assertThat(sessions.find(command(5, 1, 0), 0)).isEmpty();
    }

    @Test
    void retried_command_finds_its_first_result() {
        sessions.register(5, 0);

        keep(command(5, 1, 0), 9, "first");

        assertThat(view(sessions.find(command(5, 1, 0), 0))).contains(kept(9, "first"));
    }

    @Test
    void commands_of_a_session_come_in_any_order() {
        sessions.register(5, 0);

        keep(command(5, 3, 0), 6, "three");
        keep(command(5, 1, 0), 7, "one");

        assertThat(sessions.find(command(5, 2, 0), 0)).isEmpty();
        assertThat(view(sessions.find(command(5, 3, 0), 0))).contains(kept(6, "three"));
        assertThat(view(sessions.find(command(5, 1, 0), 0))).contains(kept(7, "one"));
    }

    @Test
    void same_sequence_in_two_sessions_is_two_commands() {
        sessions.register(5, 0);
        sessions.register(6, 0);

        keep(command(5, 1, 0), 7, "mine");

        assertThat(sessions.find(command(6, 1, 0), 0)).isEmpty();
    }

    @Test
    void results_that_the_client_has_seen_are_dropped() {
        sessions.register(5, 0);
        keep(command(5, 1, 0), 6, "one");
        keep(command(5, 2, 0), 7, "two");

        assertThat(sessions.find(command(5, 3, 1), 0)).isEmpty();

        assertRejected(command(5, 1, 0), 0, Rejected.Reason.ALREADY_SEEN);
        assertThat(view(sessions.find(command(5, 2, 0), 0))).contains(kept(7, "two"));
    }

    @Test
    void results_that_lie_far_below_what_the_client_has_seen_are_dropped() {
        sessions.register(5, 0);
        for (int sequence = 1; sequence <= Sessions.MAX_RESULTS; sequence++) {
            keep(command(5, sequence, 0), 5 + sequence, "answer");
        }
        long far = 1L << 52;

        assertThat(sessions.find(command(5, far + 1, far), 0)).isEmpty();

        assertRejected(command(5, 1, 0), 0, Rejected.Reason.ALREADY_SEEN);
    }

    @Test
    void largest_of_all_numbers_can_be_seen() {
        sessions.register(5, 0);
        Origin.InSession last = command(5, Long.MAX_VALUE, Long.MAX_VALUE - 1);
        assertThat(sessions.find(last, 0)).isEmpty();
        keep(last, 6, "last");

        assertRejected(command(5, Long.MAX_VALUE, Long.MAX_VALUE), 0, Rejected.Reason.ALREADY_SEEN);
    }

    @Test
    void seen_never_goes_back() {
        sessions.register(5, 0);
        assertThat(sessions.find(command(5, 9, 8), 0)).isEmpty();

        assertThat(sessions.find(command(5, 10, 0), 0)).isEmpty();

        assertRejected(command(5, 8, 0), 0, Rejected.Reason.ALREADY_SEEN);
    }

    @Test
    void command_that_says_its_own_result_was_seen_is_refused() {
        sessions.register(5, 0);

        assertRejected(command(5, 1, 1), 0, Rejected.Reason.ALREADY_SEEN);
    }

    @Test
    void unknown_session_is_refused() {
        assertRejected(command(5, 1, 0), 0, Rejected.Reason.SESSION_EXPIRED);
    }

    @Test
    void session_lives_for_an_hour_of_log_time_after_its_last_command() {
        sessions.register(5, 1_000);
        assertThat(sessions.find(command(5, 1, 0), 2_000)).isEmpty();

        sessions.expire(2_000 + Sessions.IDLE_MILLIS);

        assertThat(sessions.find(command(5, 1, 0), 2_000)).isEmpty();
    }

    @Test
    void session_that_was_idle_for_longer_is_gone() {
        sessions.register(5, 1_000);

        sessions.expire(1_001 + Sessions.IDLE_MILLIS);

        assertRejected(command(5, 1, 0), 1_001 + Sessions.IDLE_MILLIS, Rejected.Reason.SESSION_EXPIRED);
    }

    @Test
    void key_is_kept_for_an_hour_of_log_time() {
        sessions.store(new Origin.Keyed("k"), new EntryId(7, 1), 1_000, bytes("one"));

        sessions.expire(1_000 + Sessions.IDLE_MILLIS);
        assertThat(view(sessions.find(new Origin.Keyed("k")))).contains(kept(7, "one"));

        sessions.expire(1_001 + Sessions.IDLE_MILLIS);
        assertThat(sessions.find(new Origin.Keyed("k"))).isEmpty();
    }

    @Test
    void beyond_the_most_sessions_the_one_that_was_idle_the_longest_goes() {
        for (int id = 1; id <= Sessions.MAX_SESSIONS; id++) {
            sessions.register(id, 0);
        }
        assertThat(sessions.find(command(1, 1, 0), 0)).isEmpty();

        sessions.register(Sessions.MAX_SESSIONS + 1, 0);
        sessions.expire(0);

        assertRejected(command(2, 1, 0), 0, Rejected.Reason.SESSION_EXPIRED);
        assertThat(sessions.find(command(1, 1, 0), 0)).isEmpty();
        assertThat(sessions.find(command(3, 1, 0), 0)).isEmpty();
    }

    @Test
    void a_session_that_continues_after_another_was_opened_was_not_idle_for_longer() {
        sessions.register(1, 0);
        sessions.register(2, 0);
        for (int id = 3; id <= Sessions.MAX_SESSIONS; id++) {
            sessions.register(id, 0);
            assertThat(sessions.find(command(1, id, 0), 0)).isEmpty();
        }

        sessions.register(Sessions.MAX_SESSIONS + 1, 0);
        sessions.expire(0);

        assertRejected(command(2, 1, 0), 0, Rejected.Reason.SESSION_EXPIRED);
        assertThat(sessions.find(command(1, 1, 0), 0)).isEmpty();
    }

    @Test
    void beyond_the_most_keys_the_oldest_goes() {
        for (int i = 0; i <= Sessions.MAX_KEYS; i++) {
            sessions.store(new Origin.Keyed("k" + i), new EntryId(i + 1, 1), 0, bytes(""));
        }

        sessions.expire(0);

        assertThat(sessions.find(new Origin.Keyed("k0"))).isEmpty();
        assertThat(view(sessions.find(new Origin.Keyed("k1")))).contains(kept(2, ""));
    }

    @Test
    void session_full_of_unseen_results_refuses_new_commands_but_replays_old_ones() {
        sessions.register(5, 0);
        for (int sequence = 1; sequence <= Sessions.MAX_RESULTS; sequence++) {
            keep(command(5, sequence, 0), 5 + sequence, "a");
        }

        assertRejected(command(5, Sessions.MAX_RESULTS + 1, 0), 0, Rejected.Reason.INVALID);

        assertThat(view(sessions.find(command(5, 1, 0), 0))).contains(kept(6, "a"));
        assertThat(sessions.find(command(5, Sessions.MAX_RESULTS + 1, 1), 0)).isEmpty();
    }

    @Test
    void beyond_the_most_bytes_the_session_that_was_idle_the_longest_goes() {
        String large = "x".repeat(StoredResult.LARGE_BYTES);
        sessions.register(1, 0);
        sessions.register(2, 0);
        for (int sequence = 1; sequence <= Sessions.MAX_RESULTS / 2; sequence++) {
            keep(command(1, sequence, 0), 10, large);
            keep(command(2, sequence, 0), 10, large);
        }

        sessions.expire(0);

        assertRejected(command(1, 1, 0), 0, Rejected.Reason.SESSION_EXPIRED);
        assertThat(view(sessions.find(command(2, 1, 0), 0))).contains(kept(10, large));
    }

    @Test
    void keys_go_before_sessions_when_there_are_too_many_bytes() {
        String large = "x".repeat(StoredResult.LARGE_BYTES);
        sessions.register(1, 0);
        keep(command(1, 1, 0), 10, large);
        for (int i = 1; i <= Sessions.MAX_RESULTS; i++) {
            sessions.store(new Origin.Keyed("k" + i), new EntryId(10, 1), 0, bytes(large));
        }

        sessions.expire(0);

        assertThat(sessions.find(new Origin.Keyed("k1"))).isEmpty();
        assertThat(sessions.find(new Origin.Keyed("k1024"))).isPresent();
        assertThat(view(sessions.find(command(1, 1, 0), 0))).contains(kept(10, large));
    }

    @Test
    void bytes_of_seen_results_count_no_longer() {
        String large = "x".repeat(StoredResult.LARGE_BYTES);
        sessions.register(1, 0);
        sessions.register(2, 0);
        for (int sequence = 1; sequence <= 2 * Sessions.MAX_RESULTS; sequence++) {
            assertThat(sessions.find(command(2, sequence, sequence - 1), 0)).isEmpty();
            keep(command(2, sequence, 0), 10, large);
        }

        sessions.expire(0);

        assertThat(sessions.find(command(1, 1, 0), 0)).isEmpty();
    }

    @Test
    void of_a_result_that_is_too_large_only_the_index_is_kept() {
        sessions.register(5, 0);

        keep(command(5, 1, 0), 7, "x".repeat(StoredResult.MAX_RESULT_BYTES + 1));

        assertThat(view(sessions.find(command(5, 1, 0), 0))).contains(indexOnly(7));
    }

    @Test
    void large_results_are_kept_while_memory_allows_and_go_before_all_others() throws IOException {
        String large = "x".repeat(StoredResult.MAX_RESULT_BYTES);
        sessions.register(1, 0);
        sessions.store(new Origin.Keyed("small"), new EntryId(2, 1), 0, bytes("a"));
        sessions.store(new Origin.Keyed("large"), new EntryId(3, 1), 0, bytes(large));
        keep(command(1, 1, 0), 4, large);
        keep(command(1, 2, 0), 5, large);
        sessions.expire(0);
        assertThat(view(sessions.find(new Origin.Keyed("large")))).contains(kept(3, large));

        keep(command(1, 3, 0), 6, large);
        Sessions read = read(written(sessions));
        sessions.expire(0);
        read.expire(0);

        assertThat(view(sessions.find(new Origin.Keyed("large")))).contains(indexOnly(3));
        assertThat(view(sessions.find(new Origin.Keyed("small")))).contains(kept(2, "a"));
        assertThat(view(sessions.find(command(1, 1, 0), 0))).contains(kept(4, large));
        assertThat(view(sessions.find(command(1, 3, 0), 0))).contains(kept(6, large));
        assertThat(written(read)).isEqualTo(written(sessions));
    }

    @Test
    void a_command_of_a_session_is_not_applied_again_when_its_large_result_has_gone() {
        sessions.register(1, 0);
        for (int sequence = 1; sequence <= 4; sequence++) {
            keep(command(1, sequence, 0), 1 + sequence, "x".repeat(StoredResult.MAX_RESULT_BYTES));
        }

        sessions.expire(0);

        assertThat(view(sessions.find(command(1, 1, 0), 0))).contains(indexOnly(2));
    }

    @Test
    void large_results_that_were_seen_free_memory_for_others() {
        String large = "x".repeat(StoredResult.MAX_RESULT_BYTES);
        sessions.register(1, 0);
        for (int sequence = 1; sequence <= 12; sequence++) {
            assertThat(sessions.find(command(1, sequence, Math.max(0, sequence - 3)), 0))
                    .isEmpty();
            keep(command(1, sequence, 0), 10 + sequence, large);
            sessions.expire(0);
        }

        assertThat(view(sessions.find(command(1, 10, 9), 0))).contains(kept(20, large));
    }

    @Test
    void long_keys_count_as_what_they_take() {
        String longest = "x".repeat(Origin.Keyed.MAX_CHARACTERS - 6);
        String result = "x".repeat(300);
        for (int i = 100_001; i <= 200_000; i++) {
            sessions.store(new Origin.Keyed(longest + i), new EntryId(i, 1), 0, bytes(result));
        }

        sessions.expire(0);

        assertThat(sessions.find(new Origin.Keyed(longest + 100_001))).isEmpty();
        assertThat(sessions.find(new Origin.Keyed(longest + 200_000))).isPresent();
    }

    @Test
    void kept_result_does_not_change_with_the_buffer_it_came_in() {
        sessions.register(5, 0);
        byte[] result = {1};
        sessions.store(command(5, 1, 0), new EntryId(7, 1), 0, ByteBuffer.wrap(result));

        result[0] = 2;

        assertThat(view(sessions.find(command(5, 1, 0), 0))).contains(kept(7, "\u0001"));
    }

    @Test
    void captured_state_does_not_change_any_more() throws IOException {
        fill(sessions);
        keep(command(6, 1, 0), 12, "x".repeat(StoredResult.LARGE_BYTES + 1));
        byte[] before = written(sessions);

        Sessions.Captured captured = sessions.capture();
        sessions.register(77, 0);
        sessions.own(6, 78);
        sessions.find(command(5, 9, 2), 300);
        keep(command(5, 9, 2), 13, "later");
        for (int i = 0; i < 5; i++) {
            // Until the large result is dropped.
            keep(new Origin.Keyed("large" + i), 14 + i, "x".repeat(StoredResult.MAX_RESULT_BYTES));
            sessions.expire(300);
        }
        assertThat(view(sessions.find(command(6, 1, 0), 300))).contains(indexOnly(12));
        assertThat(written(captured)).isEqualTo(before);
        sessions.expire(Long.MAX_VALUE / 2);

        assertThat(written(captured)).isEqualTo(before);
    }

    @Test
    void state_that_was_captured_continues_as_if_it_had_not_been() throws IOException {
        Sessions other = new Sessions();
        fill(sessions);
        fill(other);

        for (int sequence = 4; sequence <= 6; sequence++) {
            sessions.capture();
            for (Sessions each : List.of(sessions, other)) {
                each.find(command(6 - sequence % 2, sequence, 2), 300);
                each.store(command(6 - sequence % 2, sequence, 2), new EntryId(20 + sequence, 1), 300, bytes("x"));
            }
        }

        assertThat(written(sessions)).isEqualTo(written(other));
    }

    @Test
    void what_was_written_is_read_back_whole_and_in_order() throws IOException {
        fill(sessions);

        Sessions read = read(written(sessions));

        assertThat(written(read)).isEqualTo(written(sessions));
        assertThat(view(read.find(command(5, 2, 0), 0))).contains(kept(8, "two"));
        assertThat(view(read.find(command(5, 3, 0), 0))).contains(indexOnly(9));
        assertThat(view(read.find(new Origin.Keyed("\u20ac")))).contains(kept(11, "keyed"));
        assertThatThrownBy(() -> read.find(command(5, 1, 0), 0)).isInstanceOf(Rejected.class);
    }

    @Test
    void keys_are_read_back_wherever_the_oldest_lies_in_their_table() throws IOException {
        for (int key = 0; key < 40; key++) {
            long nowMillis = key * Sessions.IDLE_MILLIS / 5;
            sessions.expire(nowMillis);
            sessions.store(new Origin.Keyed("k" + key), new EntryId(key + 1, 1), nowMillis, bytes("r" + key));

            Sessions read = read(written(sessions));

            for (int earlier = 0; earlier <= key; earlier++) {
                assertThat(view(read.find(new Origin.Keyed("k" + earlier))))
                        .isEqualTo(
                                earlier < key - 5 ? Optional.empty() : Optional.of(kept(earlier + 1, "r" + earlier)));
            }
        }
    }

    @Test
    void a_full_session_is_read_back() throws IOException {
        sessions.register(5, 0);
        for (int sequence = 1; sequence <= Sessions.MAX_RESULTS; sequence++) {
            keep(command(5, sequence, 0), 5 + sequence, "a");
        }

        assertThat(written(read(written(sessions)))).isEqualTo(written(sessions));
    }

    @Test
    void sessions_that_were_read_back_expire_like_the_original() throws IOException {
        fill(sessions);
        Sessions read = read(written(sessions));

        sessions.expire(150 + Sessions.IDLE_MILLIS);
        read.expire(150 + Sessions.IDLE_MILLIS);

        assertThat(written(read)).isEqualTo(written(sessions));
    }

    @Test
    void every_cut_is_an_error() throws IOException {
        fill(sessions);
        byte[] whole = written(sessions);

        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> read(cut)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void unknown_format_is_an_error_that_says_so() {
        assertThatThrownBy(() -> read(new byte[] {9}))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("unknown format 9");
    }

    @Test
    void counts_that_cannot_be_are_errors() {
        byte[] sessionsBelowZero = {1, -1, -1, -1, -1, 0, 0, 0, 0};
        byte[] keysBelowZero = {1, 0, 0, 0, 0, -1, -1, -1, -1};

        assertThatThrownBy(() -> read(sessionsBelowZero)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> read(keysBelowZero)).isInstanceOf(IOException.class);
    }

    @Test
    void garbage_is_an_io_error_or_is_read_but_never_anything_else() throws IOException {
        fill(sessions);
        Random random = new Random(42);
        byte[] whole = written(sessions);

        for (int round = 0; round < 2_000; round++) {
            byte[] damaged = whole.clone();
            damaged[random.nextInt(damaged.length)] ^= (byte) (1 << random.nextInt(8));
            Throwable thrown = catchThrowableOfType(Throwable.class, () -> read(damaged));
            assertThat(thrown)
                    .as("seed 42, round %d", round)
                    .satisfiesAnyOf(
                            none -> assertThat(none).isNull(),
                            error -> assertThat(error).isInstanceOf(IOException.class));
        }
    }

    private static void fill(Sessions sessions) {
        sessions.register(5, 100);
        sessions.own(5, 77);
        sessions.register(6, 100);
        for (int sequence = 1; sequence <= 2; sequence++) {
            sessions.find(command(5, sequence, 0), 200);
            sessions.store(
                    command(5, sequence, 0), new EntryId(6 + sequence, 1), 200, bytes(sequence == 1 ? "one" : "two"));
        }
        sessions.find(command(5, 3, 1), 200);
        ByteBuffer large = ByteBuffer.allocate(StoredResult.MAX_RESULT_BYTES + 1);
        sessions.store(command(5, 3, 1), new EntryId(9, 1), 200, large);
        sessions.store(new Origin.Keyed("a"), new EntryId(10, 1), 100, bytes(""));
        sessions.store(new Origin.Keyed("\u20ac"), new EntryId(11, 1), 200, bytes("keyed"));
    }

    private void keep(Origin command, long index, String result) {
        sessions.store(command, new EntryId(index, 1), 0, bytes(result));
    }

    private void assertRejected(Origin.InSession command, long timeMillis, Rejected.Reason reason) {
        Rejected rejected = catchThrowableOfType(Rejected.class, () -> sessions.find(command, timeMillis));
        assertThat(rejected.reason()).isEqualTo(reason);
    }

    private static Origin.InSession command(long session, long sequence, long seen) {
        return new Origin.InSession(session, sequence, seen);
    }

    /** What a {@link StoredResult} holds. */
    private record StoredView(EntryId entryId, Optional<ByteBuffer> result) {}

    private static Optional<StoredView> view(Optional<StoredResult> found) {
        return found.map(kept -> new StoredView(kept.entryId(), kept.result()));
    }

    private static StoredView indexOnly(long index) {
        return new StoredView(new EntryId(index, 1), Optional.empty());
    }

    private static StoredView kept(long index, String result) {
        return new StoredView(new EntryId(index, 1), Optional.of(bytes(result)));
    }

    private static byte[] written(Sessions sessions) throws IOException {
        return written(sessions.capture());
    }

    private static byte[] written(Sessions.Captured state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.writeTo(new DataOutputStream(out), new RecentKeys());
        return out.toByteArray();
    }

    private static Sessions read(byte[] bytes) throws IOException {
        return Sessions.readFrom(
                new DataInputStream(new ByteArrayInputStream(bytes)), new RecentKeys(), SessionMemory.UNLIMITED);
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void the_sessions_of_an_owner_are_counted_until_they_have_expired() {
        Sessions sessions = new Sessions();
        for (long id = 1; id <= 3; id++) {
            sessions.register(id, 1_000 * id);
            sessions.own(id, id % 2);
        }

        assertThat(sessions.count(1, 0)).isEqualTo(2);
        assertThat(sessions.count(1, 1_001 + Sessions.IDLE_MILLIS)).isEqualTo(1);
    }
}
