package io.raftlite.node.store;

import io.raftlite.node.kv.LeaseCommand;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Puts the renewals of many clients into one entry of the log, and so into one fsync at each member. How long the first one waits grows with
 * the number of leases, so a few clients never wait. The delay is safe: a client counts its TTL from before its request. Thread-safe.
 */
final class RenewalCollector {
    /** Keeps an entry below 8 KiB. A busy leader refuses larger commands first. */
    static final int MAX_PER_ENTRY = 1_000;

    private static final int LEASES_PER_MILLI = 20;
    private static final long MAX_PAUSE_MILLIS = 50;

    private record Batch(List<Long> leases, CompletableFuture<Applied> result) {}

    private final Function<ByteBuffer, CompletableFuture<Applied>> submit;
    private final LongSupplier leaseCount;
    private final BiConsumer<Duration, Runnable> later;
    private @Nullable Batch open;

    RenewalCollector(
            Function<ByteBuffer, CompletableFuture<Applied>> submit,
            LongSupplier leaseCount,
            BiConsumer<Duration, Runnable> later) {
        this.submit = submit;
        this.leaseCount = leaseCount;
        this.later = later;
    }

    /** Returns the result of the shared entries, which may name the leases of other clients too. */
    CompletableFuture<Applied> renew(List<Long> leases) {
        if (leases.size() > MAX_PER_ENTRY) {
            return renew(leases.subList(0, MAX_PER_ENTRY))
                    .thenCombine(renew(leases.subList(MAX_PER_ENTRY, leases.size())), RenewalCollector::merge);
        }
        Batch batch;

        synchronized (this) {
            if (open != null && open.leases.size() + leases.size() <= MAX_PER_ENTRY) {
                open.leases.addAll(leases);
                return open.result;
            }
            batch = new Batch(new ArrayList<>(leases), new CompletableFuture<>());
            open = batch;
        }
        long pauseMillis = Math.min(MAX_PAUSE_MILLIS, leaseCount.getAsLong() / LEASES_PER_MILLI);
        if (pauseMillis == 0) {
            send(batch);
        } else {
            later.accept(Duration.ofMillis(pauseMillis), () -> send(batch));
        }
        return batch.result;
    }

    private static Applied merge(Applied one, Applied other) {
        Applied last = one.index() > other.index() ? one : other;
        return new Applied(LeaseCommand.mergeExpired(one.result(), other.result()), last.index(), last.term());
    }

    private void send(Batch batch) {
        synchronized (this) {
            open = batch.equals(open) ? null : open;
        }
        var _ = CompletableFuture.completedFuture(LeaseCommand.renew(batch.leases))
                .thenCompose(submit)
                .whenComplete((applied, failure) -> {
                    if (failure == null) {
                        batch.result.complete(applied);
                    } else {
                        batch.result.completeExceptionally(failure);
                    }
                });
    }
}
