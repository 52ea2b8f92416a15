package io.raftlite.client.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import io.raftlite.client.Handles;
import io.raftlite.client.RaftClientException.Unavailable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class BackgroundRetryTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final Handles handles = new Handles(WAIT, FakeNode.dead());
    private final LeaderCaller caller = handles.open();

    /** For each attempt, whether the client was closed at its beginning. */
    private final List<Boolean> attempts = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        handles.close();
    }

    private CompletableFuture<String> fail() {
        attempts.add(caller.isClosed());
        return CompletableFuture.failedFuture(new Unavailable("no node", "unreachable", ""));
    }

    @Test
    void work_is_repeated_until_it_succeeds() {
        CompletableFuture<String> result = BackgroundRetry.run(
                caller,
                isFirst -> attempts.size() < 2 ? fail() : CompletableFuture.completedFuture("done"),
                reason -> true);

        assertThat(result).succeedsWithin(WAIT).isEqualTo("done");
    }

    @Test
    void a_pause_comes_before_the_next_attempt() {
        CompletableFuture<Thread> second = BackgroundRetry.run(
                caller,
                isFirst -> isFirst
                        ? fail().thenApply(never -> Thread.currentThread())
                        : CompletableFuture.completedFuture(Thread.currentThread()),
                reason -> true);

        assertThat(second).succeedsWithin(WAIT).isNotSameAs(Thread.currentThread());
    }

    @Test
    void an_attempt_that_the_close_has_ended_is_followed_by_one_more() {
        CompletableFuture<String> result = BackgroundRetry.run(
                caller,
                isFirst -> {
                    CompletableFuture<String> failed = fail();
                    caller.close();
                    return failed;
                },
                reason -> true);

        assertThat(result).failsWithin(WAIT).withThrowableThat().withCauseInstanceOf(Unavailable.class);
        assertThat(attempts).containsExactly(false, true);
    }
}
