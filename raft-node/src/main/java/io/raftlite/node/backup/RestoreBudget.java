package io.raftlite.node.backup;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Limits the memory for the backups that the groups of a node restore at the same time. Thread-safe. */
public final class RestoreBudget {
    /** The old state, the backup, and the new state must fit into the heap together. */
    private static final int SHARE_OF_HEAP = 4;

    private final long limitBytes;
    private final Map<Object, Long> open = new ConcurrentHashMap<>();

    RestoreBudget(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    public static RestoreBudget ofHeap() {
        return new RestoreBudget(Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP);
    }

    long limitBytes() {
        return limitBytes;
    }

    /** Counts the restore of a group. It is committed, so it counts even beyond the limit. */
    void hold(Object group, long bytes) {
        open.put(group, bytes);
    }

    void release(Object group) {
        open.remove(group);
    }

    /** Returns whether a restore of this size fits beside those of the other groups. */
    boolean fits(Object group, long bytes) {
        long others = open.entrySet().stream()
                .filter(restore -> !restore.getKey().equals(group))
                .mapToLong(Map.Entry::getValue)
                .sum();
        return others == 0 || bytes <= limitBytes - others;
    }
}
