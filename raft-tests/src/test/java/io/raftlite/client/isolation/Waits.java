package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClientException;
import io.raftlite.client.RaftClientException.OutcomeUnknown;
import io.raftlite.client.RaftClientException.Refused;
import io.raftlite.client.RaftClientException.Unavailable;
import io.raftlite.client.text.ClientCodes;
import io.raftlite.protocol.ErrorCodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.DynamicTest;

/** Threads and waits for tests in which any call may hang. */
public final class Waits {
    /** A shorter wait, as with {@code -Draft.wait.seconds=10}, shows failures sooner. */
    static final Duration WAIT = Duration.ofSeconds(Long.getLong("raft.wait.seconds", 60));

    /** A timeout that no test reaches. */
    static final Duration NEVER = Duration.ofHours(1);

    public interface Step {
        void run() throws Exception;
    }

    private Waits() {}

    static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "test-of-callbacks");
        thread.setDaemon(true);
        return thread;
    }

    static CompletableFuture<?> start(Step step) {
        return start(step, task -> daemon(task).start());
    }

    static CompletableFuture<?> start(Step step, Executor executor) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                step.run();
                ended.complete(true);
            } catch (Throwable failure) {
                ended.completeExceptionally(failure);
            }
        });
        return ended;
    }

    /** Returns the result of a future, or throws its failure unwrapped. */
    static <T> T await(String what, CompletableFuture<T> future) {
        try {
            return future.get(WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failure) {
            if (failure.getCause() instanceof RaftClientException reason) {
                throw reason;
            }
            throw new AssertionError(what + ": " + failure.getCause(), failure);
        } catch (TimeoutException | InterruptedException late) {
            throw new AssertionError("waited in vain for " + what, late);
        }
    }

    /** Returns whether a call has failed as it does when the timeout of its client ends, and no node has refused it. */
    static boolean isTimeout(RaftClientException failure) {
        return failure instanceof Unavailable
                ? Set.of(ClientCodes.UNREACHABLE, ClientCodes.NOT_SENT).contains(failure.code())
                : failure instanceof OutcomeUnknown && failure.code().equals(ErrorCodes.OUTCOME_UNKNOWN);
    }

    static boolean isExpiredLease(RaftClientException failure) {
        return failure instanceof Refused && failure.code().equals(ErrorCodes.LEASE_EXPIRED);
    }

    /**
     * Repeats an attempt until it returns true. On a busy machine, a short timeout or TTL may fail any single attempt.
     *
     * @param isExpected accepts the failures that the caller's short timeouts and TTLs explain; any other is thrown
     */
    static void retry(String what, Predicate<RaftClientException> isExpected, Callable<Boolean> attempt)
            throws Exception {
        long begunNanos = System.nanoTime();
        RaftClientException last = null;
        while (System.nanoTime() - begunNanos < WAIT.toNanos()) {
            try {
                if (attempt.call()) {
                    return;
                }
            } catch (RaftClientException failure) {
                if (!isExpected.test(failure)) {
                    throw failure;
                }
                last = failure;
            }
        }
        throw new AssertionError("no attempt succeeded: " + what + "; last failure: " + last, last);
    }

    /** Runs steps side by side, because they mostly wait, and reports each as a test. {@code -Draft.rows=REGEX} selects some. */
    public static List<DynamicTest> concurrently(Map<String, Step> steps, int threads) {
        Pattern wanted = Pattern.compile(System.getProperty("raft.rows", ""));
        ExecutorService pool = Executors.newFixedThreadPool(threads, Waits::daemon);
        List<DynamicTest> tests = new ArrayList<>();
        steps.forEach((name, step) -> {
            if (wanted.matcher(name).find()) {
                CompletableFuture<?> ended = start(step, pool);
                tests.add(DynamicTest.dynamicTest(
                        name,
                        () -> assertThat(ended.handle((result, failure) -> failure)
                                        .get(5 * WAIT.toSeconds(), TimeUnit.SECONDS))
                                .as(name)
                                .doesNotThrowAnyException()));
            }
        });
        pool.shutdown();
        return tests;
    }
}
