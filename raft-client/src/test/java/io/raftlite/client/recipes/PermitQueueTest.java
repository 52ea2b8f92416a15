package io.raftlite.client.recipes;

import static io.raftlite.client.FakeLocks.LEASES;
import static io.raftlite.client.FakeLocks.LEASE_OPENED;
import static io.raftlite.client.FakeLocks.PATH;
import static io.raftlite.client.FakeLocks.behind;
import static io.raftlite.client.FakeLocks.first;
import static io.raftlite.client.FakeLocks.key;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A waiter with the token 41 is not first in the queue, and may take a permit only if the keys prove that one is free for it. */
class PermitQueueTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String TXN = "/api/v1/txn";
    private static final String HOLDERS = "pool/held-by";
    private static final String OWN = waiter(41, "host (shared)");
    private static final Response MOVED = new Response(200, "{\"results\":[],\"index\":50}");

    private final FakeNode node = new FakeNode()
            .on(LEASES, LEASE_OPENED)
            .on(PATH, behind(41))
            .serving(PATH + "/pool/41", request -> request.method().equals("GET") ? FakeNode.silent() : behind(41))
            .on(TXN, MOVED);
    private final RaftClient client = FakeNode.connect(node.url());

    private volatile List<String> queue = List.of(OWN);
    private volatile List<String> holders = List.of();
    private volatile String afterHolders = "";

    PermitQueueTest() {
        node.serving("/api/v1/kv", request -> {
            String target = request.pathAndQuery();
            return target.contains("held-by") ? page(holders, afterHolders) : page(queue, "");
        });
    }

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private static Response page(List<String> items, String more) {
        return new Response(200, "{\"items\":" + items + more + "}");
    }

    private static String item(String key, String text, String more) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + text + "\",\"version\":7" + more + "}";
    }

    private static String waiter(long token, String text) {
        return item(key("pool", token), text, ",\"ttlMillis\":15000");
    }

    private static String holder(long token) {
        return item(key(HOLDERS, token), "host", "");
    }

    private boolean acquires(int permits) {
        try {
            Semaphore.acquire(client, "pool", permits, Duration.ZERO).close();
            return true;
        } catch (Unavailable failure) {
            assertThat(failure.code()).isEqualTo("lock-held");
            return false;
        }
    }

    @Test
    void each_holder_and_each_earlier_waiter_needs_a_permit_and_counts_once() {
        queue = List.of(waiter(39, "host (shared)"), waiter(40, "host (shared)"), OWN, waiter(42, "host"));
        holders = List.of(holder(7), holder(39));

        assertThat(acquires(3)).isFalse();
        assertThat(node.received(TXN)).isEmpty();
        assertThat(acquires(4)).isTrue();
    }

    @Test
    void nobody_passes_an_exclusive_waiter() {
        queue = List.of(waiter(40, "host"), OWN);

        assertThat(acquires(9)).isFalse();
    }

    @Test
    void a_key_that_never_expires_or_has_no_token_is_no_waiter() {
        queue = List.of(
                item(key("pool", 39), "host", ""), item(key("pool", 40) + "/a", "host", ",\"ttlMillis\":15000"), OWN);

        assertThat(acquires(1)).isTrue();
    }

    @Test
    void a_waiter_that_does_not_find_itself_in_the_queue_takes_no_permit() {
        queue = List.of(waiter(40, "host (shared)"));

        assertThat(acquires(9)).isFalse();
    }

    @Test
    void a_waiter_that_cannot_count_all_holders_takes_no_permit() {
        holders = List.of(holder(7));
        afterHolders = ",\"next\":\"" + key(HOLDERS, 7) + "\"";

        assertThat(acquires(9)).isFalse();
    }

    @Test
    void a_waiter_whose_key_is_gone_before_its_move_has_no_permit() {
        node.on(TXN, new Response(412, "{\"failed\":[{\"key\":\"" + key("pool", 41) + "\"}]}"));

        assertThatThrownBy(() -> acquires(1)).isInstanceOf(Refused.class).hasMessageContaining("it is not held");
    }

    @Test
    void a_reader_passes_earlier_readers_but_no_writer() {
        node.on(PATH + "/" + HOLDERS, first(37)).on(PATH + "/pool/37", behind(37));
        queue = List.of(waiter(40, "host"), OWN);
        assertThatThrownBy(() -> ReadWriteLock.read(client, "pool", Duration.ZERO))
                .hasMessageContaining("still hold");

        queue = List.of(waiter(40, "host (shared)"), OWN);

        assertThat(ReadWriteLock.read(client, "pool", Duration.ZERO).isHeld()).isTrue();
    }

    @Test
    void a_thread_that_reads_does_not_wait_behind_a_writer_that_waits_for_it() {
        node.on(PATH + "/" + HOLDERS, first(37)).on(PATH + "/pool/37", first(37), behind(37));
        queue = List.of(waiter(40, "host"), OWN);
        Permit outer = ReadWriteLock.read(client, "pool", WAIT);

        assertThatThrownBy(() -> ReadWriteLock.read(client, "pool", WAIT)).hasMessageContaining("already holds");
        assertThatThrownBy(() -> ReadWriteLock.write(client, "pool", WAIT)).hasMessageContaining("cannot be upgraded");

        outer.close();
        assertThatThrownBy(() -> ReadWriteLock.read(client, "pool", Duration.ZERO))
                .hasMessageContaining("still hold");
    }
}
