package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What {@link RaftClient.Builder#onCall} hears of locks and elections. */
class MeasuredAcquisitionsTest {
    private static final String LOCKS = "/api/v1/locks/";
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final FakeNode node = new FakeNode()
            .on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"index\":4}"))
            .on(LOCKS + "free", new Response(200, "{\"held\":true,\"token\":41}"))
            .on(LOCKS + "busy", new Response(200, "{\"held\":false,\"token\":42}"))
            .on(LOCKS + "secret", FakeNode.problem(403, "forbidden", "not-applied", false))
            .silentFor(LOCKS + "silent");
    private final RaftClient client = FakeNode.settings(node.url())
            .onCall((took, outcome) -> outcomes.add(outcome))
            .build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    @Test
    void a_lock_that_is_acquired_or_held_by_another_is_not_reported() {
        Lock.acquire(client, "free", WAIT, DAY).close();

        assertThat(Lock.tryAcquire(client, "busy")).isEmpty();
        assertThat(outcomes).isEmpty();
    }

    @Test
    void a_wait_that_the_program_interrupts_is_not_reported() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> Lock.acquire(client, "busy", DAY, DAY)).isInstanceOf(RaftClientException.class);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(outcomes).isEmpty();
    }

    @Test
    void a_failed_acquisition_is_reported_once_with_its_code() {
        assertThatThrownBy(() -> Lock.acquire(client, "secret", WAIT, DAY)).isInstanceOf(RaftClientException.class);
        assertThatThrownBy(() -> Semaphore.acquire(client, "secret", 2, WAIT)).isInstanceOf(RaftClientException.class);
        assertThatThrownBy(() -> Lock.acquire(client, "silent", Duration.ofMillis(1), DAY))
                .isInstanceOf(RaftClientException.class);

        assertThat(outcomes).containsExactly("forbidden", "forbidden", "unreachable");
    }

    @Test
    void a_place_is_reported_if_it_fails_but_not_if_the_program_leaves() {
        Place waiting = client.takePlace("busy", "", client.lease(DAY), DAY);
        waiting.taken().join();
        waiting.close();

        assertThat(client.takePlace("secret", "", client.lease(DAY), DAY).first())
                .failsWithin(WAIT);
        assertThatThrownBy(() -> client.takePlace("", "", client.lease(DAY), DAY))
                .isInstanceOf(RaftClientException.class);

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(outcomes).containsExactlyInAnyOrder("forbidden", "invalid-command"));
    }

    @Test
    void each_failed_campaign_is_reported() {
        try (LeaderElection election = new LeaderElection(client, "secret", "me", token -> {})) {
            await().atMost(WAIT).until(() -> outcomes.size() >= 2);

            assertThat(outcomes).containsOnly("forbidden");
            assertThat(election.isLeading()).isFalse();
        }
    }
}
