package io.raftlite.node.calls;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RaftException.Rejected;
import io.raftlite.protocol.SessionWindow;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One call and the state of its attempts to reach the leader. If an earlier attempt may have been executed without a
 * response, a later one that did nothing does not make the outcome certain. Guarded by its {@link CallQueue}.
 */
final class PendingCall {
    /** A value of {@code after}: the call may reach the leader before all earlier calls. */
    static final long AFTER_NONE = 0;

    /** A value of {@code after}: the call must reach the leader after all earlier calls. */
    static final long AFTER_ALL = -1;

    private final long position;
    private final long threadId;
    private final boolean isOnce;
    private final long after;
    private long deadlineNanos;
    private final CompletableFuture<Applied> result;
    private Call call;
    private @Nullable SessionWindow session;
    private boolean isTried;
    private boolean isExtended;
    private boolean isOver;
    /** Why the command may have been applied; empty if it certainly was not. */
    private String unknownOutcome = "";

    /**
     * @param position its position among the calls of its queue
     * @param isOnce whether the node numbers this command, so that it is applied once
     * @param after the position of the call that must reach the leader before it
     * @param result the future of the application
     */
    PendingCall(
            long position,
            long threadId,
            Call call,
            boolean isOnce,
            long after,
            long deadlineNanos,
            CompletableFuture<Applied> result) {
        this.position = position;
        this.threadId = threadId;
        this.call = call;
        this.isOnce = isOnce;
        this.after = after;
        this.deadlineNanos = deadlineNanos;
        this.result = result;
    }

    long threadId() {
        return threadId;
    }

    long position() {
        return position;
    }

    /** Returns whether this call may be sent while other requests are in flight, in a request that begins with {@code batch}. */
    boolean mayOvertake(List<PendingCall> batch) {
        return after == AFTER_NONE || (!batch.isEmpty() && batch.get(batch.size() - 1).position == after);
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    /** Extends the deadline, once, after an attempt with an unknown outcome: noticing the loss of the leader used up time. */
    void extend(long toNanos) {
        if (!isExtended && !unknownOutcome.isEmpty()) {
            isExtended = true;
            deadlineNanos = toNanos;
        }
    }

    Call call() {
        return call;
    }

    CompletableFuture<Applied> result() {
        return result;
    }

    /** Returns the session that has given this command its sequence number, if any. */
    @Nullable
    SessionWindow session() {
        return session;
    }

    /** Returns the number of this command, if it has one. Once the call is over, any thread may ask. */
    Origin origin() {
        return session == null ? new Origin.Anonymous() : ((Call.Submit) call).origin();
    }

    /** Returns whether this command still needs a sequence number. */
    boolean needsNumber() {
        return isOnce && session == null;
    }

    void number(SessionWindow by) {
        session = by;
        SessionWindow.Position at = by.next();
        call = new Call.Submit(
                ((Call.Submit) call).command(), new Origin.InSession(at.session(), at.sequence(), at.seen()));
    }

    boolean isOver() {
        return isOver;
    }

    /** Ends the call; later results are ignored. */
    void end() {
        isOver = true;
        if (session != null
                && call instanceof Call.Submit submit
                && submit.origin() instanceof Origin.InSession number) {
            session.completed(number.sequence());
        }
    }

    /**
     * Records why an attempt failed, and returns the failure to report; empty if the call is to be tried again.
     *
     * @param isLocal whether the attempt was made at this node
     */
    Optional<RaftException> failed(RaftException reason, boolean isLocal) {
        isTried = true;
        if (reason instanceof RaftException.NodeStopped && isLocal) {
            return Optional.of(reason);
        }
        if (reason instanceof RaftException.NotLeader) {
            return Optional.empty();
        }
        if (reason instanceof RaftException.Overloaded) {
            return unknownOutcome.isEmpty() ? Optional.of(reason) : Optional.empty();
        }
        if (reason instanceof Rejected rejected) {
            return rejected(rejected);
        }
        unknownOutcome = String.valueOf(reason.getMessage());
        return call.isRepeatable() ? Optional.empty() : Optional.of(reason);
    }

    private Optional<RaftException> rejected(Rejected reason) {
        if (reason.reason() == Rejected.Reason.ALREADY_SEEN || reason.isBeforeRestore()) {
            // These are the only rejections of a command that was applied. An application that leaves the numbers to
            // its node does not know them, and takes a rejection for the promise that nothing happened.
            return Optional.of(isOnce ? new RaftException.OutcomeUnknown(String.valueOf(reason.getMessage())) : reason);
        }
        if (!unknownOutcome.isEmpty()) {
            return Optional.of(new RaftException.OutcomeUnknown(unknownOutcome + "; then " + reason.getMessage()));
        }
        if (isOnce && reason.reason() == Rejected.Reason.SESSION_EXPIRED) {
            session = null;
            return Optional.empty();
        }
        return Optional.of(reason);
    }

    /**
     * Returns the failure to report after the timeout.
     *
     * @param isWaiting whether no attempt is in flight
     */
    RaftException timedOut(boolean isWaiting, NodeId leader) {
        if (!unknownOutcome.isEmpty() || !isWaiting) {
            return new RaftException.OutcomeUnknown(
                    unknownOutcome.isEmpty() ? "the leader has not responded in time" : unknownOutcome);
        }
        return isTried || leader.isNone()
                ? new RaftException.NotLeader(leader)
                : new RaftException.Overloaded("the calls before it did not complete in time; nothing was done");
    }
}
