package io.raftlite.node.cluster;

import io.raftlite.node.threads.SerialTask;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the groups of the catalog one after the other, but does not wait for a slow one: a database may take minutes to recover.
 * Opening all at once would take a thread for each of a thousand groups. Thread-safe.
 */
final class GroupOpener {
    /** Opens or deletes a group. */
    interface Action {
        void run() throws IOException;
    }

    /** @param task null if the action runs on its caller's thread */
    private record Running(@Nullable SerialTask task, CompletableFuture<Boolean> result) {}

    private static final Duration SLOW = Duration.ofMillis(250);
    private static final int MAX_AT_A_TIME = 64;

    private final Executor background;
    private final BiConsumer<String, @Nullable Throwable> onLateResult;
    private final Map<String, Running> running = new ConcurrentSkipListMap<>();

    /** @param onLateResult gets the group of a slow action that has ended, and its failure or null */
    GroupOpener(Executor background, BiConsumer<String, @Nullable Throwable> onLateResult) {
        this.background = background;
        this.onLateResult = onLateResult;
    }

    /** Returns the groups that an action is changing now. */
    Set<String> busy() {
        return new TreeSet<>(running.keySet());
    }

    /** Runs an action on another thread, and waits until it has ended or is slow. */
    void open(String group, Action action) throws IOException {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        SerialTask task = new SerialTask("the start of " + group, background, () -> {
            try {
                runClaimed(group, action);
                result.complete(true);
            } catch (Throwable failure) {
                result.completeExceptionally(failure);
            }
        });
        try {
            awaitFreeSlot();
            claim(group, new Running(task, result));
            task.wake();
            // A task that has run has its result by now. One that got no thread would keep its group busy forever.
            if (!task.isScheduled() && result.completeExceptionally(new IOException("no thread is available"))) {
                running.remove(group);
            }
            result.get(SLOW.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException slow) {
            var _ = result.whenComplete((done, failure) -> onLateResult.accept(group, failure));
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof Error fatal) {
                throw fatal;
            }
            Throwable cause = failed.getCause() == null ? failed : failed.getCause();
            throw new IOException(cause.getMessage(), cause);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    private void awaitFreeSlot() throws InterruptedException, ExecutionException {
        List<CompletableFuture<Boolean>> ends = ends();
        if (ends.size() >= MAX_AT_A_TIME) {
            CompletableFuture.anyOf(ends.toArray(CompletableFuture<?>[]::new)).get();
        }
    }

    private List<CompletableFuture<Boolean>> ends() {
        return running.values().stream()
                .map(action -> action.result.exceptionally(failure -> false))
                .toList();
    }

    /** Runs an action on this thread, unless another one is changing the group. */
    void exclusively(String group, Action action) throws IOException {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        claim(group, new Running(null, result));
        try {
            runClaimed(group, action);
        } finally {
            result.complete(true);
        }
    }

    private void claim(String group, Running action) throws IOException {
        if (running.putIfAbsent(group, action) != null) {
            throw new IOException("this node is opening or deleting it just now; try again");
        }
    }

    private void runClaimed(String group, Action action) throws IOException {
        try {
            action.run();
        } finally {
            running.remove(group);
        }
    }

    /** Returns a future that completes when the actions that run now have ended, however they end. */
    CompletableFuture<Void> ended() {
        return CompletableFuture.allOf(ends().toArray(CompletableFuture<?>[]::new));
    }

    /** Interrupts the groups that are being opened. */
    void close() {
        for (Running action : running.values()) {
            if (action.task != null) {
                action.task.end();
                // A task that has not begun never runs.
                action.result.complete(false);
            }
        }
    }
}
