package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.TypedClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.Origin;
import io.raftlite.replica.ScheduledCommand;
import io.raftlite.typed.Codec;
import io.raftlite.typed.ReadOnlyQuery;
import io.raftlite.typed.TypedMachine;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A state machine with records, used by its own program and by a client. */
class TypedMachineTest {
    sealed interface Request {}

    record Put(String item, int count) implements Request {
        Put {
            if (count <= 0) {
                throw new IllegalArgumentException("put more than " + count);
            }
        }
    }

    @ReadOnlyQuery
    record Left(String item) implements Request {}

    record Unknown() implements Request {}

    record PutEach(Set<String> items) implements Request {}

    private sealed interface Wrong {}

    private record Put2(String item) implements Wrong {}

    static final class Stock extends TypedMachine<Request, Integer, Map<String, Integer>> {
        private final Map<String, Integer> counts = new TreeMap<>();
        private long lastMillis;
        private volatile boolean isClosed;

        @Override
        protected void checkBeforeLog(Request request) {
            if (isClosed) {
                throw new IllegalArgumentException("the shop is closed");
            }
        }

        /** An egg closes the shop, and then brings a hen. */
        @Override
        protected Optional<ScheduledCommand<Request>> nextTimer() {
            if (!counts.containsKey("egg") || counts.containsKey("hen")) {
                return Optional.empty();
            }
            isClosed = true;
            return Optional.of(new ScheduledCommand<>(lastMillis, new Put("hen", 1)));
        }

        @Override
        protected Integer apply(Request request) {
            lastMillis = timeMillis();
            if (request instanceof PutEach each) {
                each.items().forEach(item -> counts.merge(item, 1, Integer::sum));
                return counts.size();
            }
            return counts.merge(((Put) request).item(), ((Put) request).count(), Integer::sum);
        }

        @Override
        protected Integer query(Request request) {
            return counts.getOrDefault(((Left) request).item(), 0);
        }

        @Override
        protected Map<String, Integer> state() {
            return new TreeMap<>(counts);
        }

        @Override
        protected void restore(Map<String, Integer> state) {
            counts.clear();
            counts.putAll(state);
        }
    }

    /** Reads results that this program does not know, as an older version may do. */
    private static final class OtherStock extends TypedMachine<Request, String, Long> {
        @Override
        protected String apply(Request request) {
            return "";
        }

        @Override
        protected Long state() {
            return 0L;
        }

        @Override
        protected void restore(Long state) {}
    }

    /** Stands for a state that does not fit into the heap a second time. */
    record Huge(int count) {
        private static volatile boolean isHeapFull;

        Huge {
            if (isHeapFull) {
                throw new OutOfMemoryError("Java heap space");
            }
        }
    }

    private static class HugeStock extends TypedMachine<Integer, Integer, Huge> {
        private final Huge state = new Huge(7);

        @Override
        protected Integer apply(Integer command) {
            return state.count();
        }

        @Override
        protected Huge state() {
            return state;
        }

        @Override
        protected void restore(Huge restored) {}
    }

    /** The same program after its move to a database, which stores nothing here. */
    private static final class HugeDatabase extends HugeStock implements DurableStateMachine {
        @Override
        public void open(Path directory) {}

        @Override
        public void records(BiConsumer<Long, byte[]> receiver) {}

        @Override
        public void commit(long index, byte[] record, List<Long> obsolete) {}

        @Override
        public void sync() {}

        @Override
        public View view() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    @TempDir
    Path data;

    private final URI address = URI.create("http://localhost:" + FreePorts.next());
    private NodeConfig config;
    private Stock stock = new Stock();
    private RaftNode node;
    private RaftClient client;
    private TypedClient<Request, Integer> remote;

