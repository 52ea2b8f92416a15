package io.raftlite.http.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which of a peer's possible addresses is used. */
class AddressResolverTest {
    private static final URI CONFIGURED = URI.create("http://configured:1");
    private static final URI PROVIDED = URI.create("http://told:1");
    private static final URI CLAIMED = URI.create("http://claimed:1");

    private long now = Long.MAX_VALUE - 5;
    private final AddressResolver peer = new AddressResolver(CONFIGURED, now);

    @Test
    void a_peer_that_is_nowhere_else_is_sought_where_the_configuration_says() {
        assertThat(miss()).isEqualTo(CONFIGURED);
    }

    @Test
    void every_address_is_tried_beginning_with_the_announced_one() {
        peer.provided(PROVIDED);
        peer.announced(CLAIMED);
        List<URI> tried = new ArrayList<>();

        for (int i = 0; i < 4; i++) {
            tried.add(peer.current());
            miss();
        }

        assertThat(tried).containsExactly(CONFIGURED, CLAIMED, PROVIDED, CONFIGURED);
        assertThat(peer.known()).isEqualTo(CONFIGURED);
    }

    @Test
    void an_address_of_another_kind_is_as_good_as_none() {
        assertThat(peer.announced(URI.create("https://a:1/path"))).isFalse();
        assertThat(peer.announced(URI.create("mailto:a"))).isFalse();

        assertThat(miss()).isEqualTo(CONFIGURED);
    }

    @Test
    void two_tries_that_fail_together_skip_no_address() {
        peer.provided(PROVIDED);
        peer.announced(CLAIMED);
        long started = ++now;

        peer.failed(started, ++now, false);
        peer.failed(started, ++now, false);

        assertThat(peer.current()).isEqualTo(CLAIMED);
    }

    @Test
    void the_address_where_the_peer_was_met_is_the_known_one() {
        peer.provided(PROVIDED);
        miss();

        assertThat(meet()).isTrue();
        assertThat(meet()).isFalse();

        assertThat(peer.known()).isEqualTo(PROVIDED);
    }

    @Test
    void a_peer_that_was_there_a_moment_ago_has_time_to_start_again() {
        long opened = ++now;
        peer.reached(opened, ++now);
        now += 10 * AddressResolver.GRACE_NANOS;
        peer.announced(CLAIMED);

        // Ends the connection on which the peer was reached, and fails to reach it later.
        peer.failed(opened, now, false);
        assertThat(miss()).isEqualTo(CONFIGURED);
        now += AddressResolver.GRACE_NANOS;

        assertThat(miss()).isEqualTo(CLAIMED);
    }

    @Test
    void a_peer_that_times_out_has_a_longer_grace_period() {
        meet();
        peer.announced(CLAIMED);
        now += AddressResolver.GRACE_NANOS;

        peer.failed(now, now, true);
        assertThat(peer.current()).isEqualTo(CONFIGURED);
        assertThat(peer.isExpected(now)).isTrue();
        now += AddressResolver.TIMEOUT_GRACE_NANOS;
        peer.failed(now, now, true);

        assertThat(peer.current()).isEqualTo(CLAIMED);
        assertThat(peer.isExpected(now)).isFalse();
    }

    @Test
    void a_new_configuration_counts_at_once() {
        peer.provided(PROVIDED);
        miss();
        meet();

        assertThat(peer.configured(CLAIMED, ++now)).isTrue();
        assertThat(peer.current()).isEqualTo(CLAIMED);
        assertThat(peer.known()).isEqualTo(CLAIMED);
    }

    @Test
    void a_configuration_that_says_where_the_peer_was_found_changes_nothing() {
        peer.provided(PROVIDED);
        miss();
        meet();

        assertThat(peer.configured(PROVIDED, ++now)).isFalse();
        assertThat(peer.current()).isEqualTo(PROVIDED);
    }

    private boolean meet() {
        long started = ++now;
        return peer.reached(started, ++now);
    }

    private URI miss() {
        long started = ++now;
        peer.failed(started, ++now, false);
        return peer.current();
    }
}
