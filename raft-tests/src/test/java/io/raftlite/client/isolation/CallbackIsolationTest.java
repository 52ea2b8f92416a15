package io.raftlite.client.isolation;

import static io.raftlite.client.isolation.Clusters.bytes;
import static io.raftlite.client.isolation.Clusters.unique;
import static io.raftlite.client.isolation.Waits.NEVER;
import static io.raftlite.client.isolation.Waits.WAIT;
import static io.raftlite.client.isolation.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.TypedClient;
import io.raftlite.client.recipes.Lock;
import io.raftlite.node.NodeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Situations in which calls of release 1.7 stayed open. {@link CallbackTableTest} has the general rule. */
@Tag("long")
class CallbackIsolationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private static Clusters clusters;

    @BeforeAll
    static void start(@TempDir Path directory) throws NodeException {
        clusters = new Clusters(directory);
    }

    @AfterAll
    static void stop() {
        clusters.close();
    }

    @Test
    void waits_end_at_their_timeouts_while_the_callback_of_another_wait_blocks() {
        try (RaftClient client = Clusters.client(clusters.groups).build();
                Callback callback = new Callback()) {
            RaftClient counter = client.group("counter");
            callback.attachTo(counter.awaitState(bytes(0), answer -> false, SECOND));
            var sameQuery = counter.awaitState(bytes(0), answer -> false, SECOND.multipliedBy(2));
            var otherQuery = counter.awaitState(bytes(1), answer -> false, SECOND.multipliedBy(2));

            callback.awaitEntry("the callback");

            for (CompletableFuture<?> wait : List.of(sameQuery, otherQuery)) {
                assertThat(wait).failsWithin(WAIT).withThrowableThat().withMessageContaining("not met within 2");
            }
        }
    }

    @Test
    void a_wait_for_a_lock_ends_before_the_timeout_of_the_client_if_the_node_goes_silent() throws IOException {
        String name = unique();
        try (Lock held = Lock.acquire(clusters.other, name, WAIT, NEVER);
                PausingProxy proxy = new PausingProxy(clusters.store);
                RaftClient client =
                        Clusters.client(proxy.url()).attemptTimeout(NEVER).build()) {
            // The first long poll shows that the waiter has a place, which it must release.
            proxy.pauseAt("?wait=");

            var acquired = Waits.start(() -> Lock.acquire(client, held.name(), SECOND.multipliedBy(3), NEVER));

            assertThat(failureOf(acquired)).isInstanceOf(RaftClientException.Unavailable.class);
        }
    }

    @Test
    void another_client_keeps_its_lock_while_the_callback_of_a_release_that_timed_out_blocks() throws Exception {
        Duration ttl = Duration.ofSeconds(12);
        try (PausingProxy proxy = new PausingProxy(clusters.store);
                RaftClient client = Clusters.client(proxy.url()).timeout(SECOND).build();
                Lock lock = Lock.acquire(clusters.other, unique(), WAIT, ttl);
                Callback callback = new Callback()) {
            Waits.retry(
                    "a lease",
                    Waits::isTimeout,
                    () -> await("a lease", client.sharedLease(NEVER).opened()).isAlive());
            Place place = client.takePlace(unique(), "me", client.sharedLease(NEVER), WAIT);
            await("the lock", place.first());
            proxy.pause();

            callback.attachTo(place.closeAsync());
            callback.awaitEntry("the callback");

            assertThat(Trial.renews(clusters.other, ttl)).isTrue();
            assertThat(lock.isHeld()).isTrue();
        }
    }

    @Test
    void a_decoder_or_condition_that_throws_an_error_fails_its_future() {
        try (RaftClient client = Clusters.client(clusters.groups).build()) {
            RaftClient counter = client.group("counter");
            TypedClient<Long, Boolean> typed = counter.typed(Clusters::bytes, result -> missingClass());

            List<CompletableFuture<?>> calls = List.of(
                    typed.submit(1L),
                    typed.submit(1L, unique()),
                    typed.read(0L),
                    typed.awaitState(0L, result -> true, NEVER),
                    counter.awaitState(bytes(0), answer -> missingClass(), NEVER));

            calls.forEach(call -> assertThat(failureOf(call)).isInstanceOf(RaftClientException.class));
            assertThat(counter.submit(bytes(1))).succeedsWithin(WAIT);
        }
    }

    private static boolean missingClass() {
        throw new NoClassDefFoundError("a class of the program");
    }

    private static Throwable failureOf(CompletableFuture<?> call) {
        return await("the end of the call", call.handle((result, failure) -> failure));
    }
}
