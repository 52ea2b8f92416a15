package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.raftlite.protocol.Content;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Condition;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.protocol.StoreTransactionResult;
import io.raftlite.protocol.StoreTransactionResult.Item;
import io.raftlite.protocol.StoreTransactionResult.Outcome;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TransactionTest {
    private final TestStore store = new TestStore();

    @Test
    void all_steps_are_executed_if_all_conditions_hold() {
        store.type(0, "SET a=100");
        store.type(0, "SET d=old");

        StoreTransactionResult result = store.execute(
                0,
                new StoreTransaction(
                        List.of(
                                Condition.ofValue("a", "100"),
                                Condition.ofVersion("b", 0),
                                Condition.ofVersion("d", 2)),
                        List.of(Step.set("a", "90"), Step.set("b", "10"), Step.delete("d"), Step.delete("e"))));

        assertThat(result)
                .isEqualTo(new StoreTransactionResult(
                        Outcome.DONE, List.of(item("a", 3), item("b", 3), item("d", 1), item("e", 0))));
        assertThat(store.content()).containsExactly("a=90", "b=10");
        assertThat(store.changes).endsWith("3 a=90", "3 b=10", "3 d is gone");
    }

    @Test
    void nothing_changes_if_one_condition_does_not_hold() {
        store.type(0, "SET a=1");
        store.type(0, "SET b=2");

        StoreTransactionResult result = store.execute(
                0,
                new StoreTransaction(
                        List.of(Condition.ofValue("a", "1"), Condition.ofValue("b", "1"), Condition.ofValue("c", "")),
                        List.of(Step.set("a", "x"))));

        assertThat(result)
                .isEqualTo(
                        new StoreTransactionResult(Outcome.COMPARE_FAILED, List.of(item("b", 2, "2"), item("c", 0))));
        assertThat(store.content()).containsExactly("a=1", "b=2");
    }

    @Test
    void versions_are_compared_with_several_and_excluded() {
        store.type(0, "SET a=1");

        assertThat(outcome(new Condition("a", StoreTransaction.Test.VERSION, Content.EMPTY, List.of(7L, 1L))))
                .isEqualTo(Outcome.DONE);
        assertThat(outcome(new Condition("a", StoreTransaction.Test.VERSION, Content.EMPTY, List.of())))
                .isEqualTo(Outcome.COMPARE_FAILED);
        assertThat(outcome(new Condition("a", StoreTransaction.Test.OTHER_VERSION, Content.EMPTY, List.of(0L))))
                .isEqualTo(Outcome.DONE);
        assertThat(outcome(new Condition("a", StoreTransaction.Test.OTHER_VERSION, Content.EMPTY, List.of(0L, 1L))))
                .isEqualTo(Outcome.COMPARE_FAILED);
    }

    private Outcome outcome(Condition condition) {
        return store.execute(0, new StoreTransaction(List.of(condition), List.of()))
                .outcome();
    }

    @Test
    void reads_see_the_store_before_the_changes() {
        store.type(0, "SET a=old");

        StoreTransactionResult result = store.execute(Step.set("a", "new"), Step.get("a"), Step.get("none"));

        assertThat(result.items()).containsExactly(item("a", 2), item("a", 1, "old"), item("none", 0));
    }

    @Test
    void appended_keys_are_in_the_order_of_the_log_and_know_their_predecessor() {
        store.type(0, "SET jobs=other");

        StoreTransactionResult first = store.execute(append("jobs/"));
        StoreTransactionResult second = store.execute(append("jobs/"));

        assertThat(first.items()).containsExactly(item("jobs/00000000000000000002", 2));
        assertThat(second.items()).containsExactly(item("jobs/00000000000000000003", 3, "jobs/00000000000000000002"));
    }

    private static Step append(String prefix) {
        return new Step(Action.APPEND, prefix, "x", 0, 0);
    }

    @Test
    void only_appended_keys_are_predecessors() {
        List.of("jobs/0/00000000000000000001", "jobs/!", "jobs/0000000000000000000a", "jobs/0000000000000000000")
                .forEach(key -> store.type(0, "SET " + key + "=other"));

        store.lease(0, LeaseCommand.open(7, 60_000));
        Step place = new Step(Action.APPEND, "jobs/", "", 7, 0);

        assertThat(store.execute(place).items()).containsExactly(item("jobs/00000000000000000006", 6));
        assertThat(Reply.decode(store.machine.query(
                        Query.queue(new QueueQuery(QueueQuery.Question.WAITERS_AHEAD, "jobs", 6, 0, "")))))
                .isEqualTo(new Reply(Reply.Outcome.OK, "", 0));
    }

    @Test
    void shortened_condition_holds_for_the_same_value() {
        String large = "ä".repeat(100_000);
        store.execute(Step.set("a", large));

        Condition same = Condition.ofValue("a", large).shortened();
        Condition other = Condition.ofValue("a", large + "x").shortened();

        assertThat(new StoreTransaction(List.of(same), List.of()).encoded().remaining())
                .isLessThan(200);
        assertThat(outcome(same)).isEqualTo(Outcome.DONE);
        assertThat(outcome(other)).isEqualTo(Outcome.COMPARE_FAILED);
    }

    @Test
    void values_that_are_too_large_together_are_not_read_and_nothing_changes() {
        store.execute(Step.set("a", "x".repeat(700_000)));

        StoreTransactionResult result = store.execute(Step.get("a"), Step.get("a"), Step.set("b", "1"));

        assertThat(result.outcome()).isEqualTo(Outcome.TOO_LARGE);
        assertThat(store.content()).hasSize(1);
    }

    @Test
    void reads_stop_copying_values_at_their_limit() {
        StoreTransaction reads = new StoreTransaction(List.of(), Collections.nCopies(100, Step.get("large")));

        assertThat(executeInLittleMemory(reads).outcome()).isEqualTo(Outcome.TOO_LARGE);
    }

    @Test
    void failed_conditions_stop_copying_values_at_their_limit() {
        List<Condition> conditions = Collections.nCopies(100, Condition.ofVersion("large", 7));

        StoreTransactionResult result = executeInLittleMemory(new StoreTransaction(conditions, List.of()));

        assertThat(result.outcome()).isEqualTo(Outcome.COMPARE_FAILED);
        assertThat(result.items()).hasSize(100).containsOnly(item("large", 1));
    }

    /** A member that runs out of memory in {@code apply} does so again at each start. */
    private StoreTransactionResult executeInLittleMemory(StoreTransaction transaction) {
        store.execute(Step.set("large", "x".repeat(700_000)));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        StoreTransactionResult result = store.execute(0, transaction);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(10_000_000);
        return result;
    }

    @Test
    void transaction_is_the_same_after_its_way_through_the_log() {
        StoreTransaction transaction = new StoreTransaction(
                List.of(
                        Condition.ofValue("ä", "ö"),
                        new Condition("b", StoreTransaction.Test.OTHER_VERSION, Content.EMPTY, List.of(3L))),
                List.of(
                        Step.get("a"),
                        new Step(Action.SET, "k", "v", 0, 5_000),
                        new Step(Action.APPEND, "q/", "", 9, 0)));

        assertThat(StoreTransaction.decode(transaction.encoded())).isEqualTo(transaction);
    }

    @Test
    void what_can_never_be_applied_is_refused() {
        refuse("a key cannot be empty", Step.get(""));
        refuse("a lease and a time to live", new Step(Action.SET, "a", "", 1, 1_000));
        refuse("between 1s and 365d, not 999ms", new Step(Action.SET, "a", "", 0, 999));
        refuse("one key to 'q/'", append("q/"), append("q/"));
        assertThatThrownBy(() ->
                        StoreTransaction.decode(cut(new StoreTransaction(List.of(), List.of(Step.get("a"))).encoded())))
                .hasMessage("the transaction is damaged");
    }

    private static void refuse(String reason, Step... steps) {
        ByteBuffer command = new StoreTransaction(List.of(), List.of(steps)).encoded();
        assertThatThrownBy(() -> new KeyValueMachine().validate(command))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static ByteBuffer cut(ByteBuffer command) {
        return command.limit(command.limit() - 1);
    }

    /** The client used the idempotency key of one command for the other, so it gets the result of the first. */
    @Test
    void result_of_another_kind_of_command_can_be_read() {
        ByteBuffer done = new StoreTransactionResult(Outcome.DONE, List.of(item("a", 1))).encode();
        ByteBuffer refused = new StoreTransactionResult(Outcome.COMPARE_FAILED, List.of()).encode();

        assertThat(Reply.decode(done)).isEqualTo(new Reply(Reply.Outcome.OK, "OK", 0));
        assertThat(Reply.decode(refused)).isEqualTo(new Reply(Reply.Outcome.NOT_EQUAL, "NO", 0));
        assertThatThrownBy(() -> StoreTransactionResult.decode(new Reply(Reply.Outcome.OK, "5", 3).encode()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static Item item(String key, long version) {
        return new Item(key, version, Optional.empty());
    }

    private static Item item(String key, long version, String text) {
        return new Item(key, version, Optional.of(Content.of(text)));
    }

    /** Members of release 1.0 check the condition themselves, and log the change alone, or a query if it does not hold. */
    @Test
    void a_change_under_a_condition_is_the_same_command_as_the_change_alone() {
        KeyValueMachine store = new KeyValueMachine();
        StoreTransaction guarded =
                new StoreTransaction(List.of(Condition.ofVersion("x", 7)), List.of(Step.set("x", "1")));

        assertThat(store.identity(guarded.encoded()))
                .isEqualTo(store.identity(Command.set("x", "1").encoded()))
                .isNotEqualTo(store.identity(Command.set("x", "2").encoded()));
        assertThat(store.identity(Command.parse("GET x").encoded()).hasRemaining())
                .isFalse();
    }
}
