package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.ApiRoute;
import io.raftlite.typed.TypedMachine;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a node does with the mistakes in a first draft of a program. */
class FaultyProgramTest {
    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());

    @TempDir
    Path data;

    private NodeConfig.Builder config() {
        return NodeConfig.builder("shop", "A", Map.of("A", address)).data(data);
    }

    @ParameterizedTest
    @CsvSource({"false, Order[pieces=7]", "true, (6 bytes)"})
    void halt_and_check_name_the_command_that_has_thrown(boolean hides, String text) throws Exception {
        NodeConfig config = config().hideCommands(hides).build();
        Shop shop = new Shop(1, pieces -> 1 / (pieces - 7));
        try (RaftNode node = RaftNode.start(config, shop)) {
            var _ = node.submit(shop, new Shop.Order(7));

            assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("; it was applying " + text);
            try (InputStream status = address.resolve("/api/v1/status").toURL().openStream()) {
                assertThat(status)
                        .asString(StandardCharsets.UTF_8)
                        .contains("by zero")
                        .doesNotContain(text);
            }
        }
        assertThatThrownBy(() -> RaftNode.check(config, new Shop(1, pieces -> 1 / (pieces - 7))))
                .hasMessageContaining("; it was applying " + text);
    }

    @Test
    void halt_names_the_migration_that_has_thrown() throws Exception {
        Shop shop = new Shop(3, pieces -> 0);
        try (RaftNode node = RaftNode.start(config().build(), shop)) {
            node.submit(shop, new Shop.Order(1)).get(1, MINUTES);
            var _ = node.raiseVersion(3);

            assertThatThrownBy(() -> node.stopped().get(1, MINUTES)).hasMessageContaining("was applying (version 3)");
        }
    }

    @Test
    void check_tries_each_pending_migration() throws Exception {
        order(new Shop(1, pieces -> 0));

        RaftNode.check(config().build(), new Shop(2, pieces -> 0));
        assertThatThrownBy(() -> RaftNode.check(config().build(), new Shop(3, pieces -> 0)))
                .hasMessageContaining("the migration to version 3 fails")
                .hasRootCauseInstanceOf(ArithmeticException.class);
    }

    /** Its sets would no longer sort after a restore. */
    private static final class Bids extends TypedMachine<Long, Long, List<Set<Long>>> {
        private List<Set<Long>> bids = new ArrayList<>();

        @Override
        protected Long apply(Long price) {
            bids.add(new TreeSet<>(Set.of(price)));
            return price;
        }

        @Override
        protected List<Set<Long>> state() {
            return bids;
        }

        @Override
        protected void restore(List<Set<Long>> state) {
            bids = state;
        }
    }

    @Test
    void check_reports_a_state_that_would_get_no_snapshot() throws Exception {
        Bids bids = new Bids();
        try (RaftNode node = RaftNode.start(config().build(), bids)) {
            node.submit(bids, 50L).get(1, MINUTES);
        }

        assertThatThrownBy(() -> RaftNode.check(config().build(), new Bids()))
                .hasMessageContainingAll("state-unfaithful", "state[] would no longer sort");
    }

    private void order(Shop shop) throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), shop)) {
            node.submit(shop, new Shop.Order(1)).get(1, MINUTES);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "2, order, gives another state",
        "1, order, gives another state",
        "1, bill, gives other results and another state"
    })
    void changed_price_halts(int latest, String label, String reason) throws Exception {
        order(new Shop(1, pieces -> 80));

        assertThatThrownBy(() -> RaftNode.check(config().build(), new Shop(latest, pieces -> 95, label)))
                .hasMessageContaining(reason);
        assertThatThrownBy(() -> statusOf(new Shop(latest, pieces -> 95, label)))
                .hasMessageContaining(reason);
        assertThat(statusOf(new Shop(1, pieces -> 80))).doesNotContain("replay-differs");
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 80, bill", "2, 1, 95, bill", "0, 0, 80, bill"})
    void other_texts_of_results_and_a_rollback_only_warn(int before, int latest, int price, String label)
            throws Exception {
        order(new Shop(before, pieces -> 80));

        assertThat(statusOf(new Shop(latest, pieces -> price, label))).contains("replay-differs");
    }

    @Test
    void results_decide_if_the_state_cannot_be_written() throws Exception {
        order(new Shop(1, pieces -> 80) {
            @Override
            protected List<Integer> state() {
                throw new UnsupportedOperationException();
            }
        });

        RaftNode.check(config().build(), new Shop(2, pieces -> 95));
        assertThatThrownBy(() -> RaftNode.check(config().build(), new Shop(1, pieces -> 80, "bill")))
                .hasMessageContaining("gives other results");
    }

    @Test
    @Tag("long")
    void shutdown_ends_although_the_digest_hangs() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();

        order(new Shop(1, pieces -> 80) {
            private int calls;

            @Override
            protected List<Integer> state() {
                // The first call is the check after the only command.
                if (!super.state().isEmpty() && ++calls > 1) {
                    entered.complete(null);
                    released.join();
                }
                return super.state();
            }
        });

        released.complete(null);
        assertThat(entered).isDone();
    }

    @Test
    @Tag("jvm")
    void operator_accepts_a_change_without_a_build() throws Exception {
        order(new Shop(1, pieces -> 80));

        System.setProperty("raftlite.acceptChangedProgram", "true");
        try {
            order(new Shop(2, pieces -> 95, "bill"));
        } finally {
            System.clearProperty("raftlite.acceptChangedProgram");
        }

        RaftNode.check(config().build(), new Shop(2, pieces -> 95, "bill"));
    }

    @Test
    void check_finds_a_rise_that_only_the_log_has() throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), new Shop(2, pieces -> 80))) {
            node.raiseVersion(2).get(1, MINUTES);
        }

        assertThatThrownBy(() -> RaftNode.check(config().build(), new Shop(1, pieces -> 80)))
                .hasMessageContaining("has version 2");
    }

    private String statusOf(Shop shop) throws Exception {
        try (RaftNode node = RaftNode.start(config().build(), shop)) {
            node.ready().get(1, MINUTES);
            try (InputStream status =
                    address.resolve(ApiRoute.STATUS.path()).toURL().openStream()) {
                return new String(status.readAllBytes(), StandardCharsets.UTF_8);
            }
        }
    }

    /** Its state is a fixed array, and its results are the same. */
    private static final class Ids extends TypedMachine<Long, Long, long[]> {
        private final long[] ids;

        Ids(long... ids) {
            this.ids = ids.clone();
        }

        @Override
        protected Long apply(Long command) {
            return command;
        }

        @Override
        protected long[] state() {
            return ids;
        }

        @Override
        protected void restore(long[] state) {
            throw new AssertionError("there is no snapshot");
        }
    }

    @Test
    void another_order_in_an_array_halts_no_member_but_another_element_does() throws Exception {
        Ids first = new Ids(1, 2);
        try (RaftNode node = RaftNode.start(config().build(), first)) {
            node.submit(first, 7L).join();
        }

        RaftNode.check(config().build(), new Ids(2, 1));
        assertThatThrownBy(() -> RaftNode.check(config().build(), new Ids(1, 3)))
                .hasMessageContaining("gives another state");
    }
}
