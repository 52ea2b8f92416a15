package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.common.LastGoodDns.Limits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LastGoodDnsTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Limits PATIENT = new Limits(LONG, LONG, LONG);

    private final List<Runnable> background = new ArrayList<>();
    private final LastGoodDns patient = new LastGoodDns(this::resolve, task -> new Thread(task).start(), PATIENT);
    private final LastGoodDns hanging =
            new LastGoodDns(this::resolve, background::add, new Limits(Duration.ZERO, Duration.ZERO, LONG));

    /** The last byte of every name's address; 0 while DNS fails. */
    private volatile int last = 1;

    private List<InetAddress> resolve(String host) throws UnknownHostException {
        if (last == 0) {
            throw new UnknownHostException(host);
        }
        return address(last);
    }

    private static List<InetAddress> address(int last) throws UnknownHostException {
        return List.of(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last}));
    }

    private void learn(String host) {
        hanging.refresh(host);
        background.remove(0).run();
    }

    @Test
    void a_first_lookup_that_hangs_fails_and_its_late_result_counts() throws UnknownHostException {
        assertThatThrownBy(() -> hanging.lookup("b.test")).hasCauseInstanceOf(TimeoutException.class);

        background.get(0).run();

        assertThat(hanging.lookup("b.test")).isEqualTo(address(1));
    }

    @Test
    void a_first_lookup_starts_those_of_the_unknown_alternatives() throws UnknownHostException {
        learn("known.test");
        List<String> all = List.of("b.test", "c.test", "known.test", "127.0.0.1");

        assertThatThrownBy(() -> hanging.lookup("b.test", all)).hasCauseInstanceOf(TimeoutException.class);

        assertThat(background).hasSize(2);
        background.forEach(Runnable::run);
        assertThat(hanging.lookup("c.test", all)).isEqualTo(address(1));
    }

    @Test
    void an_address_that_is_too_old_is_not_used() throws UnknownHostException {
        LastGoodDns dns =
                new LastGoodDns(this::resolve, task -> new Thread(task).start(), new Limits(LONG, LONG, Duration.ZERO));
        dns.lookup("b.test");
        last = 0;

        assertThatThrownBy(() -> dns.lookup("b.test")).isInstanceOf(UnknownHostException.class);
    }

    @Test
    void a_name_keeps_its_last_good_address_only_while_dns_fails() throws UnknownHostException {
        patient.lookup("b.test");
        last = 2;
        assertThat(patient.lookup("b.test")).isEqualTo(address(2));

        last = 0;
        assertThat(patient.lookup("b.test")).isEqualTo(address(2));
        assertThatThrownBy(() -> patient.lookup("c.test")).isInstanceOf(UnknownHostException.class);

        last = 3;
        assertThat(patient.lookup("b.test")).isEqualTo(address(3));
    }

    @Test
    void a_lookup_that_hangs_is_not_repeated_and_its_late_result_counts() throws UnknownHostException {
        learn("b.test");
        last = 2;

        assertThat(hanging.lookup("b.test")).isEqualTo(address(1));
        assertThat(hanging.lookup("b.test")).isEqualTo(address(1));
        assertThat(background).hasSize(1);

        background.get(0).run();
        assertThat(hanging.lookup("b.test")).isEqualTo(address(2));
    }

    @Test
    void a_name_that_was_only_refreshed_has_a_last_good_address() throws UnknownHostException {
        hanging.refresh("b.test");
        background.get(0).run();
        last = 0;

        assertThat(hanging.lookup("b.test")).isEqualTo(address(1));
    }

    @Test
    void a_process_that_can_start_no_thread_uses_the_last_good_address() throws UnknownHostException {
        LastGoodDns dns = new LastGoodDns(
                this::resolve,
                task -> {
                    throw new OutOfMemoryError("unable to create native thread");
                },
                PATIENT);
        dns.lookup("b.test");

        assertThat(dns.lookup("b.test")).isEqualTo(address(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "127.0.0.1", "fe80::1"})
    void a_host_that_needs_no_dns_takes_no_thread(String host) throws UnknownHostException {
        hanging.lookup(host);
        hanging.lookup(host);

        assertThat(background).isEmpty();
    }

    @Test
    void the_name_that_was_unused_for_the_longest_time_is_dropped() throws UnknownHostException {
        for (int name = 0; name <= LastGoodDns.MAX_NAMES; name++) {
            learn("used.test");
            learn("n" + name + ".test");
        }
        last = 0;

        assertThat(hanging.lookup("used.test")).isEqualTo(address(1));
        assertThatThrownBy(() -> hanging.lookup("n0.test")).isInstanceOf(UnknownHostException.class);
    }
}
