package io.raftlite.common;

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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Gives each caller its own copy of a future that may stay open for months. {@link CompletableFuture#copy} would keep every copy
 * until then, even a canceled one. This class keeps only open copies with callbacks; others live as long as their caller holds
 * them. Thread-safe.
 *
 * <p>A copy reports the callbacks that its own methods add. It cannot see those of {@code anyOf}, {@code allOf} or another future,
 * so the latest copies are held, and their dependents are counted before they are let go, and at each sweep. A caller that
 * combines a copy only after a thousand later ones were made must hold it.
 */
@SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
public final class FutureCopies<T> {
    private static final int RECENT = 1_024;

    private final CompletableFuture<T> source;

    /** The number of each copy, so that they complete in the order of their creation. */
    private final Map<CompletableFuture<T>, Long> all = new WeakHashMap<>();

    private final Deque<CompletableFuture<T>> recent = new ArrayDeque<>(1);
    private final Set<CompletableFuture<T>> kept = Collections.newSetFromMap(new IdentityHashMap<>(1));
    private long count;
    private long nextSweep = RECENT;

    /** Creates copies that complete on the thread that completes the source. */
    public FutureCopies(CompletableFuture<T> source) {
        this(source, (done, copy) -> {
            var _ = done.copy().whenComplete((value, failure) -> {
                var _ = failure == null ? copy.complete(value) : copy.completeExceptionally(failure);
            });
        });
    }

    /** @param relay passes the outcome of the completed source to a copy */
    public FutureCopies(CompletableFuture<T> source, BiConsumer<CompletableFuture<T>, CompletableFuture<T>> relay) {
        this.source = source;
        var _ = source.whenComplete((value, failure) -> takeAll().forEach(copy -> relay.accept(source, copy)));
    }

    /** Returns a copy. Completing or canceling it affects no other. */
    public CompletableFuture<T> copy() {
        return copy(onCallback -> new CompletableFuture<T>() {
            @Override
            public <U> CompletableFuture<U> newIncompleteFuture() {
                onCallback.accept(this);
                return new CompletableFuture<>();
            }
        });
    }

    /** Returns a copy of another class, whose {@code newIncompleteFuture} must pass the copy to the given consumer. */
    public CompletableFuture<T> copy(Function<Consumer<CompletableFuture<T>>, CompletableFuture<T>> create) {
        CompletableFuture<T> copy = create.apply(this::keep);
        return add(copy) ? copy : source.copy();
    }

    private synchronized boolean add(CompletableFuture<T> copy) {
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

    private void keepIfAwaited(CompletableFuture<T> copy) {
        if (copy.getNumberOfDependents() > 0) {
            keep(copy);
        }
    }

    private synchronized void keep(CompletableFuture<T> copy) {
        if (all.containsKey(copy)) {
            kept.add(copy);
        }
    }

    private synchronized List<CompletableFuture<T>> takeAll() {
        Map<Long, CompletableFuture<T>> inOrder = new TreeMap<>();
        all.forEach((copy, number) -> inOrder.put(number, copy));
        all.clear();
        recent.clear();
        kept.clear();
        return List.copyOf(inOrder.values());
    }
}
