package io.raftlite.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.testing.StoreExtension;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What happens to locks, elections and the like while the cluster cannot be reached, and after that. */
@Tag("long")
class LostContactTest {
    private static final Duration TTL = Duration.ofSeconds(1);

    @RegisterExtension
    final StoreExtension store = new StoreExtension();

    private RaftClient client;

    @BeforeEach
    void connect() {
        client = store.client().build();
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }

    @Test
    void a_lock_is_lost_for_good() throws Exception {
        Lock lock = Lock.acquire(client, "jobs/nightly", TTL, TTL);
        CountDownLatch notified = new CountDownLatch(1);
        lock.onLost(notified::countDown);

        store.cutOff();
        notified.await();
        store.heal();

        try (Lock next = Lock.acquire(client, "jobs/nightly", Duration.ofSeconds(30))) {
            assertThat(next.token()).isGreaterThan(lock.token());
            assertThat(lock.isHeld()).isFalse();
            lock.close();
            assertThat(next.isHeld()).isTrue();
        }
    }

    @Test
    void a_service_registers_itself_again() {
        try (Registration here = new Registration(client, "services/search", "host:8080", TTL)) {
            store.cutOff();
            await(() -> !here.isRegistered());
            store.heal();
            await(here::isRegistered);

            assertThat(client.get("services/search/host:8080").join()).contains("host:8080");
        }
        assertThat(client.get("services/search/host:8080").join()).isEmpty();
    }

    @Test
    void a_leader_is_interrupted_and_leads_again_with_a_greater_token() throws Exception {
        BlockingQueue<Long> tokens = new LinkedBlockingQueue<>();
        LeaderElection.Task task = token -> {
            tokens.add(token);
            new CountDownLatch(1).await();
        };
        try (LeaderElection election = new LeaderElection(client, "leader", "one", task, TTL)) {
            long first = tokens.take();

            store.cutOff();
            await(() -> !election.isLeading());
            store.heal();

            assertThat(tokens.take()).isGreaterThan(first);
        }
    }

    @Test
    void cached_keys_report_that_their_watch_has_ended() {
        try (CachedKeys keys = new CachedKeys(client, "config/")) {
            assertThat(keys.failure()).isNotDone();

            client.close();

            assertThat(keys.failure().join()).hasMessageContaining("closed");
        }
    }

    @Test
    void cached_keys_stay_readable_and_follow_again() {
        client.set("config/a", "1").join();
        try (CachedKeys keys = new CachedKeys(client, "config/")) {
            store.cutOff();
            assertThat(keys.get("config/a")).contains("1");

            store.heal();
            long index = client.set("config/a", "2").join().index();
            await(() -> keys.index() >= index);

            assertThat(keys.get("config/a")).contains("2");
        }
    }
}
