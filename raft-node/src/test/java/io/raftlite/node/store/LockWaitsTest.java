package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.raftlite.node.kv.CommandKind;
import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.node.kv.Reply;
import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import io.raftlite.replica.ApplyContext;
import io.raftlite.replica.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which changes of a store decide a wait for a lock. The test's thread is that of the state machine. */
class LockWaitsTest {
    private static final String NAME = "jobs/a";
    private static final long LEASE = 1;
    private static final long SHORT_LEASE = 2;
    private static final long SHORT_TTL_MILLIS = 1_000;

    private final StoreMachine store = Machines.named("A");
    private long lastIndex;
    private long nowMillis;

    @BeforeEach
    void openLeases() {
        apply(LeaseCommand.open(LEASE, 3_600_000));
        apply(LeaseCommand.open(SHORT_LEASE, SHORT_TTL_MILLIS));
    }

    static void assertEmpty(LockWaits waits) {
        synchronized (waits) {
            assertThat(waits).extracting("open", MAP).isEmpty();
            assertThat(waits).extracting("following", MAP).isEmpty();
        }
    }

    private ApplyContext entry() {
        return new ApplyContext(lastIndex, nowMillis, CommandKind.VERSIONS.latest());
    }

    private void apply(ByteBuffer command) {
        lastIndex++;
        store.apply(entry(), command);
    }

    private void execute(Step... steps) {
        apply(new StoreTransaction(List.of(), List.of(steps)).encoded());
    }

    private long join(long lease) {
        execute(new Step(Action.APPEND, NAME + "/", "ann", lease, 0));
        return lastIndex;
    }

    private static String key(long token) {
        return StoreTransaction.appendedKey(NAME + "/", token);
    }

    private void leave(long token) {
        execute(Step.delete(key(token)));
    }

    private static QueueQuery rankOf(long token) {
        return new QueueQuery(Question.WAITERS_AHEAD, NAME, token, 0, "");
    }

    private CompletableFuture<Reply> beginWait(long token) {
        return beginWait(store, token);
    }

    private CompletableFuture<Reply> beginWait(StoreMachine at, long token) {
        CompletableFuture<Reply> decided = new CompletableFuture<>();
        Reply rank = Reply.decode(at.query(nowMillis, at.locks().open(rankOf(token), decided)));
        assertThat(rank.version()).as("waiters ahead").isPositive();
        return decided;
    }

    private static void assertFirst(CompletableFuture<Reply> wait) {
        assertThat(wait).isCompletedWithValue(new Reply(Reply.Outcome.OK, "", 0));
    }

    private static void assertGone(CompletableFuture<Reply> wait) {
        assertThat(wait).isCompletedWithValueMatching(rank -> rank.outcome() == Reply.Outcome.NOT_FOUND);
    }

    private void installAt(StoreMachine follower) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Snapshot snapshot = store.snapshot();
        snapshot.writeTo(bytes);
        snapshot.release();
        follower.restore(entry(), new ByteArrayInputStream(bytes.toByteArray()));
    }

    /** Sets keys whose names together exceed what the history keeps of one command. */
    private void fill(String prefix) {
        for (int i = 0; i < 5_000; i++) {
            execute(Step.set(prefix + i + "x".repeat(950), ""));
        }
    }

    @Test
    void a_release_decides_every_wait_of_the_next_waiter_and_no_other() {
        long holder = join(LEASE);
        long second = join(LEASE);
        CompletableFuture<Reply> wait = beginWait(second);
        CompletableFuture<Reply> retry = beginWait(second);
        CompletableFuture<Reply> ofThird = beginWait(join(LEASE));

        leave(holder);

        assertFirst(wait);
        assertFirst(retry);
        assertThat(ofThird).isNotDone();
    }

    @Test
    void a_waiter_that_gives_up_in_the_middle_passes_nothing_on() {
        long holder = join(LEASE);
        long second = join(LEASE);
        CompletableFuture<Reply> ofThird = beginWait(join(LEASE));

        leave(second);

        assertThat(ofThird).isNotDone();
        leave(holder);
        assertFirst(ofThird);
        assertEmpty(store.locks());
    }

    @Test
    void the_command_at_which_the_lease_of_the_holder_expires_decides_the_wait() {
        join(SHORT_LEASE);
        CompletableFuture<Reply> wait = beginWait(join(LEASE));

        nowMillis += 2 * SHORT_TTL_MILLIS;
        apply(LeaseCommand.renew(List.of()));

        assertFirst(wait);
    }

    @Test
    void a_waiter_that_is_removed_by_the_same_command_as_the_holder_is_never_first() {
        join(SHORT_LEASE);
        CompletableFuture<Reply> ofSecond = beginWait(join(SHORT_LEASE));
        CompletableFuture<Reply> ofThird = beginWait(join(LEASE));

        apply(LeaseCommand.end(SHORT_LEASE));

        assertGone(ofSecond);
        assertFirst(ofThird);
        assertEmpty(store.locks());
    }

    @Test
    void a_delete_by_prefix_that_is_too_large_for_the_history_decides_the_wait() {
        // These keys come first, so the store has stopped reporting keys when it reaches the holder's.
        String prefix = key(0).substring(0, key(0).length() - 1);
        join(LEASE);
        fill(prefix + "!");
        CompletableFuture<Reply> wait = beginWait(join(LEASE));

        execute(Step.of(Action.DELETE_PREFIX, prefix));

        assertFirst(wait);
        assertEmpty(store.locks());
    }

    @Test
    void an_installed_snapshot_decides_the_waits_that_its_commands_would_have_decided() throws IOException {
        long holder = join(LEASE);
        long second = join(LEASE);
        long third = join(LEASE);
        long fourth = join(LEASE);
        StoreMachine follower = Machines.named("B");
        installAt(follower);
        CompletableFuture<Reply> ofSecond = beginWait(follower, second);
        CompletableFuture<Reply> ofThird = beginWait(follower, third);
        CompletableFuture<Reply> ofFourth = beginWait(follower, fourth);
        leave(holder);
        leave(third);

        installAt(follower);

        assertFirst(ofSecond);
        assertGone(ofThird);
        assertThat(ofFourth).isNotDone();
        leave(second);
        installAt(follower);
        assertFirst(ofFourth);
    }

    @Test
    void a_snapshot_from_before_the_waiter_does_not_decide_a_wait_whose_query_has_not_run() throws IOException {
        join(LEASE);
        StoreMachine follower = Machines.named("B");
        CompletableFuture<Reply> wait = new CompletableFuture<>();
        var _ = follower.locks().open(rankOf(lastIndex + 1), wait);

        installAt(follower);

        assertThat(wait).isNotDone();
    }

    @Test
    void a_wait_that_is_canceled_before_or_after_its_query_leaves_nothing() {
        join(LEASE);
        long own = join(LEASE);
        CompletableFuture<Reply> early = new CompletableFuture<>();
        ByteBuffer query = store.locks().open(rankOf(own), early);

        early.cancel(false);
        store.query(nowMillis, query);
        beginWait(own).cancel(false);

        assertEmpty(store.locks());
    }

    @Test
    void a_stopping_node_cancels_its_waits_and_later_ones() {
        join(LEASE);
        long own = join(LEASE);
        CompletableFuture<Reply> wait = beginWait(own);

        store.locks().cancelAll();

        assertThat(wait).isCancelled();
        assertThat(beginWait(own)).isCancelled();
        assertEmpty(store.locks());
    }
}
