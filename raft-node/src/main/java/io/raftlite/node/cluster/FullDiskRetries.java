package io.raftlite.node.cluster;

import io.raftlite.Clock;
import io.raftlite.node.storage.DiskBudget;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Says when a group that has halted on a full disk, or could not start on one, is opened again. A quota does not show in the free
 * space, and the next write may need more than was freed, so the pause grows while the attempts fail. Thread-safe.
 */
final class FullDiskRetries {
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

    /** A group that has run this long begins with the first pause again. */
    private static final Duration STABLE = Duration.ofMinutes(5);

    /** @param isWaiting false once the group runs again */
    private record Retry(boolean isWaiting, long pauseNanos, long dueNanos) {}

    private final DiskBudget disk;
    private final Clock clock;
    private final Map<String, Retry> retries = new ConcurrentHashMap<>();

    FullDiskRetries(DiskBudget disk, Clock clock) {
        this.disk = disk;
        this.clock = clock;
    }

    /**
     * Records that a group has halted or has not started, and returns whether it will be opened again. Databases have words of their
     * own for a full disk, so every failure on such a disk counts. Does not block.
     */
    boolean failed(String group, Throwable cause) {
        Retry last = retries.get(group);
        if ((last == null || !last.isWaiting) && !DiskBudget.isFullDisk(cause) && !disk.isExhausted()) {
            return false;
        }
        long now = clock.nanoTime();
        long pauseNanos = last == null || now - last.dueNanos > STABLE.toNanos()
                ? FIRST_PAUSE.toNanos()
                : Math.min(2 * last.pauseNanos, MAX_PAUSE.toNanos());
        retries.put(group, new Retry(true, pauseNanos, now + pauseNanos));
        return true;
    }

    void started(String group) {
        retries.computeIfPresent(group, (name, last) -> new Retry(false, last.pauseNanos, last.dueNanos));
    }

    void deleted(String group) {
        retries.remove(group);
    }

    /** Returns whether a group should be opened now. */
    boolean isDue(String group) {
        Retry retry = retries.get(group);
        return retry != null && retry.isWaiting && clock.nanoTime() - retry.dueNanos >= 0 && !disk.isExhausted();
    }
}
