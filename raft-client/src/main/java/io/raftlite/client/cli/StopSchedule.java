package io.raftlite.client.cli;

import io.raftlite.client.RaftClient;
import io.raftlite.client.calls.RecipeAccess;
import io.raftlite.common.Durations;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * When a {@link ChildProcess} gets SIGTERM and SIGKILL. A command under a lock must be dead before its lease can expire. With the default TTL, and
 * no response to a renewal:
 *
 * <pre>
 *   last renewal   next one is due          SIGTERM     SIGKILL   the next holder may start
 *   |--------------|------------------------|-----------|---------|
 *   0 s            5 s                      11.2 s      14.2 s    15 s
 * </pre>
 *
 * <p>So an outage of six seconds ends no command. That is enough for a change of leader, and for two hedges of the renewal.
 *
 * @param grace the time from SIGTERM to SIGKILL while the lease lasts
 * @param notice the time from SIGTERM to SIGKILL when the lease is not renewed
 * @param nanosUntilKill the time until SIGKILL is due at the latest; each renewal extends it
 */
record StopSchedule(Duration grace, Duration notice, LongSupplier nanosUntilKill) {
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final int NOTICE_DIVISOR = 5;

    /** The time to find the processes and to kill them. The lease's own margin is for clocks that differ. */
    private static final Duration KILL_TIME = Duration.ofMillis(50);

    static final StopSchedule WITHOUT_LEASE = new StopSchedule(GRACE, GRACE, () -> Long.MAX_VALUE);

    /** Makes the client report the loss of a lease when SIGTERM is due. Call it before the client opens that lease. */
    static StopSchedule underLease(RaftClient client, Duration ttl) {
        Duration notice = Durations.min(GRACE, ttl.dividedBy(NOTICE_DIVISOR));
        LongSupplier heldNanos = RecipeAccess.get().loseLeasesEarly(client, notice.plus(KILL_TIME));
        return new StopSchedule(GRACE, notice, () -> heldNanos.getAsLong() - KILL_TIME.toNanos());
    }
}
