package io.raftlite.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.CachedKeys;
import io.raftlite.client.recipes.Lock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class StoreExtensionTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @RegisterExtension
    static final StoreExtension STORE = new StoreExtension();

    @RepeatedTest(2)
    void a_static_one_gives_each_test_a_new_node_that_can_be_reached() {
        try (RaftClient client = STORE.client().build()) {
            assertThat(client.setIfAbsent("x", "1").join()).isTrue();
        }
        STORE.cutOff();
    }

    @RepeatedTest(2)
    void a_node_that_a_test_starts_again_is_empty_and_ends_with_that_test() {
        for (int start = 0; start < 2; start++) {
            try (RaftClient client = STORE.client().build()) {
                assertThat(client.setIfAbsent("x", "1").join()).isTrue();
            }
            if (start == 0) {
                STORE.stop();
                STORE.start();
            }
        }
    }

    @Test
    void a_client_that_is_cut_off_loses_its_watches_and_calls_and_the_others_do_not() {
        try (RaftClient cut = STORE.client().timeout(Duration.ofSeconds(2)).build();
                RaftClient other = RaftClient.connect(List.of(STORE.url()));
                CachedKeys stale = new CachedKeys(cut, "");
                CachedKeys fresh = new CachedKeys(other, "")) {
            cut.set("ready", "").join();

            STORE.cutOff(cut.group("any"));

            fresh.await(other.set("x", "1").join().index(), WAIT);
            assertThat(cut.get("x")).failsWithin(WAIT);
            assertThat(stale.get("x")).isEmpty();
            STORE.heal();
            await().atMost(WAIT).until(() -> stale.get("x").isPresent());
        }
    }

    @Test
    void a_client_stays_cut_off_when_another_one_is_cut_off_too() {
        try (RaftClient first = STORE.client().timeout(Duration.ofSeconds(1)).build();
                RaftClient second = STORE.client().build()) {
            STORE.cutOff(first);

            STORE.cutOff(second);

            assertThat(first.get("x")).failsWithin(WAIT);
        }
    }

    @Test
    void the_leases_of_one_client_expire_at_once_and_it_is_not_told() {
        Duration ttl = Duration.ofHours(1);
        try (RaftClient first = STORE.client().build();
                RaftClient second = STORE.client().build();
                Lock lost = Lock.acquire(first, "a", WAIT, ttl);
                Lock kept = Lock.acquire(second, "b", WAIT, ttl)) {
            first.lease(ttl).close();
            first.transaction().set("c", "", first.lease(ttl)).submit().join();
            STORE.cutOff();

            STORE.expireLeases(first);

            STORE.heal();
            assertThat(second.scan("", "", 10).join().items())
                    .singleElement()
                    .satisfies(key -> assertThat(key.version()).isEqualTo(kept.token()));
            assertThat(lost.isHeld()).isTrue();
            assertThatThrownBy(() -> STORE.expireLeases(first)).hasMessageContaining("has no lease");
        }
    }

    @Test
    void a_cache_ages_while_it_is_cut_off_and_then_catches_up() {
        try (RaftClient client = STORE.client().build();
                CachedKeys cache = new CachedKeys(client, "config/")) {
            STORE.cutOff();

            // A stream confirms its position every three seconds.
            await().atMost(WAIT).until(() -> cache.age().toSeconds() >= 4);
            STORE.heal();

            cache.await(client.set("config/limit", "7").join().index(), WAIT);
            assertThat(cache.get("config/limit")).contains("7");
        }
    }
}
