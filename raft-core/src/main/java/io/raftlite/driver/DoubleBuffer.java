package io.raftlite.driver;

import java.util.ArrayList;
import java.util.List;

/**
 * A queue that is taken in batches. Two lists take turns, so a small batch allocates nothing. The owner guards {@link #add} and {@link
 * #take} with a lock, and one thread at a time takes a batch and releases it.
 */
final class DoubleBuffer<T> {

    /** A larger list is not used again, so that an idle group keeps no large arrays. */
    private static final int MAX_REUSED = 32;

    private ArrayList<T> waiting = new ArrayList<>();
    private ArrayList<T> taken = new ArrayList<>();

    void add(T element) {
        waiting.add(element);
    }

    int size() {
        return waiting.size();
    }

    void clear() {
        waiting = new ArrayList<>();
    }

    /** Removes the first elements, at most {@code limit}. The list is valid until {@link #release}, which must precede the next call. */
    List<T> take(int limit) {
        ArrayList<T> batch = waiting;
        waiting = taken;
        taken = batch;
        if (batch.size() > limit) {
            List<T> rest = batch.subList(limit, batch.size());
            waiting.addAll(rest);
            rest.clear();
        }
        return batch;
    }

    void release() {
        if (taken.size() > MAX_REUSED) {
            taken = new ArrayList<>();
        } else {
            taken.clear();
        }
    }
}
