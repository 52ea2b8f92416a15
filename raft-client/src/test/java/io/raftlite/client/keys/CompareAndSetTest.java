package io.raftlite.client.keys;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A comparison of values that are no words is a transaction. Only its route serves a store that cannot execute that. */
class CompareAndSetTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final String TXN = "/api/v1/txn";
    private static final String ROUTE = "/api/v1/compare-and-set";

    private final FakeNode node = new FakeNode().on(ROUTE, ok("OK", 7, 2));
    private final RaftClient client = FakeNode.connect(node.url());

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private CompletableFuture<Boolean> compare() {
        return client.compareAndSet("x", "old text", "new text");
    }

    @ParameterizedTest
    @CsvSource({"409, conflict", "413, too-large"})
    void a_comparison_that_the_store_cannot_execute_goes_to_its_route_with_a_key(int status, String code) {
        node.on(TXN, problem(status, code, "not-applied", false))
                .on(ROUTE, ok("OK", 7, 2), problem(412, "compare-failed", "applied", false));

        assertThat(compare()).succeedsWithin(WAIT).isEqualTo(true);
        assertThat(compare()).succeedsWithin(WAIT).isEqualTo(false);

        assertThat(node.received(ROUTE).getFirst().body())
                .isEqualTo("{\"key\":\"x\",\"expected\":\"old text\",\"value\":\"new text\"}");
        assertThat(node.keys()).hasSize(2).doesNotHaveDuplicates();
    }

    /** The route might find the value that the first attempt has set, and report that the comparison has failed. */
    @ParameterizedTest
    @CsvSource({"409, conflict", "413, too-large"})
    void a_comparison_whose_outcome_is_unknown_does_not_go_to_its_route(int status, String code) {
        node.on(TXN, broken(), problem(status, code, "not-applied", false));

        assertThat(compare()).failsWithin(WAIT).withThrowableThat().withCauseInstanceOf(OutcomeUnknown.class);
        assertThat(node.received(ROUTE)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"403, forbidden", "400, malformed", "400, invalid-command"})
    void a_comparison_that_is_refused_for_another_reason_does_not_go_to_its_route(int status, String code) {
        node.on(TXN, problem(status, code, "not-applied", false));

        assertThat(compare())
                .failsWithin(WAIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        RaftClientException.class,
                        refusal -> assertThat(refusal.code()).isEqualTo(code));
        assertThat(node.received(ROUTE)).isEmpty();
    }

    @Test
    void a_value_that_fills_a_command_is_set_if_absent_by_the_route_that_adds_the_condition() {
        node.on(TXN, problem(413, "too-large", "not-applied", false));

        assertThat(client.setIfAbsent("a", "1")).succeedsWithin(WAIT).isEqualTo(true);

        assertThat(node.received(ROUTE).getFirst().body()).isEqualTo("{\"key\":\"a\",\"value\":\"1\"}");
    }
}
