package io.raftlite.client.leases;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import java.time.Duration;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a {@link LeaseRenewer} checks its leases next. All times are days, so the tests read the timer instead of waiting for it. */
class LeaseTimerTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofDays(30);
    private static final String LEASES = "/api/v1/leases";
    private static final String RENEW = LEASES + "/renew";
    private static final Response RENEWED = new Response(200, "{\"renewed\":[],\"expired\":[]}");

    private final FakeNode node = new FakeNode()
            .on(LEASES, new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(RENEW, RENEWED);
    private final RaftClient client =
            FakeNode.settings(node.url()).timeout(Duration.ofDays(20)).build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private Object field(String name) {
        LeaseRenewer renewer = Handles.renewerOf(client);
        synchronized (renewer) {
            return assertThat(renewer).extracting(name).actual();
        }
    }

    private Future<?> timer() {
        return (Future<?>) field("timer");
    }

    private long daysUntilCheck() {
        return Duration.ofNanos((long) field("wakeNanos") - System.nanoTime())
                .plusHours(12)
                .toDays();
    }

    @Test
    void a_lease_that_is_being_opened_is_checked_after_the_timeout() {
        node.silentFor(LEASES);

        client.lease(TTL);

        assertThat(daysUntilCheck()).isEqualTo(20);
    }

    @Test
    void the_timer_is_set_for_the_lease_that_is_due_first() {
        client.lease(TTL).opened().join();
        assertThat(daysUntilCheck()).isEqualTo(10);

        client.lease(Duration.ofDays(300)).opened().join();
        assertThat(daysUntilCheck()).isEqualTo(10);

        Future<?> replaced = timer();
        client.lease(Duration.ofDays(3)).opened().join();
        assertThat(daysUntilCheck()).isEqualTo(1);
        assertThat(replaced).isCancelled();
    }

    @Test
    void a_lease_is_due_soon_after_a_refused_renewal_and_a_third_of_its_ttl_after_a_successful_one() {
        node.on(RENEW, FakeNode.problem(403, "forbidden", "not-applied", false), RENEWED);
        Lease lease = client.lease(TTL).opened().join();

        Handles.userOf(lease).renewNow();
        await().atMost(WAIT).until(() -> daysUntilCheck() == 1);
        Handles.userOf(lease).renewNow();
        await().atMost(WAIT).until(() -> daysUntilCheck() == 10);

        assertThat(lease.isAlive()).isTrue();
    }

    @Test
    void a_lease_whose_renewal_has_no_response_is_checked_at_its_end() throws InterruptedException {
        node.silentFor(RENEW);

        Handles.userOf(client.lease(TTL).opened().join()).renewNow();
        node.awaitSilenced();

        assertThat(daysUntilCheck()).isEqualTo(30);
    }

    @Test
    void the_timer_stops_after_the_last_lease_and_starts_again_with_the_next() {
        Lease last = client.lease(TTL).opened().join();
        last.close();
        Handles.userOf(last).renewNow();
        await().atMost(WAIT).until(() -> timer().isCancelled());

        client.lease(TTL).opened().join();

        assertThat(timer()).isNotDone();
        assertThat(daysUntilCheck()).isEqualTo(10);
    }

    /** The report of the loss may fail for lack of memory, and then only another check notifies the holder. */
    @Test
    void a_check_that_finds_the_last_lease_lost_is_followed_by_another() {
        client.lease(TTL).opened().join();
        Future<?> finding;
        synchronized (Handles.renewerOf(client)) {
            Handles.expireLeases(client);
            finding = timer();
        }

        await().atMost(WAIT).until(finding::isCancelled);

        assertThat(timer()).isNotSameAs(finding);
    }

    @Test
    void the_timer_stops_with_the_client() {
        client.lease(TTL).opened().join();

        client.close();

        await().atMost(WAIT).until(() -> timer().isCancelled());
    }
}
