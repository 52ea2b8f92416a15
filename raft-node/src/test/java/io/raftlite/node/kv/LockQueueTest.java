package io.raftlite.node.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.protocol.QueueQuery;
import io.raftlite.protocol.QueueQuery.Question;
import io.raftlite.protocol.StoreTransaction;
import io.raftlite.protocol.StoreTransaction.Action;
import io.raftlite.protocol.StoreTransaction.Step;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the store tells a reader about earlier writers, and a client about its own waiters. */
class LockQueueTest {
    private static final String NAME = "jobs/a";
    private static final String HOLDERS = NAME + QueueQuery.HELD_BY;
    private static final String SHARED = "bob" + QueueQuery.SHARED;
    private static final long LEASE = 1;
    private static final long OTHER_LEASE = 2;

    private final TestStore store = new TestStore();

    @BeforeEach
    void openLeases() {
        store.lease(0, LeaseCommand.open(LEASE, 60_000));
        store.lease(0, LeaseCommand.open(OTHER_LEASE, 60_000));
    }

    /** Appends a key, and returns its token. */
    private long append(String queue, String text, long lease) {
        return store.execute(new Step(Action.APPEND, queue + "/", text, lease, 0))
                .items()
                .getFirst()
                .version();
    }

    private long joinReaders() {
        return append(HOLDERS, "ann", LEASE);
    }

    private Reply writersAhead(long token) {
        return Reply.decode(
                store.machine.query(Query.queue(new QueueQuery(Question.WRITERS_AHEAD, NAME, token, 0, ""))));
    }

    private boolean followsWriter(long token) {
        Reply reply = writersAhead(token);
        assertThat(reply.outcome()).isEqualTo(Reply.Outcome.OK);
        return reply.version() > 0;
    }

    private List<Long> ownTokensAfter(long token) {
        ByteBuffer result =
                store.machine.query(Query.queue(new QueueQuery(Question.OWN_TOKENS, NAME, token, LEASE, "ann")));
        List<Long> tokens = new ArrayList<>();
        while (result.hasRemaining()) {
            tokens.add(result.getLong());
        }
        return tokens;
    }

    @Test
    void a_reader_follows_an_earlier_writer_until_that_has_left() {
        append(NAME, SHARED, OTHER_LEASE);
        long writer = append(NAME, "bob", OTHER_LEASE);
        append(NAME, SHARED, OTHER_LEASE);
        long reader = joinReaders();
        assertThat(followsWriter(reader)).isTrue();

        store.execute(Step.delete(StoreTransaction.appendedKey(NAME + "/", writer)));

        assertThat(followsWriter(reader)).isFalse();
    }

    @Test
    void a_reader_does_not_follow_other_readers_or_a_later_writer() {
        joinReaders();
        long reader = joinReaders();
        append(NAME, "bob", OTHER_LEASE);

        assertThat(followsWriter(reader)).isFalse();
        assertThat(followsWriter(joinReaders())).isTrue();
    }

    @Test
    void keys_without_a_lease_and_waiters_of_a_longer_name_are_no_writers() {
        append(NAME, "a mail", 0);
        store.execute(new Step(Action.APPEND, NAME + "/", "expires", 0, 60_000));
        append(NAME + "/00000000000000000001", "bob", OTHER_LEASE);

        assertThat(followsWriter(joinReaders())).isFalse();
    }

    @Test
    void a_token_that_is_not_among_the_holders_is_gone() {
        long waiter = append(NAME, SHARED, LEASE);
        long withoutLease = append(HOLDERS, "ann", 0);
        long left = joinReaders();
        store.execute(Step.delete(StoreTransaction.appendedKey(HOLDERS + "/", left)));

        assertThat(Stream.of(waiter, withoutLease, left).map(this::writersAhead).map(Reply::outcome))
                .containsOnly(Reply.Outcome.NOT_FOUND);
    }

    @Test
    void a_queue_that_is_too_long_to_read_counts_as_a_writer() {
        for (int i = 0; i < 999; i++) {
            append(NAME, SHARED, OTHER_LEASE);
        }
        long early = joinReaders();
        append(NAME, SHARED, OTHER_LEASE);

        assertThat(followsWriter(early)).isFalse();
        assertThat(followsWriter(joinReaders())).isTrue();
    }

    @Test
    void own_tokens_have_the_lease_and_the_text_and_are_in_this_queue() {
        long first = append(NAME, "ann", LEASE);
        append(NAME, "ann", OTHER_LEASE);
        append(NAME, "anna", LEASE);
        append(NAME + "b", "ann", LEASE);
        joinReaders();
        long second = append(NAME, "ann", LEASE);

        assertThat(ownTokensAfter(0)).containsExactly(first, second);
    }

    @Test
    void own_tokens_come_in_pages_that_together_have_each_once() {
        List<Long> all =
                Stream.generate(() -> append(NAME, "ann", LEASE)).limit(150).toList();

        List<Long> firstPage = ownTokensAfter(0);

        assertThat(firstPage).isEqualTo(all.subList(0, 100));
        assertThat(ownTokensAfter(firstPage.getLast())).isEqualTo(all.subList(100, 150));
        assertThat(ownTokensAfter(all.getLast())).isEmpty();
    }
}
