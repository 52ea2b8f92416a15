package io.raftlite.client.leases;

import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Handles;
import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.calls.ClientFutures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseRenewerTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final String PATH = "/api/v1/leases";
    private static final String RENEW = PATH + "/renew";
    private static final Response RENEWED = new Response(200, "{\"renewed\":[],\"expired\":[]}");
    private static final Response OPEN = new Response(200, "{\"lease\":\"x\",\"ttlMillis\":1000,\"index\":4}");

    private final FakeNode node = new FakeNode().on(PATH, OPEN);
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void a_lease_ends_here_before_it_ends_in_the_cluster() {
        long second = TimeUnit.SECONDS.toNanos(1);
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(9), false, 5);
        assertThat(lease.isAlive(6)).isFalse();

        lease.open();

        assertThat(lease.isAlive(6)).isTrue();
        assertThat(lease.isDue(5 + 3 * second - 1)).isFalse();
        assertThat(lease.isDue(5 + 3 * second)).isTrue();
        assertThat(lease.isAlive(5 + 8 * second)).isTrue();

        lease.renewed(4 * second);

        assertThat(lease.isAlive(12 * second)).isTrue();
        assertThat(lease.isAlive(13 * second - 1)).isFalse();
    }

    @Test
    void a_lease_ends_earlier_by_the_notice_that_its_owner_wants() {
        long second = TimeUnit.SECONDS.toNanos(1);
        var _ = Handles.leasesOf(client).loseEarly(Duration.ofSeconds(5));
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(20), false, 0);
        lease.open();

        assertThat(lease.isAlive(14 * second - 1)).isTrue();
        assertThat(lease.isAlive(14 * second)).isFalse();
        assertThat(lease.heldNanos(14 * second)).isEqualTo(5 * second);
    }

    @Test
    void a_lease_needs_its_next_check_when_it_is_due_and_during_a_renewal_when_it_ends() {
        long second = TimeUnit.SECONDS.toNanos(1);
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(30), false, 0);
        assertThat(lease.nextNanos(4 * second)).isEqualTo(6 * second);

        lease.isRenewing = true;

        assertThat(lease.nextNanos(12 * second)).isEqualTo(17 * second);
    }

    @Test
    void a_lease_that_was_seen_to_be_over_is_not_brought_back_by_a_late_response() {
        long second = TimeUnit.SECONDS.toNanos(1);
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(9), false, 0);
        lease.open();
        assertThat(lease.isAlive(9 * second)).isFalse();

        lease.renewed(8 * second);

        assertThat(lease.isAlive(10 * second)).isFalse();
        assertThat(lease.isOver(10 * second)).isTrue();
    }

    @Test
    void a_late_response_to_an_earlier_renewal_does_not_shorten_a_lease() {
        long second = TimeUnit.SECONDS.toNanos(1);
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(9), false, 0);
        lease.open();
        lease.renewed(6 * second);

        lease.renewed(3 * second);

        assertThat(lease.isAlive(14 * second)).isTrue();
    }

    /** The cluster counts from the entry in its log, and the response may take any time after that. */
    @Test
    void the_ttl_counts_from_before_a_request_has_reached_the_node() {
        AtomicLong arrivedNanos = new AtomicLong();
        try (FakeNode timing = new FakeNode().serving(PATH, request -> {
                    arrivedNanos.set(System.nanoTime());
                    return OPEN;
                });
                RaftClient own = FakeNode.connect(timing.url())) {
            Lease lease = own.lease(Duration.ofHours(1));
            lease.opened().join();
            LeaseState state = stateOf(lease);
            long opened = arrivedNanos.get();
            assertThat(state.isDue(opened + state.periodNanos())).isTrue();
            long left = state.leftNanos(opened);

            Handles.userOf(lease).renewNow();
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> state.leftNanos(opened) > left);

            assertThat(state.isDue(arrivedNanos.get() + state.periodNanos())).isTrue();
        }
    }

    private static LeaseState stateOf(Lease lease) {
        return (LeaseState)
                assertThat(Handles.userOf(lease)).extracting("state").actual();
    }

    @Test
    void leases_that_are_opened_at_the_same_time_share_requests() {
        CountDownLatch gate = new CountDownLatch(1);
        node.heldBy(gate);
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            leases.add(client.lease(Duration.ofSeconds(30)));
        }

        gate.countDown();
        leases.forEach(lease -> lease.opened().join());

        assertThat(leases).allMatch(Lease::isAlive);
        assertThat(node.received(PATH))
                .hasSize(2)
                .first()
                .satisfies(
                        asked -> assertThat(asked.body()).contains(leases.get(0).id()));
        assertThat(node.received(PATH).get(1).body())
                .contains(leases.stream().skip(1).map(Lease::id).toList());
    }

    @Test
    void leases_that_would_be_due_soon_are_renewed_in_one_request() throws Exception {
        node.silentFor(RENEW);
        List<Lease> leases = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            leases.add(client.lease(Duration.ofSeconds(30)));
        }
        for (Lease lease : leases) {
            lease.opened().join();
        }

        Handles.userOf(leases.get(0)).renewNow();
        node.awaitSilenced();

        assertThat(node.received(RENEW).get(0).body())
                .contains(leases.stream().map(Lease::id).toList());
        assertThat(stateOf(leases.get(0)).isDue(System.nanoTime()))
                .as("due again while its renewal is in flight")
                .isFalse();
    }

    @Test
    void a_lease_that_cannot_be_renewed_is_lost_and_a_listener_that_blocks_delays_no_other() throws Exception {
        node.silentFor(RENEW);
        CountDownLatch gate = new CountDownLatch(1);
        CountDownLatch notified = new CountDownLatch(2);
        Lease one = client.lease(Duration.ofSeconds(1));
        Lease other = client.lease(Duration.ofSeconds(1));
        one.onLost(() -> await(gate));
        one.onLost(notified::countDown);
        other.onLost(notified::countDown);

        await(notified);

        assertThat(one.isAlive()).isFalse();
        assertThat(other.isAlive()).isFalse();
        gate.countDown();
        CountDownLatch late = new CountDownLatch(1);
        one.onLost(late::countDown);
        assertThat(late.getCount()).isZero();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void users_with_the_same_time_to_live_share_a_lease_that_stays_for_the_next() {
        Lease one = client.sharedLease(DAY);
        Lease other = client.sharedLease(DAY);
        one.opened().join();

        one.close();

        assertThat(one.isAlive()).isFalse();
        assertThat(other.isAlive()).isTrue();
        other.close();
        assertThat(client.sharedLease(DAY).id()).isEqualTo(one.id());
        assertThat(client.sharedLease(DAY.multipliedBy(2)).id()).isNotEqualTo(one.id());
        assertThat(node.received(PATH)).noneMatch(asked -> asked.method().equals("DELETE"));
    }

    /** A lock that got such a lease would be lost, and nobody would notify its holder. */
    @Test
    void a_shared_lease_without_a_user_for_its_ttl_is_neither_renewed_nor_given_to_the_next() throws Exception {
        node.silentFor(RENEW);
        Lease unused = client.sharedLease(DAY).opened().join();
        unused.close();
        stateOf(unused).usedUntil(System.nanoTime() - DAY.toNanos());
        Lease justUsed = client.sharedLease(Duration.ofHours(1)).opened().join();
        stateOf(justUsed).usedUntil(System.nanoTime() - DAY.toNanos());
        justUsed.close();

        Handles.userOf(client.lease(DAY.multipliedBy(2)).opened().join()).renewNow();
        node.awaitSilenced();

        assertThat(node.received(RENEW).get(0).body()).contains(justUsed.id()).doesNotContain(unused.id());
        assertThat(client.sharedLease(DAY).id()).isNotEqualTo(unused.id());
    }

    @Test
    void a_lease_that_is_not_shared_ends_when_it_is_closed() {
        Lease lease = client.lease(DAY);
        lease.opened().join();
        node.on(PATH, new Response(200, "{\"deleted\":3}"));

        lease.close();
        lease.close();

        assertThat(Handles.renewerOf(client).left(Handles.leasesOf(client))).isEmpty();
        assertThat(node.received(PATH))
                .filteredOn(asked -> asked.method().equals("DELETE"))
                .singleElement()
                .satisfies(asked -> assertThat(asked.pathAndQuery()).startsWith(PATH + "/" + lease.id()));
    }

    @Test
    void a_lease_whose_opening_took_its_whole_ttl_is_open_after_a_renewal() {
        Lease lease = openedLate(_ -> RENEWED);

        assertThat(lease.opened()).succeedsWithin(WAIT).matches(Lease::isAlive);
        assertThat(node.received(RENEW)).isNotEmpty();
    }

    @Test
    void a_lease_whose_opening_took_its_whole_ttl_fails_with_the_refusal_of_its_renewal() {
        Lease lease = openedLate(_ -> problem(403, "forbidden", "not-applied", false));

        assertThat(lease.opened()).failsWithin(WAIT).withThrowableThat().withMessageContaining("it is forbidden");
    }

    @Test
    void a_lease_that_the_cluster_has_ended_during_its_opening_is_never_alive() {
        Lease lease = openedLate(LeaseRenewerTest::expired);

        assertThat(lease.opened()).failsWithin(WAIT).withThrowableThat().withMessageContaining("has ended the lease");
        assertThat(lease.isAlive()).isFalse();
    }

    /** Returns a lease whose TTL is over when the response to its opening comes. */
    private Lease openedLate(Function<Lease, Response> renewal) {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        Lease lease = client.lease(DAY);
        node.on(RENEW, renewal.apply(lease));
        stateOf(lease).renewed(System.nanoTime() - DAY.toNanos());
        responses.countDown();
        return lease;
    }

    private static Response expired(Lease lease) {
        return new Response(200, "{\"renewed\":[],\"expired\":[\"" + lease.id() + "\"]}");
    }

    /** Nobody would renew or revoke it. */
    @Test
    void a_lease_that_has_failed_while_it_waited_for_an_earlier_one_is_not_opened() {
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        client.lease(DAY);
        Lease failed = client.lease(DAY);
        Lease last = client.lease(DAY);
        Handles.renewerOf(client).lose(List.of(stateOf(failed)), ClientFutures.closed());

        responses.countDown();

        assertThat(last.opened()).succeedsWithin(WAIT);
        assertThat(node.received(PATH)).noneMatch(asked -> asked.body().contains(failed.id()));
    }

    @Test
    void a_client_that_waits_for_its_releases_fails_only_the_leases_that_are_not_open() {
        Lease open = client.lease(DAY).opened().join();
        node.silentFor(PATH);
        Lease opening = client.lease(DAY);

        Handles.renewerOf(client).failUnopened(Handles.leasesOf(client));

        assertThat(opening.opened()).failsWithin(WAIT).withThrowableThat().withMessageContaining("closed");
        assertThat(open.isAlive()).isTrue();
    }

    @Test
    void a_lease_that_is_being_opened_outlasts_the_renewal_of_another() {
        node.on(RENEW, RENEWED);
        Lease open = client.lease(DAY);
        open.opened().join();
        CountDownLatch responses = new CountDownLatch(1);
        node.heldBy(responses);
        Lease opening = client.lease(DAY);

        Handles.userOf(open).renewNow();
        Awaitility.await().atMost(WAIT).until(() -> !node.received(RENEW).isEmpty());
        responses.countDown();

        assertThat(opening.opened()).succeedsWithin(WAIT);
    }

    /** A thousand leases share a request, and each of those would take the whole timeout. */
    @Test
    void the_timeout_for_opening_a_lease_includes_the_wait_for_earlier_ones() {
        node.silentFor(PATH);
        try (RaftClient hasty = hasty()) {
            for (int i = 0; i < 20_000; i++) {
                hasty.lease(DAY);
            }

            assertThat(hasty.lease(DAY).opened())
                    .failsWithin(WAIT)
                    .withThrowableThat()
                    .withMessageContaining("not opened in time");
        }
    }

    /** Otherwise the requests of many TTLs would use up the timeout of the last one. */
    @Test
    void a_lease_does_not_wait_for_the_opening_of_one_with_another_ttl() throws InterruptedException {
        node.silentFor(PATH);
        client.lease(DAY);
        node.awaitSilenced();

        Lease other = client.lease(Duration.ofHours(1));

        Awaitility.await()
                .atMost(WAIT)
                .until(() -> node.received(PATH).getLast().body().contains(other.id()));
    }

    private RaftClient hasty() {
        return FakeNode.settings(node.url()).timeout(Duration.ofMillis(200)).build();
    }

    @Test
    void the_cluster_is_told_the_time_to_live_that_counts_here() {
        client.lease(Duration.ofMillis(90_500)).opened().join();

        assertThat(node.received(PATH).get(0).body()).contains("\"ttl\":\"90500ms\"");
    }

    @Test
    void a_renewal_may_take_only_as_long_as_its_lease_lasts() {
        long second = TimeUnit.SECONDS.toNanos(1);
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(20), false, 0);
        lease.open();

        assertThat(lease.leftNanos(15 * second)).isEqualTo(4 * second);
    }

    @Test
    void a_renewal_is_hedged_again_if_its_first_hedge_has_no_response_either() {
        Response none = new Response(-1, "");
        node.on(RENEW, none, none, RENEWED);
        CompletableFuture<Boolean> isRenewed = new CompletableFuture<>();
        LeaseState lease = new LeaseState(Handles.leasesOf(client), Duration.ofSeconds(1), false, 0);
        // The short time to live makes the hedges come soon, and this start keeps the deadline away.
        long begunNanos = System.nanoTime() + DAY.toNanos();

        new LeaseRequests(Handles.leasesOf(client).leader())
                .renew(
                        List.of(lease),
                        List.of(),
                        begunNanos,
                        (response, failure) -> isRenewed.complete(response != null));

        assertThat(isRenewed).succeedsWithin(WAIT).isEqualTo(true);
    }

    /** A key with a space is read with a listing, which may return a longer one. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "a b"})
    void only_the_user_whose_required_key_is_deleted_loses_a_shared_lease(String key) {
        node.on(RENEW, RENEWED);
        node.on("/submit", problem(404, "not-found", "applied", false))
                .on("/api/v1/kv", new Response(200, "{\"items\":[{\"key\":\"a bc\",\"value\":\"\",\"version\":3}]}"));
        Lease own = client.sharedLease(DAY);
        Lease other = client.sharedLease(DAY);
        own.opened().join();
        own.requireKey(key);
        CountDownLatch lost = new CountDownLatch(1);
        own.onLost(lost::countDown);

        Handles.userOf(own).renewNow();

        await(lost);
        assertThat(own.isAlive()).isFalse();
        assertThat(other.isAlive()).isTrue();
    }

    /** Its last user may still be stopping its work. */
    @Test
    void a_shared_lease_is_kept_for_a_ttl_after_the_required_key_of_its_last_user_is_deleted() {
        node.on(RENEW, RENEWED).on("/submit", problem(404, "not-found", "applied", false));
        Lease lease = client.sharedLease(DAY).opened().join();
        stateOf(lease).usedUntil(System.nanoTime() - DAY.toNanos());
        lease.requireKey("a");
        CountDownLatch lost = new CountDownLatch(1);
        lease.onLost(lost::countDown);

        Handles.userOf(lease).renewNow();

        await(lost);
        assertThat(stateOf(lease).isUnused(System.nanoTime())).isFalse();
    }

    @Test
    void a_lease_that_is_not_shared_is_over_when_its_required_key_is_deleted() {
        node.on(RENEW, RENEWED).on("/submit", problem(404, "not-found", "applied", false));
        Lease lease = client.lease(DAY).opened().join();
        lease.requireKey("a");
        CountDownLatch lost = new CountDownLatch(1);
        lease.onLost(lost::countDown);

        Handles.userOf(lease).renewNow();

        await(lost);
        assertThat(Handles.userOf(lease).isOver()).isTrue();
        assertThat(Handles.renewerOf(client).left(Handles.leasesOf(client))).isEmpty();
    }

    /** After an outage, the cluster may still have the lease, with places that their holders could not release. */
    @Test
    void a_shared_lease_that_is_lost_without_a_user_is_revoked() {
        Lease lease = client.sharedLease(DAY).opened().join();
        lease.close();
        node.on(RENEW, expired(lease));

        Handles.userOf(lease).renewNow();

        Awaitility.await()
                .atMost(WAIT)
                .until(() -> !node.received(PATH + "/" + lease.id()).isEmpty());
    }

    @Test
    void a_key_that_a_renewal_confirms_is_not_read() {
        node.on(RENEW, new Response(200, "{\"renewed\":[],\"expired\":[],\"checked\":{\"keys\":[\"a\"]}}"));
        node.on("/submit", problem(404, "not-found", "applied", false));
        Lease lease = client.lease(DAY).opened().join();
        CompletableFuture<Boolean> exists = new CompletableFuture<>();
        lease.monitorKey("a", exists::complete);

        Handles.userOf(lease).renewNow();

        assertThat(exists).succeedsWithin(WAIT).isEqualTo(true);
        assertThat(node.received(RENEW).getFirst().pathAndQuery()).contains("check=a");
    }

    @Test
    void a_key_that_a_renewal_does_not_confirm_is_read_and_found() {
        node.on(RENEW, RENEWED);
        node.on("/submit", FakeNode.ok("1", 5, 1));
        Lease lease = client.lease(DAY);
        lease.opened().join();
        CompletableFuture<Boolean> exists = new CompletableFuture<>();
        lease.monitorKey("a", exists::complete);

        Handles.userOf(lease).renewNow();

        assertThat(exists).succeedsWithin(WAIT).isEqualTo(true);
    }

    @Test
    void a_lease_outlives_a_key_that_it_only_monitors() {
        node.on(RENEW, RENEWED);
        node.on("/submit", problem(404, "not-found", "applied", false));
        Lease lease = client.lease(DAY);
        lease.opened().join();
        List<Boolean> reports = new CopyOnWriteArrayList<>();
        lease.monitorKey("a", reports::add);

        Awaitility.await().atMost(WAIT).until(() -> {
            Handles.userOf(lease).renewNow();
            return reports.size() >= 2;
        });

        assertThat(reports).containsOnly(false);
        assertThat(lease.isAlive()).isTrue();
    }

    @Test
    void the_end_of_a_lease_is_repeated_after_an_outage() {
        node.on(PATH, problem(503, "no-leader", "not-applied", true));
        try (RaftClient hasty = hasty()) {
            LeaseState lease = new LeaseState(Handles.leasesOf(hasty), DAY, false, 0);

            assertThatThrownBy(LeaseRequests.end(lease)::join).hasCauseInstanceOf(RaftClientException.class);

            int sent = node.received(PATH).size();
            Awaitility.await().atMost(WAIT).until(() -> node.received(PATH).size() > sent + 1);
        }
    }

    @Test
    void the_end_of_a_lease_is_awaited_beyond_a_refusal_of_a_proxy() {
        node.on(PATH, new Response(429, "<html>"), new Response(200, "{\"deleted\":0}"));
        LeaseState lease = new LeaseState(Handles.leasesOf(client), DAY, false, 0);

        assertThat(LeaseRequests.end(lease)).succeedsWithin(WAIT);
    }

    @Test
    void a_lease_that_is_closed_after_its_client_is_ended_in_the_cluster() {
        Lease lease = client.lease(DAY);
        lease.opened().join();
        client.close();

        lease.close();

        Awaitility.await()
                .atMost(WAIT)
                .until(() -> !node.received(PATH + "/" + lease.id()).isEmpty());
    }

    @Test
    void a_lease_that_could_not_be_opened_is_lost_and_not_shared() {
        node.on(PATH, problem(409, "upgrade-first", "not-applied", false));

        Lease lease = client.sharedLease(DAY);

        assertThatThrownBy(() -> lease.opened().join()).hasCauseInstanceOf(Refused.class);
        assertThat(lease.isAlive()).isFalse();
        assertThat(Handles.userOf(lease).isOver()).isTrue();
        assertThat(client.sharedLease(DAY).id()).isNotEqualTo(lease.id());
    }

    @Test
    void a_closed_client_loses_its_leases() throws Exception {
        Lease lease = client.lease(DAY);
        lease.opened().join();
        CountDownLatch notified = new CountDownLatch(1);
        lease.onLost(notified::countDown);

        client.close();

        await(notified);
        assertThat(lease.isAlive()).isFalse();
        assertThat(Handles.userOf(lease).lose())
                .as("listeners that a second loss would notify")
                .isEmpty();
        lease.close();
        assertThatThrownBy(() -> client.lease(DAY)).isInstanceOf(Unavailable.class);
    }

    @Test
    void a_time_to_live_has_bounds() {
        for (Duration ttl : List.of(Duration.ZERO, Duration.ofMillis(999), Duration.ofDays(366))) {
            assertThatThrownBy(() -> client.lease(ttl)).isInstanceOf(InvalidCommand.class);
        }
    }

    @Test
    void the_longest_time_to_live_is_a_year() {
        assertThat(client.lease(Duration.ofDays(365)).opened()).succeedsWithin(WAIT);
    }

    @Test
    void leases_of_groups_end_with_the_program() {
        String path = "/groups/accounts" + PATH;
        node.on(path, OPEN);
        Lease lease = client.group("accounts").lease(Duration.ofSeconds(30));
        lease.opened().join();
        List<String> notified = new ArrayList<>();
        lease.onLost(() -> notified.add("lost"));

        Handles.exit(client, Duration.ZERO);

        assertThat(notified).containsExactly("lost");
        assertThat(node.received(path + "/" + lease.id()))
                .singleElement()
                .satisfies(asked -> assertThat(asked.method()).isEqualTo("DELETE"));
    }
}
