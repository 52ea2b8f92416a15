package io.raftlite.node.catalog;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.Status;
import io.raftlite.node.calls.FakeCallContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What an operation checks between its read of the catalog and its command. */
class GroupAdminTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final HeldCatalog catalog = new HeldCatalog();
    private final GroupAdmin admin =
            new GroupAdmin(catalog, name -> false, 1, (group, to) -> CompletableFuture.allOf());

    /** A catalog whose first read the test completes. */
    private static final class HeldCatalog implements CatalogGroup {
        final CompletableFuture<Catalog.State> firstRead = new CompletableFuture<>();
        final List<CatalogCommand> submitted = new ArrayList<>();
        Catalog.State state = withOrders("first");
        Catalog.State atSubmit = state;
        Optional<Catalog.State> late = Optional.empty();
        long nowNanos;

        @Override
        public Status status() {
            NodeId self = NodeId.of("A");
            return FakeCallContext.follower(self, Configuration.ofVoters(List.of(self, NodeId.of("B"))));
        }

        @Override
        public Set<String> copies() {
            return Set.of();
        }

        @Override
        public long nanoTime() {
            return nowNanos;
        }

        @Override
        public Catalog.State state() {
            return state;
        }

        @Override
        public CompletableFuture<Catalog.State> read() {
            return firstRead.isDone() ? completedFuture(state) : firstRead;
        }

        @Override
        public CompletableFuture<String> submit(CatalogCommand command) {
            submitted.add(command);
            atSubmit = state;
            return completedFuture("");
        }

        @Override
        public CompletableFuture<Catalog.State> await(Predicate<Catalog.State> condition, Duration timeout) {
            state = late.filter(condition).orElse(state);
            return completedFuture(state);
        }
    }

    private static Catalog.State withOrders(String id) {
        TreeMap<String, String> nodes = new TreeMap<>(Map.of("A", "http://a:1"));
        GroupEntry.Membership members =
                new GroupEntry.Membership(id, 0, 1, nodes, new TreeSet<>(nodes.keySet()), new TreeSet<>());
        GroupEntry group = new GroupEntry("orders", id, "store", nodes, 1, members, Optional.empty());
        return new Catalog.State(new TreeMap<>(), new TreeMap<>(Map.of("orders", group)), List.of(), 9, 0);
    }

    @Test
    void a_delete_that_waited_at_a_node_that_was_cut_off_spares_the_next_group() {
        CompletableFuture<Boolean> delete = admin.delete("orders", WAIT);

        catalog.nowNanos += Duration.ofSeconds(30).toNanos();
        catalog.state = withOrders("second");
        catalog.firstRead.complete(catalog.state);

        assertThatThrownBy(delete::join).hasMessageContaining("created anew");
        assertThat(catalog.submitted).isEmpty();
    }

    @Test
    void a_move_to_a_node_that_was_just_removed_waits_until_the_catalog_knows_that() {
        GroupEntry.Membership stale =
                catalog.state.group("orders").orElseThrow().members();
        stale.addresses().put("B", "http://b:1");
        stale.voters().add("B");
        catalog.late = Optional.of(withOrders("first"));
        catalog.firstRead.complete(catalog.state);

        var _ = admin.move("orders", "A", "B", WAIT);

        assertThat(catalog.submitted).containsExactly(new CatalogCommand.Move("orders", "A", "B"));
        assertThat(catalog.atSubmit).isSameAs(catalog.late.orElseThrow());
    }

    @Test
    void a_held_move_can_be_awaited_but_not_canceled() {
        TreeMap<String, String> nodes = new TreeMap<>(Map.of("A", "http://a:1", "B", "http://b:1"));
        GroupEntry.Membership recovered =
                new GroupEntry.Membership("recovered", 1, 5, nodes, new TreeSet<>(nodes.keySet()), new TreeSet<>());
        catalog.state
                .groups()
                .replaceAll((name, group) -> group.with(recovered, Optional.of(new GroupEntry.Move("A", "B"))));
        catalog.firstRead.complete(catalog.state);

        assertThatThrownBy(admin.move("orders", "B", "A", WAIT)::join)
                .cause()
                .hasMessageContaining("remove its member A")
                .hasFieldOrPropertyWithValue("reason", Rejected.Reason.CONFLICT);
        assertThat(catalog.submitted).isEmpty();
        assertThat(admin.move("orders", "A", "B", WAIT)).isCompletedWithValue(false);
    }

    @Test
    void a_delete_at_a_node_that_only_lags_takes_the_present_group() {
        CompletableFuture<Boolean> delete = admin.delete("orders", WAIT);

        catalog.state = withOrders("second");
        catalog.firstRead.complete(catalog.state);

        assertThat(delete).isCompletedWithValue(true);
        assertThat(catalog.submitted).containsExactly(new CatalogCommand.Delete("orders", "second"));
    }

    @Test
    void a_node_that_was_paused_during_its_read_reads_again_before_a_move() {
        Catalog.State before = catalog.state;
        CompletableFuture<Boolean> move = admin.move(GroupTarget.in(before, "orders"), "A", "B", WAIT);

        catalog.nowNanos += Duration.ofSeconds(30).toNanos();
        catalog.state = withOrders("second");
        catalog.firstRead.complete(before);

        assertThatThrownBy(move::join).hasMessageContaining("created anew");
        assertThat(catalog.submitted).isEmpty();
    }

    @Test
    void a_read_that_expires_just_as_a_leader_appears_is_repeated() {
        CompletableFuture<Boolean> delete = admin.delete("orders", WAIT);

        catalog.firstRead.completeExceptionally(new RaftException.Overloaded("it was still queued"));

        assertThat(delete).isCompletedWithValue(true);
    }
}
