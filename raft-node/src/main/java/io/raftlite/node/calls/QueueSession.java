package io.raftlite.node.calls;

import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.Applied;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The session in which a {@link CallQueue} numbers its commands. Guarded by that queue. */
final class QueueSession {
    /** A session that was used within this time has not expired, unless 10,000 others were used since. */
    private static final long IDLE_SESSION_NANOS = Duration.ofSeconds(10).toNanos();

    private final CallContext context;
    private @Nullable SessionWindow session;
    /** When a response last showed that the cluster knows the session. */
    private long sessionConfirmedNanos;
    /** The command in flight that finds out whether an idle session has expired. */
    private @Nullable PendingCall probe;

    private boolean isOpening;

    QueueSession(CallContext context) {
        this.context = context;
    }

    /** Returns whether the caller must open a session, because there is none and none is being opened. */
    boolean beginOpening() {
        if (session != null || isOpening) {
            return false;
        }
        isOpening = true;
        return true;
    }

    void endOpening(@Nullable Applied opened) {
        isOpening = false;
        if (opened != null) {
            session = new SessionWindow(opened.index(), 0);
            sessionConfirmedNanos = context.nanoTime();
        }
    }

    /**
     * Returns whether a call can be sent now; gives a command of this node its number.
     *
     * <p>The first command of an idle session goes alone. If the session has expired, that command is retried in a new one,
     * and a later command with an idempotency key would have been applied before it.
     */
    boolean isReady(PendingCall pending) {
        SessionWindow current = session;
        if (probe != null) {
            return false;
        }
        if (pending.needsNumber()) {
            if (current == null || !current.hasCapacity()) {
                return false;
            }
            pending.number(current);
        }
        if (current != null
                && pending.session() == current
                && context.nanoTime() - sessionConfirmedNanos > IDLE_SESSION_NANOS) {
            probe = pending;
        }
        return true;
    }

    void onApplied(PendingCall pending) {
        if (session != null && pending.session() == session) {
            sessionConfirmedNanos = context.nanoTime();
        }
    }

    void onFailure(PendingCall pending, RaftException cause) {
        onEnd(pending);
        if (cause instanceof Rejected rejected
                && rejected.reason() == Rejected.Reason.SESSION_EXPIRED
                && pending.session() == session) {
            session = null;
        }
    }

    void onEnd(PendingCall pending) {
        probe = pending == probe ? null : probe;
    }
}
