package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionQueueTest {
    private static final InetAddress CROWD = loopback(1);
    private static final InetAddress OPERATOR = loopback(2);

    private final AdmissionQueue<String> queue = new AdmissionQueue<>();

    private void add(CallerKind kind, int count) {
        for (int i = 1; i <= count; i++) {
            queue.add(kind + " " + i, kind, CROWD);
        }
    }

    private List<String> admit(int count, boolean onlyUrgent) {
        List<String> admitted = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            queue.admitNext(onlyUrgent, admitted::add);
        }
        return admitted;
    }

    @Test
    void a_short_queue_admits_the_oldest() {
        add(CallerKind.URGENT, AdmissionQueue.ALWAYS_FIFO);

        assertThat(admit(2, false)).containsExactly("URGENT 1", "URGENT 2");
    }

    @Test
    void a_long_queue_admits_the_newest_unless_it_drains_fast() {
        add(CallerKind.URGENT, 100);

        assertThat(admit(43, false)).startsWith("URGENT 100").endsWith("URGENT 59", "URGENT 1");
        queue.decay(0.5);
        assertThat(admit(1, false)).containsExactly("URGENT 58");
    }

    @Test
    void callers_that_have_left_do_not_make_a_queue_look_fast() {
        add(CallerKind.URGENT, 100);

        for (int i = 0; i < 50; i++) {
            queue.admitNext(false, left -> false);
        }

        assertThat(admit(1, false)).containsExactly("URGENT 50");
    }

    @Test
    void no_kind_starves_another_or_a_caller_at_a_quiet_address() {
        add(CallerKind.MEMBER, 100);
        add(CallerKind.URGENT, 100);
        queue.add("operator", CallerKind.ORDINARY, OPERATOR);
        add(CallerKind.ORDINARY, 100);
        add(CallerKind.RENEWAL, 100);

        assertThat(admit(3 * (2 * AdmissionQueue.PRIORITY_TURNS + 1), false))
                .contains("MEMBER 100", "RENEWAL 1", "URGENT 100", "operator", "ORDINARY 100");
    }

    @Test
    void a_flood_of_renewals_does_not_starve_the_others_at_a_thread_that_lags() {
        add(CallerKind.RENEWAL, 10_000);

        List<String> admitted = new ArrayList<>();
        for (int round = 0; round < 100; round++) {
            queue.add("other", CallerKind.ORDINARY, OPERATOR);
            admitted.addAll(admitWhileLagging());
        }

        assertThat(admitted.subList(admitted.size() / 2, admitted.size())).contains("other");
    }

    @Test
    void a_renewal_from_a_quiet_address_does_not_wait_behind_a_flood_of_renewals() {
        add(CallerKind.RENEWAL, 10_000);
        queue.add("holder", CallerKind.RENEWAL, OPERATOR);

        assertThat(admit(2 * (AdmissionQueue.MAX_SPARSE + 1), true)).contains("holder");
    }

    /** Takes the slots of one round, in the order of the gate. */
    private List<String> admitWhileLagging() {
        List<String> admitted = admit(AdmissionQuota.PER_ROUND_IF_LAGGING, false);
        admitted.addAll(admit(AdmissionQuota.PER_ROUND, true));
        return admitted;
    }

    @Test
    void renewals_get_most_turns_beside_the_other_connections_of_their_clients() {
        add(CallerKind.URGENT, 100);
        add(CallerKind.RENEWAL, 100);

        assertThat(admit(50, true))
                .filteredOn(caller -> caller.startsWith("URGENT"))
                .hasSize(2);
    }

    @Test
    void an_address_is_quiet_again_when_its_connections_have_left_the_queue() {
        add(CallerKind.MEMBER, AdmissionQueue.MAX_SPARSE);
        add(CallerKind.ORDINARY, 100);

        for (int i = 0; i < 2 * AdmissionQueue.MAX_SPARSE; i++) {
            queue.add("probe", CallerKind.ORDINARY, OPERATOR);
            add(CallerKind.ORDINARY, 100);

            assertThat(admit(AdmissionQueue.MAX_SPARSE + 1, false)).contains("probe");
        }
    }

    @Test
    void urgent_slots_go_to_nobody_else() {
        add(CallerKind.ORDINARY, 10);
        add(CallerKind.URGENT, 1);
        add(CallerKind.MEMBER, 1);
        add(CallerKind.RENEWAL, 1);

        assertThat(admit(4, true)).containsExactly("MEMBER 1", "RENEWAL 1", "URGENT 1");
        assertThat(queue.hasUrgent()).isFalse();
    }

    @Test
    void the_surplus_is_the_oldest_of_the_longest_queue() {
        add(CallerKind.MEMBER, 5);
        add(CallerKind.ORDINARY, 6);

        assertThat(queue.removeSurplus(young -> false)).isEmpty();
        assertThat(queue.removeSurplus(old -> true)).contains("ORDINARY 1");
        assertThat(queue.size()).isEqualTo(10);
    }

    private static InetAddress loopback(int last) {
        try {
            return InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) last});
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
