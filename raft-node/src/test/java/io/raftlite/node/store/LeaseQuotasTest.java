package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.api.MembershipView;
import io.raftlite.node.kv.KeyValueMachine;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.Listing;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.ApiResponse;
import io.raftlite.node.route.TokenRole;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In which order a client opens and ends leases must not matter for their number. */
class LeaseQuotasTest {
    private static final AccessRights CLIENT = new AccessRights("app", TokenRole.WRITE, "app/");
    private static final List<Long> ALL =
            LongStream.rangeClosed(1, LeaseQuotas.MAX_PER_STORE).boxed().toList();
    private static final long ONE_MORE = LeaseQuotas.MAX_PER_STORE + 1;

    private final KeyValueMachine store = new KeyValueMachine();
    /** The results that the store has returned, and the client's node has not received yet. */
    private final Queue<Runnable> responses = new ArrayDeque<>();

    private final Map<String, LeaseQuotas.Client> ofNode = new HashMap<>();

    private boolean isSlow;
    private long index;
    private long now;
    private OneNode node;
    private LeaseQuotas leases;

    @BeforeEach
    void start() throws Exception {
        node = OneNode.start();
        leases = new LeaseQuotas(this::ask, new MembershipView(node.node().served()), ofNode, () -> now);
        assertThat(open(ALL)).isEqualTo(200);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private CompletableFuture<Listing> ask(ByteBuffer query) {
        Listing found = Listing.decode(store.query(query));
        CompletableFuture<Listing> response = new CompletableFuture<>();
        responses.add(() -> response.complete(found));
        if (!isSlow) {
            hear();
        }
        return response;
    }

    private void hear() {
        while (!responses.isEmpty()) {
            responses.remove().run();
        }
    }

    private CompletableFuture<ApiResponse> write(List<Long> some) {
        some.forEach(lease -> store.apply(++index, LeaseCommand.open(lease, 60_000)));
        return CompletableFuture.completedFuture(ApiResponse.text("opened"));
    }

    private int open(List<Long> some) {
        return leases.open(CLIENT, some, () -> write(some)).join().status();
    }

    private void end(List<Long> some) {
        some.forEach(lease -> store.apply(++index, LeaseCommand.end(lease)));
        now += TimeUnit.SECONDS.toNanos(1);
    }

    @Test
    void the_stores_of_a_node_share_a_limit_and_leases_that_have_ended_in_one_free_it_for_all() {
        List<LeaseQuotas> full = Stream.generate(this::otherStore).limit(3).toList();
        full.forEach(other -> assertThat(open(other, ALL)).isEqualTo(200));
        LeaseQuotas next = otherStore();
        assertThat(open(next, List.of(1L))).isEqualTo(503);

        end(List.of(1L));
        assertThat(open(next, List.of(1L))).isEqualTo(200);
        assertThat(open(next, List.of(2L))).isEqualTo(503);

        full.get(0).release();
        assertThat(open(next, List.of(2L))).isEqualTo(200);
    }

    /** Returns the leases of a store in which none ends. */
    private LeaseQuotas otherStore() {
        KeyValueMachine other = new KeyValueMachine();
        ALL.forEach(lease -> other.apply(lease, LeaseCommand.open(lease, 60_000)));
        return new LeaseQuotas(
                query -> CompletableFuture.completedFuture(Listing.decode(other.query(query))),
                new MembershipView(node.node().served()),
                ofNode,
                () -> now);
    }

    private static int open(LeaseQuotas in, List<Long> some) {
        return in.open(CLIENT, some, () -> CompletableFuture.completedFuture(ApiResponse.text("opened")))
                .join()
                .status();
    }

    @Test
    void the_quota_is_free_again_as_soon_as_one_has_ended() {
        assertThat(open(List.of(ONE_MORE))).isEqualTo(503);

        end(List.of(1L));

        assertThat(open(List.of(ONE_MORE))).isEqualTo(200);
        assertThat(open(List.of(1L))).isEqualTo(503);
    }

    @Test
    void a_lease_that_is_opened_again_while_the_store_is_asked_counts() {
        end(ALL);
        isSlow = true;
        CompletableFuture<ApiResponse> more = leases.open(CLIENT, List.of(ONE_MORE), () -> write(List.of(ONE_MORE)));
        responses.remove().run();
        CompletableFuture<ApiResponse> again = leases.open(CLIENT, ALL, () -> write(ALL));
        isSlow = false;
        responses.add(responses.remove());
        hear();

        assertThat(again.join().status()).isEqualTo(200);
        assertThat(more.join().status()).isEqualTo(503);
    }

    @Test
    void a_lease_whose_command_is_still_in_flight_counts() {
        CompletableFuture<ApiResponse> slow = new CompletableFuture<>();
        end(ALL);
        CompletableFuture<ApiResponse> again = leases.open(CLIENT, ALL, () -> slow);

        assertThat(open(List.of(ONE_MORE))).isEqualTo(503);
        slow.complete(ApiResponse.text("refused"));
        assertThat(again).isCompleted();
        now += TimeUnit.SECONDS.toNanos(1);

        assertThat(open(List.of(ONE_MORE))).isEqualTo(200);
    }
}
