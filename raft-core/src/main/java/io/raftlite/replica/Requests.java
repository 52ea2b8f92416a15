package io.raftlite.replica;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The open requests of a replica, in the order of their deadlines. */
final class Requests {
    /** A query, which runs on the applier's thread. */
    @FunctionalInterface
    interface ReadTask {
        /** Returns the result, served in {@code term}. */
        Applied run(Applier applier, long term);
    }

    /**
     * An open request: a read if it has a task, else a command that waits to be applied.
     *
     * @param minIndex the minimum index for a read
     */
    record Open(
            long id,
            CompletableFuture<Applied> future,
            @Nullable ReadTask task,
            long minIndex,
            long deadlineNanos) {}

    private final LinkedHashMap<Long, Open> open = new LinkedHashMap<>();
    private long lastId;
    private int commands;

    long nextId() {
        return lastId + 1;
    }

    int size() {
        return open.size();
    }

    /** Returns the number of commands that wait to be applied. */
    int commands() {
        return commands;
    }

    Open add(CompletableFuture<Applied> future, @Nullable ReadTask task, long minIndex, long deadlineNanos) {
        lastId++;
        Open request = new Open(lastId, future, task, minIndex, deadlineNanos);
        open.put(lastId, request);
        if (task == null) {
            commands++;
        }
        return request;
    }

    @Nullable
    Open get(long id) {
        return open.get(id);
    }

    /** Removes and returns a request; null if it has ended already. */
    @Nullable
    Open remove(long id) {
        Open request = open.remove(id);
        if (request != null && request.task == null) {
            commands--;
        }
        return request;
    }

    /** Gives an open request the deadline of a new one. */
    void prolong(long id, long deadlineNanos) {
        Open request = open.remove(id);
        if (request != null) {
            open.put(id, new Open(id, request.future, request.task, request.minIndex, deadlineNanos));
        }
    }

    /** Returns the request that expires first; null if there is none. */
    @Nullable
    Open oldest() {
        return open.isEmpty() ? null : open.values().iterator().next();
    }

    List<Open> removeAll() {
        List<Open> all = new ArrayList<>(open.values());
        open.clear();
        commands = 0;
        return all;
    }
}
