package io.raftlite.replica;

import io.raftlite.Clock;
import io.raftlite.Entry;
import io.raftlite.Raft;
import io.raftlite.RaftConfig;
import io.raftlite.RaftException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes the {@linkplain StateMachine#scheduledCommand timer of the state machine} at its deadline, if this server leads.
 *
 * <p>A timer fires once, because the leader uses only a state that includes all timers in its log. It has applied an entry of its
 * own term, and so all timers of earlier leaders. After it has appended a timer, it waits until that entry is applied, however long
 * that takes: a leader never loses an entry of its own.
 */
final class TimerProposer {
    private static final Logger logger = LoggerFactory.getLogger(TimerProposer.class);

    /**
     * The longest time without an entry while there is a timer. Only entries make the log time durable, so this limits how much a
     * restart of all members delays the timer.
     */
    private static final long MAX_IDLE_MILLIS = 60_000;

    private static final long RETRY_MILLIS = 100;

    /** How often the same timer may fire without a pause. A machine may handle a part of what is due each time, or be broken. */
    private static final int MAX_REPEATS = 100;

    private final RaftConfig config;
    private final Raft raft;
    private final Clock clock;
    private final StateMachine machine;
    private final ProposalBatcher proposals;
    private final Requests requests;
    private final VersionGate versions;

    /** The version that the timer needs; 0 if it is in force. */
    private volatile int neededVersion;

    /** The timer in the applied state; null if there is none, or if an entry of this class is in flight. */
    private @Nullable ScheduledCommand<ByteBuffer> timer;

    private long term;
    private long appliedMillis;

    /** The index of the last entry that this class has appended in {@link #term}. */
    private long appendedIndex;

    /** The log time before which nothing is proposed. */
    private long retryMillis;

    private @Nullable ScheduledCommand<ByteBuffer> lastProposed;
    private long repeats;

    TimerProposer(
            RaftConfig config,
            Raft raft,
            Clock clock,
            StateMachine machine,
            ProposalBatcher proposals,
            Requests requests,
            VersionGate versions) {
        this.versions = versions;
        this.config = config;
        this.raft = raft;
        this.clock = clock;
        this.machine = machine;
        this.proposals = proposals;
        this.requests = requests;
    }

    /** Records the timer that the state has after the entry {@code last}. */
    void applied(Entry last, Optional<ScheduledCommand<ByteBuffer>> next) {
        if (last.term() != term) {
            term = last.term();
            appendedIndex = 0;
            retryMillis = 0;
        }
        if (last.index() >= appendedIndex) {
            int needed = next.isPresent() ? awaitedVersion(next.get()) : 0;
            if (needed != neededVersion) {
                neededVersion = needed;
            }
            // A timer that waits still keeps the log time durable. The entry of the rise brings its deadline back.
            timer = needed == 0
                    ? next.orElse(null)
                    : new ScheduledCommand<>(Long.MAX_VALUE, next.orElseThrow().command());
            appliedMillis = last.timeMillis();
            lastProposed = next.isEmpty() ? null : lastProposed;
        }
    }

    private int awaitedVersion(ScheduledCommand<ByteBuffer> next) {
        try {
            return missingVersion(next);
        } catch (Throwable invalid) {
            // The proposal of the command reports that.
            Applier.throwIfFatal(invalid);
            return 0;
        }
    }

    /** Returns the version that a timer needs, or 0 if it is in force. Throws what the machine throws. */
    private int missingVersion(ScheduledCommand<ByteBuffer> next) {
        if (!versions.checksCommands()) {
            return 0;
        }
        int version = machine.versionNeededBy(next.command().asReadOnlyBuffer());
        return versions.isInForce(version) ? 0 : version;
    }

    /** Returns the version for which the timer waits; 0 if it does not. Thread-safe. */
    int neededVersion() {
        return neededVersion;
    }

    /** Returns when {@link #proposeIfDue} must be called next. */
    long deadlineNanos() {
        if (timer == null || !mayPropose()) {
            return Long.MAX_VALUE;
        }
        long waitMillis = Math.max(0, dueMillis(timer) - raft.logTimeMillis());
        return clock.nanoTime() + waitMillis * 1_000_000;
    }

    private boolean mayPropose() {
        return raft.leadsIn(term) && raft.takesProposals() && !versions.isBeginning();
    }

    private long dueMillis(ScheduledCommand<ByteBuffer> next) {
        return Math.max(retryMillis, Math.min(next.deadlineMillis(), appliedMillis + MAX_IDLE_MILLIS));
    }

    /** Appends the timer's command if it is due, or a no-op if the log was idle for long. */
    void proposeIfDue() {
        ScheduledCommand<ByteBuffer> next = timer;
        if (next == null || !mayPropose() || raft.logTimeMillis() < dueMillis(next)) {
            return;
        }
        // Collected commands go first, so that the last index shows whether the core has taken the timer.
        proposals.proposeNow();
        long before = raft.status().lastIndex();
        long nowMillis = raft.logTimeMillis();
        if (nowMillis >= next.deadlineMillis()) {
            propose(next);
        } else {
            appendNoOp(new CompletableFuture<>());
        }
        long after = raft.status().lastIndex();
        if (after > before) {
            appendedIndex = after;
            timer = null;
        }
        retryMillis = after == before || repeats >= MAX_REPEATS ? nowMillis + RETRY_MILLIS : 0;
    }

    private void propose(ScheduledCommand<ByteBuffer> due) {
        repeats = due.equals(lastProposed) ? repeats + 1 : 0;
        lastProposed = due;
        if (repeats == MAX_REPEATS) {
            logger.warn(
                    "{} [STATE] a timer is still due after {} attempts, and is repeated every {} ms: the leader refuses"
                            + " its command, or apply does not remove its deadline={}",
                    config.name(),
                    repeats,
                    RETRY_MILLIS,
                    due.deadlineMillis());
        }
        try {
            machine.validate(due.command().asReadOnlyBuffer());
            if (missingVersion(due) != 0) {
                return;
            }
        } catch (Throwable refusal) {
            Applier.throwIfFatal(refusal);
            if (repeats == 0 && !(refusal instanceof RaftException)) {
                logger.warn("{} [STATE] the state machine refuses the command of its timer", config.name(), refusal);
            }
            return;
        }
        proposals.add(new Origin.Anonymous().proposal(due.command().duplicate()), new CompletableFuture<>());
        proposals.proposeNow();
    }

    /** See {@link Replica#persistLogTime}. */
    boolean persistLogTime(CompletableFuture<Applied> result) {
        boolean isNeeded = timer != null && mayPropose();
        if (isNeeded) {
            appendNoOp(result);
        }
        return isNeeded;
    }

    private void appendNoOp(CompletableFuture<Applied> result) {
        long timeoutNanos = clock.nanoTime() + config.requestTimeout().toNanos();
        // The log is above this target already, so the jump is a plain no-op, which every release knows.
        raft.jump(requests.add(result, null, 0, timeoutNanos).id(), 0, 0);
    }
}
