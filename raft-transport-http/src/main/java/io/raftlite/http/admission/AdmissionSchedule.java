package io.raftlite.http.admission;

/**
 * Decides when the admission check of a channel's sender must run again. Its result depends only on the headers that opened
 * the channel and on this node's state, so it holds for all frames until that state
 * {@linkplain LocalHandshake#changed changes}. Not thread-safe.
 */
public final class AdmissionSchedule {
    /** The check is repeated this often anyway, because it also records that the peer is alive. */
    private static final long PERIOD_NANOS = 500_000_000;

    private final LocalHandshake self;
    private long version = -1;
    private long checkedNanos;

    public AdmissionSchedule(LocalHandshake self) {
        this.self = self;
    }

    /** Returns whether the caller must check the sender now. A change during that check makes it due again at the next frame. */
    public boolean isDue(long now) {
        long current = self.version();
        if (current == version && now - checkedNanos < PERIOD_NANOS) {
            return false;
        }
        version = current;
        checkedNanos = now;
        return true;
    }
}
