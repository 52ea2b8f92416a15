package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The state is a number, and is its own index. Each wait has another query, and waits until the state has reached that. */
class SharedPollTest {

    private static final class FakeGroup implements SharedPoll.Group<Long> {

        private final Queue<CompletableFuture<Long>> reads = new ArrayDeque<>();
        private final List<CompletableFuture<Long>> polls = new ArrayList<>();
        private final List<Runnable> timers = new ArrayList<>();
        private long state = 1;
        private long polledIndex;
        private Duration polledWait = Duration.ZERO;
        private int served;

        @Override
        public CompletableFuture<Long> read(ByteBuffer query) {
            CompletableFuture<Long> read = new CompletableFuture<>();
            reads.add(read);
            assertThat(reads).hasSizeLessThanOrEqualTo(8);
            return read;
        }

        @Override
        public CompletableFuture<Long> poll(ByteBuffer query, Long last, Duration wait) {
            polledIndex = last;
            polledWait = wait;
            polls.add(new CompletableFuture<>());
            return openPoll();
        }

        CompletableFuture<Long> openPoll() {
            assertThat(polls).filteredOn(poll -> !poll.isDone()).hasSize(1);
            return polls.get(polls.size() - 1);
        }

        void serveReads() {
            for (; !reads.isEmpty(); served++) {
                reads.remove().complete(state);
            }
        }

        void change(long next) {
            state = next;
            openPoll().complete(next);
            serveReads();
        }

        void fireTimers() {
            List<Runnable> due = List.copyOf(timers);
            timers.clear();
            due.forEach(Runnable::run);
        }

        @Override
        public long index(Long result) {
            return result;
        }

        @Override
        public boolean isOutage(Throwable failure) {
            return failure instanceof IllegalStateException;
        }

        @Override
        public void later(Duration pause, Runnable task) {
            timers.add(task);
        }
    }

    private final FakeGroup group = new FakeGroup();
    private final SharedPoll<Long> shared = new SharedPoll<>(group);

    private ConditionWait.Source<Long> source(int query) {
        return shared.source(ByteBuffer.allocate(4).putInt(0, query));
    }

    private List<CompletableFuture<Long>> await(int count) {
        return IntStream.rangeClosed(2, count + 1)
                .mapToObj(wanted -> ConditionWait.begin(source(wanted), state -> state >= wanted, Duration.ofHours(1)))
                .toList();
    }

    @Test
    void a_thousand_waits_have_one_poll_and_make_no_query_while_nothing_changes() {
        List<CompletableFuture<Long>> waits = await(1_000);
        group.serveReads();

        group.change(1);
        group.fireTimers();
        assertThat(group.served).isEqualTo(1_000);

        group.change(501);
        assertThat(waits).filteredOn(CompletableFuture::isDone).hasSize(500);

        waits.forEach(wait -> wait.cancel(false));
        assertThat(group.polls).allMatch(CompletableFuture::isDone);
    }

    @Test
    void a_wait_that_is_older_than_the_poll_misses_no_change() {
        var _ = source(1).poll(5L, Duration.ofHours(1));
        group.state = 5;

        CompletableFuture<Long> older = source(2).poll(4L, Duration.ofHours(1));
        group.serveReads();

        assertThat(older).isCompletedWithValue(5L);
        assertThat(group.polledIndex).isEqualTo(5);
    }

    @Test
    void a_lone_wait_ends_with_its_poll_and_a_shorter_one_beside_it_with_a_read() {
        var _ = source(1).poll(1L, Duration.ofSeconds(15));
        assertThat(group.polledWait).isLessThanOrEqualTo(Duration.ofSeconds(15));
        assertThat(group.timers).isEmpty();
        CompletableFuture<Long> shorter = source(2).poll(1L, Duration.ofSeconds(1));

        group.fireTimers();
        group.serveReads();

        assertThat(shorter).isCompletedWithValue(1L);
        assertThat(group.polls).hasSize(1).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void timers_do_not_grow_with_waits_and_changes() {
        for (int query = 0; query < 100; query++) {
            var _ = ConditionWait.begin(source(query), state -> false, Duration.ofSeconds(10 + query));
        }
        group.serveReads();

        for (long state = 2; state < 50; state++) {
            group.change(state);
        }

        assertThat(group.timers).hasSizeLessThan(100);
    }

    @Test
    void a_read_beyond_a_silent_poll_replaces_it() {
        CompletableFuture<Long> early = source(1).poll(1L, Duration.ofHours(1));
        group.state = 2;

        Awaitility.await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
            var _ = source(2).poll(2L, Duration.ofHours(1));
            group.serveReads();
            return early.isDone();
        });

        assertThat(group.polls.get(0)).isCancelled();
        assertThat(group.polledIndex).isEqualTo(2);
    }

    @Test
    void a_failed_read_ends_only_the_waits_that_were_queued_through_its_whole_outage() {
        List<CompletableFuture<Long>> waits = await(100);

        group.reads.remove().completeExceptionally(new IllegalArgumentException());
        for (int first = 1; first < 8; first++) {
            group.reads.remove().completeExceptionally(new IllegalStateException());
        }
        assertThat(waits).filteredOn(CompletableFuture::isDone).hasSize(8);

        CompletableFuture<Long> late = source(1_000).read();
        group.reads.remove().completeExceptionally(new IllegalStateException());
        assertThat(waits).filteredOn(wait -> !wait.isDone()).hasSize(7);
        assertThat(late).isNotDone();
    }

    @Test
    void equal_queries_share_a_read_that_has_not_begun() {
        List<CompletableFuture<Long>> reads =
                IntStream.range(0, 100).mapToObj(i -> source(7).read()).toList();

        group.serveReads();

        assertThat(reads).allMatch(CompletableFuture::isDone);
        assertThat(group.served).isEqualTo(9);
    }
}
