package io.raftlite.driver;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * Gives each caller its own copy of a future that may stay open for months, and keeps only the open copies with callbacks.
 * {@code io.raftlite.common.FutureCopies} explains how; the core and the client share no module. Thread-safe.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
final class MemberFutureCopies<T> {
    private static final int RECENT = 1_024;

    private final CompletableFuture<T> source;

    /** The number of each copy, so that they complete in the order of their creation. */
    private final Map<MemberFuture<T>, Long> all = new WeakHashMap<>();

    private final Deque<MemberFuture<T>> recent = new ArrayDeque<>(1);
    private final Set<MemberFuture<T>> kept = Collections.newSetFromMap(new IdentityHashMap<>(1));
    private long count;
    private long nextSweep = RECENT;

    MemberFutureCopies(CompletableFuture<T> source) {
        this.source = source;
        var _ = source.whenComplete((value, failure) -> takeAll().forEach(copy -> copy.deferResult(value, failure)));
    }

    @SuppressWarnings("ReferenceEquality")
    boolean isOf(CompletableFuture<T> future) {
        return source == future;
    }

    /** Makes a new future a copy, whose callbacks do not run on the thread that completes the source. */
    CompletableFuture<T> copy(MemberFuture<T> copy) {
        copy.onCallback(() -> keep(copy));
        if (!add(copy)) {
            var _ = source.whenComplete(copy::end);
        }
        return copy;
    }

    private synchronized boolean add(MemberFuture<T> copy) {
        if (source.isDone()) {
            return false;
        }
        all.put(copy, count++);
        recent.add(copy);
        if (recent.size() > RECENT) {
            keepIfAwaited(recent.remove());
        }
        if (count >= nextSweep) {
            kept.removeIf(CompletableFuture::isDone);
            all.keySet().removeIf(CompletableFuture::isDone);
            all.forEach((older, number) -> {
                if (number < count - RECENT) {
                    keepIfAwaited(older);
                }
            });
            nextSweep = count + RECENT + all.size() / 2;
        }
        return true;
    }

    private void keepIfAwaited(MemberFuture<T> copy) {
        if (copy.hasCallbacks()) {
            keep(copy);
        }
    }

    private synchronized void keep(MemberFuture<T> copy) {
        if (all.containsKey(copy)) {
            kept.add(copy);
        }
    }

    private synchronized List<MemberFuture<T>> takeAll() {
        Map<Long, MemberFuture<T>> inOrder = new TreeMap<>();
        all.forEach((copy, number) -> inOrder.put(number, copy));
        all.clear();
        recent.clear();
        kept.clear();
        return List.copyOf(inOrder.values());
    }
}
