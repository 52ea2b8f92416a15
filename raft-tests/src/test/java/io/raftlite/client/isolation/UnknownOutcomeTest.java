package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipes while no response arrives for longer than the client's timeout. No TTL ends within a test. */
@Tag("long")
class UnknownOutcomeTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    private final URI url = URI.create("http://localhost:" + FreePorts.next());
    private final RaftNode node = RaftNode.start(
            NodeConfig.builder("locks", "A", Map.of("A", url)).inMemory().build());
    private final PausingProxy proxy = new PausingProxy(url);
    private final RaftClient direct = RaftClient.connect(List.of(url));
    private final RaftClient client = RaftClient.builder()
            .endpoints(List.of(proxy.url()))
            .onlyEndpoints(true)
            .timeout(Duration.ofSeconds(5))
            .build();

    UnknownOutcomeTest() throws Exception {
        node.ready().join();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        direct.close();
        proxy.close();
        node.close();
    }

    /** Without a session, a request for a place would not leave the client while the proxy is paused. */
    private void openSession() {
        Lock.acquire(client, "warm-up", WAIT, DAY).close();
    }

    @Test
    void a_restore_that_hides_a_place_leaves_the_other_locks_held(@TempDir Path directory) throws IOException {
        openSession();
        Path backup = directory.resolve("backup.raft");
        direct.admin().backup(backup);
        Lock other = Lock.acquire(client, "other", WAIT, DAY);
        proxy.pauseAfter("jobs/");
        Lease lease = client.sharedLease(DAY);
        Place place = client.takePlace("jobs", "a", lease, DAY);
        await().atMost(WAIT).until(() -> direct.holder("jobs").join().isPresent());

        direct.admin().forced().restore(backup);
        proxy.redirect(url);
        proxy.resume();

        assertThat(place.first()).failsWithin(WAIT).withThrowableThat().withMessageContaining("restore");
        lease.close();
        assertThat(other.transaction().set("work", "done").submit().join().isDone())
                .isTrue();
        assertThat(other.isHeld()).isTrue();
        other.close();
        await().atMost(WAIT).until(() -> direct.holder("jobs").join().isEmpty());
    }

    @Test
    void a_patient_caller_gets_its_one_place_and_the_place_of_another_is_removed() {
        openSession();
        Lease lease = client.lease(DAY);
        lease.opened().join();

        proxy.pause();
        Place patient = client.takePlace("locks/patient", "a", lease, DAY);
        Place hasty = client.takePlace("locks/hasty", "b", lease, Duration.ofMillis(1));
        assertThat(hasty.first())
                .failsWithin(WAIT)
                .withThrowableThat()
                .withCauseInstanceOf(RaftClientException.Unavailable.class);
        proxy.resume();

        assertThat(patient.first()).succeedsWithin(WAIT);
        await().atMost(WAIT).until(() -> direct.count("locks/").join() == 1);
        assertThat(direct.holder("locks/patient").join()).contains("a");
        assertThat(lease.isAlive()).isTrue();
    }

    @Test
    void a_place_that_is_closed_after_its_client_is_removed_although_its_token_had_not_arrived() {
        openSession();
        Lease lease = client.lease(DAY);
        lease.opened().join();
        proxy.pauseAfter("jobs/");
        Place place = client.takePlace("jobs", "a", lease, DAY);
        await().atMost(WAIT).until(() -> direct.holder("jobs").join().isPresent());

        client.close();
        proxy.resume();
        place.close();

        await().atMost(WAIT).until(() -> direct.holder("jobs").join().isEmpty());
    }

    @Test
    void a_release_that_has_timed_out_still_frees_the_lock() {
        Lock lock = Lock.acquire(client, "jobs", WAIT, DAY);

        proxy.pause();
        lock.close();
        // The requests that wait in the proxy are lost.
        proxy.redirect(url);
        proxy.resume();

        await().atMost(WAIT).until(() -> direct.holder("jobs").join().isEmpty());
    }

    @Test
    void a_value_whose_update_has_timed_out_is_published_later_and_ends_with_its_registration() {
        Registration here = Registration.withValue(client, "services", "a", "idle", DAY);

        proxy.pause();
        assertThatThrownBy(() -> here.update("busy")).isInstanceOf(RaftClientException.class);
        proxy.redirect(url);
        proxy.resume();

        await().atMost(WAIT).until(() -> direct.get("services/a").join().equals(Optional.of("busy")));
        here.close();
        await().atMost(WAIT).until(() -> direct.get("services/a").join().isEmpty());
    }
}
