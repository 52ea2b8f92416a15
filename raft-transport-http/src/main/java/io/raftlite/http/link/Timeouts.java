package io.raftlite.http.link;

import io.raftlite.Message;
import java.time.Duration;

/** All timeouts, derived from the election timeout. */
public record Timeouts(Duration election) {
    /** How long the receiver holds a JSON append open while it waits for its fsync. */
    static final Duration HOLD_APPEND = Duration.ofSeconds(5);

    private static final Duration MIN_IDLE = Duration.ofSeconds(2);

    public Timeouts {
        if (election.isNegative() || election.isZero()) {
            throw new IllegalArgumentException("election timeout must be positive, not " + election);
        }
    }

    /** Returns the timeout of a JSON request. The receiver's is shorter, so that it responds and the connection stays open. */
    public Duration of(Message request) {
        if (request instanceof Message.AppendRequest) {
            return HOLD_APPEND.plus(election);
        }
        // A later heartbeat is useless. A vote waits for the voter's disk, and an election lasts two timeouts at most.
        return request instanceof Message.Heartbeat ? election : election.multipliedBy(2);
    }

    /** Returns how long the receiver holds a JSON request open for the core's response. */
    public Duration hold(Lane lane) {
        return lane == Lane.BULK ? HOLD_APPEND : election.multipliedBy(3).dividedBy(2);
    }

    /** Returns the idle timeout of a link that this node has opened; long enough for a garbage collection at the peer. */
    public Duration outboundIdle() {
        // Each read of a link asks for this, and Duration multiplies with BigDecimal.
        return Duration.ofNanos(Math.max(MIN_IDLE.toNanos(), 3 * election.toNanos()));
    }

    /** Returns the idle timeout of a link that another node has opened; that node sends probes much more often. */
    Duration inboundIdle() {
        return outboundIdle().multipliedBy(10);
    }

    /**
     * Returns how often a link is probed, and checked for its idle timeout.
     *
     * @param isMonitored whether quiescent groups depend on it; it is probed about as often as a heartbeat is sent then
     */
    long checkNanos(boolean isMonitored) {
        return isMonitored ? election.toNanos() / 5 : outboundIdle().toNanos() / 3;
    }

    /** Returns whether a node's silence has reached an election timeout during the latest period, so that it is reported once. */
    boolean isFirstSilent(long silentNanos, long periodNanos) {
        return silentNanos >= election.toNanos() && silentNanos - periodNanos < election.toNanos();
    }
}
