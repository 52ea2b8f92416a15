package io.raftlite.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FutureCopiesTest {
    private final CompletableFuture<String> source = new CompletableFuture<>();
    private final FutureCopies<String> copies = new FutureCopies<>(source);

    private void pollAndCollect() {
        for (int i = 0; i < 5_000; i++) {
            assertThat(copies.copy().isDone()).isFalse();
        }
        System.gc();
    }

    @Test
    void dropped_and_canceled_copies_are_freed() {
        CompletableFuture<String> copy = copies.copy();
        var _ = copy.thenRun(() -> {});
        copy.cancel(false);
        List<WeakReference<?>> gone = List.of(new WeakReference<>(copy), new WeakReference<>(copies.copy()));
        copy = null;

        pollAndCollect();

        // A request for a collection may be skipped, as while another thread compresses data.
        await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).until(() -> {
            System.gc();
            return gone.stream().allMatch(reference -> reference.get() == null);
        });
    }

    @Test
    @SuppressWarnings("DistinctVarargsChecker")
    void copies_that_are_held_or_have_callbacks_complete() {
        CompletableFuture<String> held = copies.copy();
        CompletableFuture<String> old = copies.copy();
        CompletableFuture<?> combined = CompletableFuture.allOf(copies.copy(), copies.copy());
        pollAndCollect();
        CompletableFuture<Integer> late = old.thenApply(String::length);
        old = null;
        System.gc();

        source.complete("end");

        assertThat(held).isCompletedWithValue("end");
        assertThat(late).isCompletedWithValue(3);
        assertThat(combined).isCompleted();
        assertThat(copies.copy()).isCompletedWithValue("end");
    }
}