    @BeforeEach
    void start() throws Exception {
        config = NodeConfig.builder("stock", "A", Map.of("A", address))
                .data(data)
                .build();
        node = RaftNode.start(config, stock);
        client = RaftClient.connect(address.toString());
        remote = client.typed(stock.commands()::encode, stock.results()::decode);
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void commands_and_results_are_values_at_the_node_and_in_the_client() {
        assertThat(node.submit(stock, new Put("apple", 2)).join()).isEqualTo(2);
        assertThat(remote.submit(new Put("apple", 3)).join()).isEqualTo(5);

        assertThat(remote.read(new Left("apple")).join()).isEqualTo(5);
        assertThat(node.read(() -> Map.copyOf(stock.counts)).join()).isEqualTo(Map.of("apple", 5));
        assertThat(node.read(() -> stock.lastMillis).join()).isPositive();
    }

    @Test
    void a_query_that_is_submitted_is_refused_and_halts_nothing() {
        assertThatThrownBy(() -> node.submit(stock, new Left("apple")).join()).hasMessageContaining("Left is a query");
        assertThatThrownBy(() -> remote.submit(new Left("apple")).join()).hasMessageContaining("Left is a query");

        assertThat(remote.submit(new Put("apple", 3)).join()).isEqualTo(3);
    }

    @Test
    void the_check_refuses_a_new_command_but_no_replay_retry_or_restore() throws Exception {
        Origin.Keyed key = new Origin.Keyed("first");
        node.submit(stock, new Put("apple", 2), key).join();
        node.close();
        stock = new Stock();
        stock.isClosed = true;
        node = RaftNode.start(config, stock);

        assertThatThrownBy(() -> node.submit(stock, new Put("apple", 2)).join())
                .hasMessageContaining("the shop is closed");
        assertThat(node.submit(stock, new Put("apple", 2), key).join()).isEqualTo(2);
        long index = node.backup(data.resolve("backup"));
        assertThat(node.restore(data.resolve("backup"))).isGreaterThan(index);
    }

    @Test
    void the_check_skips_timers() {
        node.submit(stock, new Put("egg", 1)).join();

        assertThat(node.awaitState(() -> stock.counts.containsKey("hen"), has -> has, RunningProcess.LIMIT)
                        .join())
                .isTrue();
    }

    /** A member whose digest differs halts, and members may have different orders from snapshots of release 1.1. */
    @Test
    @SuppressWarnings("deprecation")
    void the_digest_of_a_member_ignores_the_order_of_a_map() throws Exception {
        node.submit(stock, new Put("apple", 2)).join();
        long index =
                node.submit(stock.commands().encode(new Put("fig", 1))).join().index();
        ByteArrayOutputStream canonical = new ByteArrayOutputStream();
        node.read(stock::snapshot).join().writeCanonicalTo(canonical);

        byte[] expected = MessageDigest.getInstance("SHA-256").digest(canonical.toByteArray());

        assertThat(node.served().digest(index).join()).contains(HexFormat.of().formatHex(expected));
    }

    @Test
    void a_command_with_a_key_is_applied_once() {
        assertThat(remote.submit(new Put("apple", 2), "order 1").join()).isEqualTo(2);
        assertThat(remote.submit(new Put("apple", 2), "order 1").join()).isEqualTo(2);
        assertThat(node.submit(stock, new Put("apple", 2), new Origin.Keyed("order 1"))
                        .join())
                .isEqualTo(2);

        assertThatThrownBy(() -> remote.submit(new Put("apple", 3), "order 1").join())
                .cause()
                .isInstanceOf(RaftClientException.InvalidCommand.class)
                .hasMessageContaining("was used for another command before");

        assertThat(node.read(() -> stock.counts.get("apple")).join()).isEqualTo(2);
    }

    /** A refusal would advise a new key, with which the command is applied twice. */
    @Test
    void an_equal_command_with_another_order_of_its_set_is_a_repeat() {
        remote.submit(new PutEach(new HashSet<>(List.of("apple", "fig"))), "order 1")
                .join();
        remote.submit(new PutEach(new TreeSet<>(List.of("apple", "fig"))), "order 1")
                .join();

        assertThat(remote.read(new Left("fig")).join()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void a_backup_whose_objects_do_not_fit_into_the_heap_is_refused_before_the_commit(boolean hasDatabase)
            throws Exception {
        HugeStock huge = startHuge(hasDatabase);
        Path backup = data.resolve("backup");
        node.backup(backup);

        Huge.isHeapFull = true;
        try {
            assertThatThrownBy(() -> node.restore(backup)).hasMessageContaining("larger heap");
        } finally {
            Huge.isHeapFull = false;
        }

        assertThat(node.submit(huge, 0).join()).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void json_is_taken_whether_the_state_is_in_the_heap_or_in_a_database(boolean hasDatabase) throws Exception {
        startHuge(hasDatabase);
        HttpRequest submit = HttpRequest.newBuilder(address.resolve("/api/v1/machine/submit"))
                .POST(HttpRequest.BodyPublishers.ofString("1"))
                .build();

        try (HttpClient http = HttpClient.newHttpClient()) {
            assertThat(http.send(submit, HttpResponse.BodyHandlers.ofString()).body())
                    .isEqualToIgnoringNewLines("7");
        }
    }

    private HugeStock startHuge(boolean hasDatabase) throws Exception {
        node.close();
        HugeStock huge = hasDatabase ? new HugeDatabase() : new HugeStock();
        node = RaftNode.start(
                NodeConfig.builder("huge", "A", Map.of("A", address))
                        .data(data.resolve("huge"))
                        .build(),
                huge);
        node.ready().join();
        return huge;
    }

    @Test
    void the_state_comes_back_from_a_snapshot() throws Exception {
        node.submit(stock, new Put("apple", 2)).join();
        node.takeSnapshot().join();
        node.close();

        stock = new Stock();
        node = RaftNode.start(config, stock);

        assertThat(node.read(() -> stock.counts.get("apple")).join()).isEqualTo(2);
    }

    @Test
    void what_the_state_machine_does_not_know_is_refused_with_the_reason() {
        TypedClient<Wrong, Integer> newer =
                client.typed(Codec.of(Wrong.class)::encode, Codec.of(Integer.class)::decode);

        assertThatThrownBy(() -> newer.submit(new Put2("apple")).join())
                .cause()
                .isInstanceOf(RaftClientException.InvalidCommand.class)
                .hasMessageContaining("knows no Request 'Put2', only Left, Put, PutEach, Unknown");
    }

    @Test
    void a_read_that_fails_says_why() {
        assertThatThrownBy(() ->
                        node.read(() -> stock.counts.get("pear").intValue()).join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOf(RaftException.Rejected.class)
                .hasMessageContaining("Integer.intValue()");
    }

    @Test
    void a_result_that_cannot_be_read_does_not_hide_that_the_command_was_applied() {
        TypedClient<Request, String> other =
                client.typed(Codec.of(Request.class)::encode, Codec.of(String.class)::decode);

        assertThatThrownBy(() -> other.submit(new Put("apple", 2)).join())
                .cause()
                .isInstanceOf(RaftClientException.OutcomeUnknown.class)
                .hasMessageContaining("the state machine has responded, at index ");
        assertThatThrownBy(
                        () -> node.submit(new OtherStock(), new Put("apple", 3)).join())
                .cause()
                .isInstanceOf(RaftException.OutcomeUnknown.class)
                .hasMessageContaining("the command was applied at index ");
        assertThat(node.submit(stock, new Put("apple", 1)).join()).isEqualTo(6);
    }

    @Test
    void a_command_with_a_null_is_refused_in_the_future() {
        Put wrong = new Put(null, 1);

        assertThat(node.submit(stock, wrong))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(RaftException.Rejected.class)
                .withMessage("Put.item is null: make it an Optional");
        assertThat(remote.submit(wrong))
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(RaftClientException.InvalidCommand.class);
    }
}
