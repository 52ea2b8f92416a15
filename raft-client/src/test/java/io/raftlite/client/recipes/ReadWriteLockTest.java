package io.raftlite.client.recipes;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.key;
import static io.raftlite.client.FakeLocks.removedKeys;
import static io.raftlite.client.FakeLocks.requests;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.FakeStore;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.StoreTransaction.Action;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The short way of a reader, and the holders for which a writer waits. */
class ReadWriteLockTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String QUEUE = PATH + "/catalogue";
    private static final String HOLDERS = "catalogue/held-by";
    private static final String TXN = "/api/v1/txn";
    private static final String KEYS = "/api/v1/kv";
    private static final String WATCH = "/api/v1/subscriptions";

    private final BlockingQueue<String> events =
            new LinkedBlockingQueue<>(List.of("data: {\"watch\":1,\"index\":60}\n\n"));
    private final FakeNode node = new FakeNode()
            .on(LEASES, LEASE_OPENED)
            .on(PATH + "/" + HOLDERS, first(41))
            .on(TXN, new Response(200, "{\"results\":[],\"index\":50}"))
            .streaming(WATCH, List.of(events));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static Response page(String... keys) {
        return new Response(
                200,
                Stream.of(keys)
                        .map(key -> "{\"key\":\"" + key + "\",\"value\":\"\",\"version\":7}")
                        .collect(Collectors.joining(",", "{\"items\":[", "]}")));
    }

    @Test
    void an_empty_name_is_refused_although_the_queue_of_its_readers_has_a_name() {
        assertThatThrownBy(() -> ReadWriteLock.read(client, "", WAIT)).hasMessageContaining("cannot be empty");
    }

    /** A reader is first among the holders also while a writer holds the lock, so it must always ask. */
    @Test
    void a_reader_joins_the_holders_at_once_if_no_writer_came_before_it() {
        node.on(QUEUE, first(41));

        try (Permit permit = ReadWriteLock.read(client, "catalogue", Duration.ZERO)) {
            assertThat(permit.isHeld()).isTrue();
            assertThat(requests(node)).containsExactly("POST " + HOLDERS, "READ catalogue/41");
            assertThat(node.frames().getLast().minIndex()).isEqualTo(41);
        }

        assertThat(removedKeys(node)).containsExactly(key(HOLDERS, 41));
        assertThat(node.received(TXN)).isEmpty();
    }

    @Test
    void a_reader_behind_a_writer_leaves_the_holders_and_waits_in_the_queue() {
        node.on(QUEUE + "/41", behind(41))
                .on(QUEUE, behind(45), first(45))
                .on(KEYS, page(key("catalogue", 40), key("catalogue", 45)));

        try (Permit permit = ReadWriteLock.read(client, "catalogue", WAIT)) {
            assertThat(permit.isHeld()).isTrue();
            assertThat(requests(node))
                    .containsExactlyInAnyOrder(
                            "POST " + HOLDERS,
                            "READ catalogue/41",
                            "DELETE " + HOLDERS + "/41",
                            "POST catalogue",
                            "GET catalogue/45");
            assertThat(node.received(QUEUE + "?").getFirst().body()).endsWith(" (shared)");
            assertThat(node.received(WATCH)).as("watches of the holders").isEmpty();
            assertThat(FakeStore.transactions(node).getFirst().steps())
                    .anyMatch(step -> step.action() == Action.SET && step.key().equals(key(HOLDERS, 45)));
        }

        assertThat(removedKeys(node)).containsExactly(key(HOLDERS, 41), key("catalogue", 45), key(HOLDERS, 45));
    }

    @Test
    void a_reader_that_cannot_ask_for_writers_fails_and_leaves_the_holders() {
        node.on(QUEUE, problem(403, "forbidden", "not-applied", false));

        assertThatThrownBy(() -> ReadWriteLock.read(client, "catalogue", WAIT)).hasMessageContaining("forbidden");

        assertThat(requests(node)).containsExactly("POST " + HOLDERS, "READ catalogue/41", "DELETE " + HOLDERS + "/41");
    }

    @Test
    void a_reader_whose_key_among_the_holders_is_deleted_loses_its_permit() {
        node.on(QUEUE, first(41)).on("/submit", problem(404, "not-found", "applied", false));
        Permit permit = ReadWriteLock.read(client, "catalogue", WAIT);
        CompletableFuture<Void> lost = new CompletableFuture<>();
        permit.onLost(() -> lost.complete(null));

        Handles.userOf(client.sharedLease(RecipeSupport.TTL)).renewNow();

        assertThat(lost).succeedsWithin(WAIT);
        assertThat(node.received("/submit").getFirst().body()).contains("GET " + key(HOLDERS, 41));
    }

    /** That reader will find the writer, and leave again. */
    @Test
    void a_writer_ignores_a_holder_with_a_greater_token() {
        node.on(QUEUE, first(41)).on(KEYS, page(key(HOLDERS, 42)));

        assertThat(ReadWriteLock.write(client, "catalogue", Duration.ZERO).token())
                .isEqualTo(41);
    }

    @Test
    void a_writer_yields_to_a_holder_with_a_smaller_token() {
        node.on(QUEUE, first(41)).on(KEYS, page(key(HOLDERS, 40), key(HOLDERS, 42)));

        assertThatThrownBy(() -> ReadWriteLock.write(client, "catalogue", Duration.ZERO))
                .hasMessageContaining("still hold");
    }

    @Test
    void the_exit_does_not_free_the_permit_of_a_reader_that_still_works() {
        node.on(QUEUE, first(41));
        var _ = ReadWriteLock.read(client, "catalogue", WAIT);

        Handles.exit(client, Duration.ZERO);

        assertThat(node.received(LEASES)).noneMatch(request -> request.method().equals("DELETE"));
        assertThat(removedKeys(node)).isEmpty();
    }
}
