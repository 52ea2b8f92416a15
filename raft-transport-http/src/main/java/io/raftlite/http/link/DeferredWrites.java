package io.raftlite.http.link;

import io.raftlite.common.Timer;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Defers the socket writes of a thread to the end of its loop iteration (round), so that each connection gets one write for
 * all groups.
 */
public final class DeferredWrites {
    private static final ThreadLocal<@Nullable Set<Runnable>> OF_ROUND = new ThreadLocal<>();

    private DeferredWrites() {}

    /** Runs {@code round}, and then the writes that it has deferred. Rounds do not nest. */
    public static void after(Runnable round) {
        Set<Runnable> writes = new LinkedHashSet<>();
        OF_ROUND.set(writes);
        try {
            round.run();
        } finally {
            OF_ROUND.set(null);
            writes.forEach(Timer::runSafely);
        }
    }

    /** Runs a write now or, within a round, once at its end, however often it was requested. */
    static void run(Runnable write) {
        Set<Runnable> writes = OF_ROUND.get();
        if (writes == null) {
            write.run();
        } else {
            writes.add(write);
        }
    }
}
