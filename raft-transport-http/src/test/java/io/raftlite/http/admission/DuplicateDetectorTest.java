package io.raftlite.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Envelope;
import io.raftlite.NodeId;
import io.raftlite.bootstrap.RecoveryNotice;
import io.raftlite.http.codec.WireHeaders;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Distinguishing a member from a process with a copy of its data. */
class DuplicateDetectorTest {
    private static final long MEMBER = 1;
    private static final long OTHER = 2;
    private static final long CONFIGURATION = 7;

    private final DuplicateDetector duplicates = new DuplicateDetector();

    @Test
    void a_process_that_sends_while_another_responds_at_the_address_stays_the_copy() {
        speaks(MEMBER, 10);
        speaks(OTHER, 20);
        duplicates.onResponse(MEMBER, 21, CONFIGURATION);

        assertThat(isCopy(OTHER, CONFIGURATION)).isTrue();
        assertThat(isCopy(MEMBER, CONFIGURATION)).isFalse();
        speaks(MEMBER, 30);
        duplicates.onResponse(MEMBER, 31, CONFIGURATION);
        assertThat(isCopy(OTHER, CONFIGURATION)).isTrue();
    }

    @Test
    void a_process_that_was_started_again_is_no_copy() {
        speaks(MEMBER, 10);
        duplicates.onResponse(MEMBER, 11, CONFIGURATION);
        speaks(OTHER, 20);
        duplicates.onResponse(OTHER, 21, CONFIGURATION);

        assertThat(isCopy(OTHER, CONFIGURATION)).isFalse();
    }

    @Test
    void a_response_to_an_older_request_proves_nothing_because_its_process_may_have_exited() {
        speaks(MEMBER, 10);
        speaks(OTHER, 20);
        duplicates.onResponse(MEMBER, 19, CONFIGURATION);

        assertThat(isCopy(OTHER, CONFIGURATION)).isFalse();
    }

    @Test
    void a_configuration_proves_nothing_against_a_process_with_a_newer_one() {
        speaks(OTHER, 10);
        duplicates.onResponse(MEMBER, 11, CONFIGURATION - 1);
        assertThat(isCopy(OTHER, CONFIGURATION)).isFalse();

        duplicates.onResponse(MEMBER, 12, DuplicateDetector.NOT_COMMITTED);
        assertThat(isCopy(OTHER, CONFIGURATION)).isFalse();
    }

    @Test
    void a_supposed_copy_is_admitted_once_it_shows_a_newer_configuration() {
        speaks(OTHER, 10);
        duplicates.onResponse(MEMBER, 11, CONFIGURATION);

        assertThat(isCopy(OTHER, CONFIGURATION + 1)).isFalse();
        duplicates.onRequest(headers(OTHER, CONFIGURATION + 1), 12);
        duplicates.onResponse(MEMBER, 13, CONFIGURATION);
        assertThat(isCopy(OTHER, CONFIGURATION + 1)).isFalse();
    }

    @Test
    void a_sender_without_a_run_id_is_no_copy() {
        speaks(WireHeaders.NO_RUN, 10);
        duplicates.onResponse(MEMBER, 11, CONFIGURATION);

        assertThat(isCopy(WireHeaders.NO_RUN, CONFIGURATION)).isFalse();
    }

    private void speaks(long run, long now) {
        duplicates.onRequest(headers(run, CONFIGURATION), now);
    }

    private boolean isCopy(long run, long configuration) {
        return duplicates.isCopy(headers(run, configuration));
    }

    private static WireHeaders headers(long run, long configuration) {
        Envelope envelope = new Envelope("c", NodeId.of("a"), NodeId.of("b"), 1, 0, 0);
        return new WireHeaders(
                envelope,
                "",
                1,
                run,
                WireHeaders.UNBOUND,
                Optional.empty(),
                configuration,
                0,
                "",
                Optional.empty(),
                false,
                OptionalLong.empty(),
                RecoveryNotice.NONE);
    }
}
