package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Permit;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The recipes as frameworks use them: closed in any order, with callbacks, and with values. No TTL ends within a test, unless it is short. */
@Tag("long")
@Execution(ExecutionMode.CONCURRENT)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrameworkRecipesTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);
    private static final Duration SHORT_TTL = Duration.ofSeconds(9);

    private final LocalCluster cluster = new LocalCluster();
    private final RaftClient other = cluster.client();

    FrameworkRecipesTest() throws Exception {}

    @AfterAll
    void close() {
        other.close();
        cluster.close();
    }

    private RaftClient afterAcquisitions(int count) {
        RaftClient client = cluster.client();
        IntStream.range(0, count)
                .forEach(i -> Lock.acquire(client, "warm-up", WAIT, DAY).close());
        return client;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void a_closed_client_frees_only_the_locks_that_are_released(int earlier) {
        RaftClient client = afterAcquisitions(earlier);
        Lock released = Lock.acquire(client, "released" + earlier, WAIT, DAY);
        Lock kept = Lock.acquire(client, "kept" + earlier, WAIT, DAY);

        client.close();
        released.close();

        Lock.acquire(other, released.name(), WAIT).close();
        assertThat(Lock.tryAcquire(other, kept.name())).isEmpty();
    }

    @Test
    void a_lost_lease_is_revoked_when_it_is_closed() {
        Lease lease = other.lease(SHORT_TTL);
        other.transaction().set("lost/kept", "1", lease).submit().join();
        CompletableFuture<Void> lost = new CompletableFuture<>();
        lease.onLost(() -> lost.complete(null));
        lease.requireKey("lost/missing");
        lost.join();
        assertThat(other.get("lost/kept").join()).isPresent();

        lease.close();

        // Renewing it from here keeps it from expiring by itself.
        HttpRequest renewal = HttpRequest.newBuilder(URI.create(cluster.address() + "/api/v1/leases/renew"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"leases\":[\"" + lease.id() + "\"]}"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        await().atMost(WAIT)
                .until(() -> http.send(renewal, HttpResponse.BodyHandlers.ofString())
                        .body()
                        .contains("\"renewed\":[]"));
    }

    @Test
    void locks_in_the_session_exclude_others_and_ignore_keys_that_are_no_waiters() {
        try (RaftClient client = afterAcquisitions(10)) {
            client.set("mails/00000000000000000001", "to ann").join();
            Permit reading = ReadWriteLock.read(client, "mails", Duration.ZERO);
            assertThatThrownBy(() -> ReadWriteLock.write(other, "mails", Duration.ZERO))
                    .hasMessageContaining("still hold");
            reading.close();
            Lock lock = Lock.tryAcquire(client, "mails").orElseThrow();
            assertThatThrownBy(() -> ReadWriteLock.read(other, "mails", Duration.ZERO))
                    .hasMessageContaining("still hold");
            lock.close();

            assertThat(other.count("mails/").join()).isOne();
        }
    }

    @Test
    void a_candidate_with_callbacks_leads_until_it_is_closed() throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        Function<String, LeaderElection> candidate = id -> LeaderElection.withCallbacks(
                other,
                "callbacks",
                id,
                token -> calls.add("granted " + id),
                () -> calls.add("revoked " + id + (Thread.interrupted() ? ", interrupted" : "")),
                DAY);
        LeaderElection first = candidate.apply("a");
        assertThat(calls.take()).isEqualTo("granted a");
        LeaderElection second = candidate.apply("b");
        await().atMost(WAIT).until(() -> other.count("callbacks/").join() == 2);
        assertThat(calls).isEmpty();

        first.close();

        assertThat(List.of(calls.take(), calls.take())).containsExactly("revoked a", "granted b");
        second.close();
    }

    @Test
    void a_callback_that_throws_is_revoked_and_one_that_swallows_its_interrupt_still_ends() throws Exception {
        BlockingQueue<String> calls = new LinkedBlockingQueue<>();
        AtomicInteger terms = new AtomicInteger();
        LeaderElection election = LeaderElection.withCallbacks(
                other,
                "careless",
                "a",
                token -> {
                    calls.add("granted");
                    if (terms.incrementAndGet() == 1) {
                        throw new IllegalStateException("the work cannot start");
                    }
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException swallowed) {
                        calls.add("interrupted");
                    }
                },
                () -> calls.add("revoked"),
                DAY);
        assertThat(List.of(calls.take(), calls.take(), calls.take())).containsExactly("granted", "revoked", "granted");

        election.close();

        assertThat(calls).containsExactly("interrupted", "revoked");
        assertThat(LeaderElection.leader(other, "careless")).isEmpty();
    }

    @Test
    void a_task_that_closes_its_election_and_its_client_frees_the_election() {
        RaftClient client = cluster.client();
        CompletableFuture<LeaderElection> own = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        own.complete(new LeaderElection(
                client,
                "own",
                "a",
                token -> {
                    own.join().close();
                    client.close();
                    closed.complete(null);
                },
                DAY));
        closed.join();

        await().atMost(WAIT).until(() -> LeaderElection.leader(other, "own").isEmpty());
    }

    @Test
    void a_deleted_registration_comes_back_with_its_last_valid_value() {
        try (Registration plain = new Registration(other, "services", "plain", SHORT_TTL);
                Registration valued = Registration.withValue(other, "services", "valued", "idle", SHORT_TTL)) {
            valued.update("very busy");
            assertThatThrownBy(() -> valued.update("x".repeat(2 << 20))).isInstanceOf(RaftClientException.class);

            other.deletePrefix("services/").join();

            await().atMost(WAIT).until(() -> other.count("services/").join() == 2 && plain.isRegistered());
            assertThat(other.get("services/valued").join()).contains("very busy");
            assertThat(other.get("services/plain").join()).contains("plain");
        }
        assertThat(other.count("services/").join()).isZero();
    }

    @Test
    void a_registration_comes_back_when_a_second_copy_with_its_key_has_ended() {
        try (Registration first = new Registration(other, "copies", "here", SHORT_TTL)) {
            new Registration(other, "copies", "here", SHORT_TTL).close();

            await().atMost(WAIT).until(() -> other.get("copies/here").join().isPresent() && first.isRegistered());
        }
    }

    @Test
    void a_place_moves_only_below_its_own_queue() {
        try (Lease lease = other.lease(DAY);
                Place place = other.takePlace("moving", "a", lease, WAIT)) {
            place.first().join();

            assertThatThrownBy(() -> place.moveTo("moving", "a")).isInstanceOf(IllegalArgumentException.class);
            assertThat(other.holder("moving").join()).contains("a");
        }
    }
}
