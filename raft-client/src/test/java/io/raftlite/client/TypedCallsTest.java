package io.raftlite.client;

import static io.raftlite.client.FakeNode.broken;
import static io.raftlite.client.FakeNode.ok;
import static io.raftlite.client.FakeNode.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClientException.InvalidCommand;
import io.raftlite.client.RaftClientException.No;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The methods that take keys and values as separate arguments. */
class TypedCallsTest {
    private static final String TXN = "/api/v1/txn";
    private static final FakeNode.Response DONE = new FakeNode.Response(200, "{\"results\":[],\"index\":7}");

    private final FakeNode node = new FakeNode();
    private final RaftClient client =
            FakeNode.settings(node.url()).sessions(false).build();

    @AfterEach
    void close() {
        client.close();
        node.close();
    }

    private List<String> commands() {
        return node.received("/submit").stream().map(FakeNode.Received::body).toList();
    }

    @Test
    void set_keeps_a_value_as_it_is() {
        node.on("/submit", ok("OK", 7, 2));

        assertThat(client.set("x", " a=b \n").join()).isEqualTo(new Applied("OK", 7, 2));

        assertThat(commands()).containsExactly("{\"command\":\"SET x= a=b \\n\"}");
    }

    @Test
    void delete_says_whether_there_was_a_value() {
        node.on("/submit", ok("1", 7, 2), ok("0", 8, 2));

        assertThat(client.delete("x").join()).isTrue();
        assertThat(client.delete("x").join()).isFalse();

        assertThat(commands()).containsOnly("{\"command\":\"DEL x\"}");
    }

    @Test
    void compare_and_set_says_whether_the_value_was_the_expected_one() {
        node.on(
                "/submit",
                ok("OK", 7, 2),
                problem(412, "compare-failed", "applied", false),
                problem(404, "not-found", "applied", false));

        assertThat(client.compareAndSet("x", "1", "2").join()).isTrue();
        assertThat(client.compareAndSet("x", "1", "2").join()).isFalse();
        assertThat(client.compareAndSet("x", "1", "2").join()).isFalse();

        assertThat(commands()).containsOnly("{\"command\":\"CAS x 1 2\"}");
    }

    @Test
    void values_that_are_no_words_are_compared_in_a_transaction() {
        node.on(TXN, DONE, new FakeNode.Response(412, "{\"failed\":[{\"key\":\"x\"}]}"), DONE);

        assertThat(client.compareAndSet("x", "old text", "").join()).isTrue();
        assertThat(client.compareAndSet("x", "", "new").join()).isFalse();
        assertThat(client.setIfAbsent("x", "new text").join()).isTrue();

        assertThat(node.received("/"))
                .extracting(FakeStore::transaction)
                .containsExactly(
                        new StoreTransaction(
                                List.of(Condition.ofValue("x", "old text")),
                                List.of(new Step(Action.CHANGE, "x", "", 0, 0))),
                        new StoreTransaction(
                                List.of(Condition.ofValue("x", "")),
                                List.of(new Step(Action.CHANGE, "x", "new", 0, 0))),
                        new StoreTransaction(List.of(Condition.ofVersion("x", 0)), List.of(Step.set("x", "new text"))));
        assertThat(node.keys()).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void comparison_whose_response_is_lost_is_sent_again_under_its_key() {
        node.on(TXN, broken(), DONE);

        assertThat(client.setIfAbsent("lock", "mine").join()).isTrue();

        assertThat(node.keys()).hasSize(2).containsOnly(node.keys().get(0));
    }

    @Test
    void increment_returns_the_new_number_or_fails_where_there_is_none() {
        node.on("/submit", ok("-3", 7, 2), problem(409, "not-a-number", "applied", false));

        assertThat(client.increment("n", -5).join()).isEqualTo(-3);
        assertThatThrownBy(client.increment("n", 1)::join).hasCauseInstanceOf(No.class);

        assertThat(commands()).containsExactly("{\"command\":\"INCR n -5\"}", "{\"command\":\"INCR n 1\"}");
    }

    @Test
    void what_would_be_read_as_another_command_is_never_sent() {
        node.on("/submit", ok("OK", 7, 2));

        List<CompletableFuture<?>> calls = List.of(
                client.set("a \ud800", "x"),
                client.set("", "x"),
                client.set("x", "\ud800"),
                client.deletePrefix(""),
                client.increment("a\t5", 1),
                client.scan("", "", 0),
                client.scan("", "", 1_001),
                client.compareAndSet("", "old", "new"),
                client.compareAndSet("x", "old", "\ud800 text"),
                client.setIfAbsent("", "new"));

        assertThat(calls).allSatisfy(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(InvalidCommand.class));
        assertThat(commands()).isEmpty();
    }

    @Test
    void bytes_that_are_text_under_a_plain_key_use_the_command_of_every_release() {
        node.on("/submit", ok("OK", 7, 2));

        client.setBytes("x", new byte[] {'a'}).join();

        assertThat(commands()).containsExactly("{\"command\":\"SET x=a\"}");
    }
}
