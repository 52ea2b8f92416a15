package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.Lease;
import io.raftlite.client.RaftClient;
import io.raftlite.client.TransactionResult;
import io.raftlite.client.TransactionResult.KeyState;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.node.RaftNode;
import io.raftlite.node.cli.Flags;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.StoreTransaction;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Transactions and bytes of the Java client, whose frames are in a session, or have an idempotency key. */
class StoreFramesTest {
    private static final byte[] BINARY = {(byte) 0xFF, 0, 1};

    private RaftNode node;

    @BeforeEach
    void start() throws Exception {
        node = RaftNode.start(
                Flags.config(Map.of("id", "A", "port", String.valueOf(FreePorts.next()), "in-memory", "true")));
        node.ready().join();
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private RaftClient client(boolean sessions) {
        return RaftClient.builder()
                .endpoints(
                        List.of(URI.create("http://localhost:" + node.config().port())))
                .sessions(sessions)
                .timeout(Duration.ofMinutes(1))
                .attemptTimeout(Duration.ofMinutes(1))
                .build();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void every_step_has_the_same_result_in_both_forms(boolean sessions) {
        try (RaftClient client = client(sessions);
                Lease lease = client.lease(Duration.ofMinutes(5))) {
            long version = client.setBytes("b", BINARY).join().index();
            KeyState binary = new KeyState("b", Optional.of("/wAB"), version, true);

            TransactionResult done = client.transaction()
                    .ifVersion("b", version)
                    .get("b")
                    .get("none")
                    .set("p/t", "", Duration.ofMinutes(5))
                    .append("p/", "x", lease)
                    .delete("none")
                    .submit()
                    .join();

            assertThat(done.results())
                    .containsExactly(
                            binary,
                            key("none", 0),
                            key("p/t", done.index()),
                            key(StoreTransaction.appendedKey("p/", done.index()), done.index()),
                            key("none", 0));
            assertThat(client.transaction().ifAbsent("b").delete("b").submit().join())
                    .isEqualTo(new TransactionResult(false, List.of(), List.of(binary), 0, 0, 0));
            assertThat(client.getBytes("p/t").join().orElseThrow()).isEmpty();
            assertThat(client.getBytes("p/").join()).isEmpty();
            assertThat(client.deletePrefix("p/").join()).isEqualTo(2);
            assertThat(client.setIfAbsent("b", "1").join()).isFalse();
            assertThat(client.setIfAbsent("c", "a b".repeat(1_000)).join()).isTrue();
            assertThat(client.compareAndSet("c", "a b".repeat(1_000), "").join())
                    .isTrue();
        }
    }

    private static KeyState key(String key, long version) {
        return new KeyState(key, Optional.empty(), version);
    }

    @Test
    void a_read_lock_takes_two_log_entries() {
        try (RaftClient client = client(true)) {
            // The first lock opens a session and a lease, and a renewal may fall into any other.
            LongStream entries = LongStream.range(0, 10).map(_ -> {
                long before = client.set("mark", "").join().index();
                ReadWriteLock.read(client, "reports", Duration.ofMinutes(1)).close();
                return client.set("mark", "").join().index() - before - 1;
            });

            assertThat(entries.min()).hasValue(2);
        }
    }

    @Test
    void a_read_sees_the_write_before_it_without_waiting() {
        try (RaftClient client = client(true)) {
            client.setBytes("b", BINARY).join();
            List<CompletableFuture<Optional<String>>> reads = new ArrayList<>();
            List<Optional<String>> expected = new ArrayList<>();

            for (int i = 0; i < 100; i++) {
                String key = i % 2 == 0 ? "k" : "k k";
                var _ = client.transaction().set(key, "v" + i).submit();
                reads.add(client.get(key));
                var _ = client.deletePrefix("k");
                reads.add(client.get(key));
                expected.addAll(List.of(Optional.of("v" + i), Optional.empty()));
            }

            assertThat(reads.stream().map(CompletableFuture::join)).isEqualTo(expected);
        }
    }

    @Test
    void results_that_do_not_fit_into_one_batch_all_arrive() {
        String large = "x".repeat(600_000);
        try (RaftClient client = client(true)) {
            client.set("large", large).join();
            List<CompletableFuture<TransactionResult>> results = new ArrayList<>();

            for (int i = 0; i < 20; i++) {
                results.add(client.transaction()
                        .ifAbsent("k" + i)
                        .get("large")
                        .set("k" + i, "")
                        .submit());
            }

            assertThat(results).allMatch(result -> result.join().value("large").equals(Optional.of(large)));
        }
    }

    @Test
    void failed_conditions_have_their_values_also_if_those_do_not_fit_into_one_batch() {
        String large = "x".repeat(600_000);
        try (RaftClient writer = client(true);
                RaftClient client = client(true)) {
            writer.set("large", large).join();
            List<CompletableFuture<Boolean>> hasValue = new ArrayList<>();

            // A batch has room for 13 values. Many more could exceed the request timeout of a busy node.
            for (int i = 0; i < 20; i++) {
                hasValue.add(client.transaction()
                        .ifAbsent("large")
                        .set("large", "")
                        .submit()
                        .thenApply(result -> result.failed().get(0).value().equals(Optional.of(large))));
            }

            assertThat(hasValue.stream().map(CompletableFuture::join)).containsOnly(true);
        }
    }
}
