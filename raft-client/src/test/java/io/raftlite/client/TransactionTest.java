package io.raftlite.client;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.FakeNode.Response;
import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.TransactionResult.KeyState;
import io.raftlite.client.calls.ClientFutures;
import io.raftlite.protocol.CommandFrames;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TransactionTest {
    private static final String PATH = "/api/v1/txn";
    private static final String BATCH = "/api/v1/submit-batch";
    private static final Response DONE = new Response(
            200,
            "{\"success\":true,\"results\":[{\"key\":\"a\",\"version\":41},{\"key\":\"s\",\"version\":41},{\"key\":\"d\",\"deleted\":true},"
                    + "{\"key\":\"c\",\"value\":\"7\",\"version\":17},{\"key\":\"e\"}],\"index\":41,\"term\":3}");

    private final FakeNode node = new FakeNode();
    private final RaftClient client = FakeNode.connect(node.url());
    private final RaftClient sessionless =
            FakeNode.settings(node.url()).sessions(false).build();

    @AfterEach
    void close() {
        client.close();
        sessionless.close();
        node.close();
    }

    @Test
    void a_transaction_without_a_step_is_refused_and_not_sent() {
        CompletableFuture<TransactionResult> result =
                client.transaction().ifAbsent("a").submit();

        assertThatThrownBy(result::join)
                .hasCauseInstanceOf(InvalidCommand.class)
                .hasMessageContaining("the transaction has no step");
        assertThat(node.received(PATH)).isEmpty();
    }

    @Test
    void all_conditions_and_steps_are_sent_in_one_request() {
        node.on(PATH, DONE);

        TransactionResult result = sessionless
                .transaction()
                .ifValue("a", "100")
                .ifAbsent("b")
                .ifVersion("c", 17)
                .set("a", "90")
                .set("s", "x y", Duration.ofSeconds(10))
                .delete("d")
                .get("c")
                .get("e")
                .submit()
                .join();

        assertThat(FakeStore.transactions(node))
                .containsExactly(new StoreTransaction(
                        List.of(
                                Condition.ofValue("a", "100"),
                                Condition.ofVersion("b", 0),
                                Condition.ofVersion("c", 17)),
                        List.of(
                                Step.set("a", "90"),
                                new Step(Action.SET, "s", "x y", 0, 10_000),
                                Step.delete("d"),
                                Step.get("c"),
                                Step.get("e"))));
        assertThat(result.isDone()).isTrue();
        assertThat(result.index()).isEqualTo(41);
        assertThat(result.results())
                .containsExactly(
                        new KeyState("a", Optional.empty(), 41),
                        new KeyState("s", Optional.empty(), 41),
                        new KeyState("d", Optional.empty(), 0),
                        new KeyState("c", Optional.of("7"), 17),
                        new KeyState("e", Optional.empty(), 0));
        assertThat(result.value("c")).contains("7");
        assertThat(result.value("e")).isEmpty();
    }

    /** In the new cluster, another client may have changed the key at the same index. */
    @Test
    void a_version_holds_only_in_the_cluster_from_which_it_was_read() {
        Response keys = new Response(200, "{\"items\":[],\"next\":null}");
        node.on("/api/v1/kv", keys.ofDisks("a b"), keys.ofDisks("x y")).on(PATH, DONE.ofDisks("x y"));
        client.scan("", "", 1).join();
        Transaction late = client.transaction().ifVersion("c", 17).set("c", "2");
        client.scan("", "", 1).join();

        for (Transaction change :
                List.of(client.transaction().ifVersion("c", 17).set("c", "1"), late)) {
            assertThatThrownBy(() -> change.submit().join())
                    .hasCauseInstanceOf(Refused.class)
                    .hasMessageContaining("another cluster")
                    .satisfies(failure -> assertThat(
                                    ClientFutures.toClientException(failure).code())
                            .isEqualTo("cluster-replaced"));
        }

        client.scan("", "", 1).join();
        assertThat(client.transaction()
                        .ifVersion("c", 17)
                        .set("c", "1")
                        .submit()
                        .join()
                        .isDone())
                .isTrue();
        assertThat(node.incarnations()).containsExactly("a b", "a b", "x y");
    }

    @Test
    void a_session_of_the_new_cluster_does_not_carry_a_version_of_the_old_one() {
        node.on("/api/v1/kv", new Response(200, "{\"items\":[]}").ofDisks("a b"))
                .on("/api/v1/sessions", new Response(200, "{\"session\":12}").ofDisks("x y"))
                .on(PATH, DONE.ofDisks("x y"));
        client.scan("", "", 1).join();

        assertThatThrownBy(client.transaction().ifVersion("c", 17).set("c", "1").submit()::join)
                .hasCauseInstanceOf(Refused.class)
                .hasMessageContaining("another cluster");
        assertThat(node.frames())
                .filteredOn(frame -> frame.kind() == CommandFrames.Kind.TRANSACTION)
                .singleElement()
                .matches(frame -> frame.position().isEmpty());
        assertThat(node.incarnations()).containsExactly("a b");
    }

    @Test
    void a_frame_that_may_have_been_applied_does_not_fall_back_to_a_key() {
        node.on(BATCH, broken(), FakeNode.each(FakeNode.noSessionLeft())).on(PATH, DONE);

        assertThatThrownBy(client.transaction().set("a", "1").submit()::join)
                .hasCauseInstanceOf(RaftClientException.OutcomeUnknown.class);
        assertThat(node.received(BATCH)).hasSize(2);
        assertThat(node.keys()).isEmpty();
    }

    @Test
    void a_failed_condition_is_a_result_that_says_what_the_keys_are() {
        node.on(
                PATH,
                new Response(
                        412,
                        "{\"success\":false,\"code\":\"compare-failed\",\"detail\":\"no\",\"outcome\":\"not-applied\","
                                + "\"retryable\":false,\"failed\":[{\"key\":\"a\",\"value\":\"90\",\"version\":30},"
                                + "{\"key\":\"b\"}]}"));

        TransactionResult result = client.transaction()
                .ifValue("a", "100")
                .ifVersion("b", 3)
                .set("a", "90")
                .submit()
                .join();

        assertThat(result)
                .isEqualTo(new TransactionResult(
                        false,
                        List.of(),
                        List.of(new KeyState("a", Optional.of("90"), 30), new KeyState("b", Optional.empty(), 0)),
                        0,
                        0,
                        0));
    }

    @Test
    void a_repeated_transaction_has_the_same_idempotency_key() {
        node.on(PATH, broken(), DONE);

        assertThat(sessionless.transaction().set("a", "1").submit().join().isDone())
                .isTrue();

        assertThat(node.keys()).hasSize(2);
        assertThat(node.keys().get(0)).isEqualTo(node.keys().get(1));
    }

    @Test
    void steps_with_a_lease_wait_until_it_is_open() {
        node.on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"ttlMillis\":30000,\"index\":4}"))
                .on(PATH, DONE);

        try (Lease lease = client.lease(Duration.ofSeconds(30))) {
            client.transaction().append("jobs/", "x", lease).submit().join();

            assertThat(node.received("/api/v1/leases").get(0).body())
                    .isEqualTo("{\"lease\":\"" + lease.id() + "\",\"ttl\":\"30s\"}");
            assertThat(FakeStore.transactions(node).getFirst().steps())
                    .containsExactly(new Step(Action.APPEND, "jobs/", "x", Long.parseLong(lease.id(), 16), 0));
        }
    }

    @Test
    void steps_with_a_lease_that_could_not_be_opened_fail_with_its_reason() {
        node.on("/api/v1/leases", problem(409, "upgrade-first", "not-applied", false))
                .on(PATH, DONE);

        assertThatThrownBy(() -> client.transaction()
                        .set("a", "x", client.lease(Duration.ofSeconds(30)))
                        .submit()
                        .join())
                .hasCauseInstanceOf(Refused.class)
                .hasMessageContaining("upgrade-first");
        assertThat(node.received(PATH)).isEmpty();
    }

    @Test
    void what_is_no_key_and_no_time_to_live_is_refused_at_once() {
        assertThatThrownBy(() -> client.transaction().deletePrefix("")).isInstanceOf(InvalidCommand.class);
        assertThatThrownBy(() -> client.transaction().ifAbsent("")).isInstanceOf(InvalidCommand.class);
        assertThatThrownBy(() -> client.transaction().set("a", "x", Duration.ZERO))
                .isInstanceOf(InvalidCommand.class)
                .hasMessageContaining("1 second");
    }
}
