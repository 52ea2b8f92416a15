package io.raftlite.node.engine;

import io.raftlite.driver.ReplicaLoop;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Steps many groups in rounds. A round steps each group that has input, or whose deadline has come; what these send to
 * the network, the disk and the state machines leaves together at its end. So a busier node makes larger rounds, and
 * gets cheaper for each command.
 *
 * <p>It never waits, and has no timer: {@link #round} returns when the next one is due. So a thread can drive it, or a
 * simulation. Its queues are bounded by the number of groups. Thread-safe, but only one thread runs rounds.
 */
public final class GroupScheduler implements AutoCloseable {
    public static final long NEVER = ReplicaLoop.NEVER;

    private static final Logger logger = LoggerFactory.getLogger(GroupScheduler.class);

    /** The first group of a round waits for the last one, so a round ends after this time even if more groups are ready. */
    private static final long MAX_ROUND_NANOS = 5_000_000;

    /** The handle by which a group is scheduled in this loop. */
    final class Slot {
        private final long id;
        private final LongSupplier step;

        /** Whether the group is queued in {@link #ready} or {@link #round}. */
        private volatile boolean isReady;

        /** The group's deadline, and its sort key in {@link #timers}; used within rounds only. */
        private long timerNanos = NEVER;

        private Slot(long id, LongSupplier step) {
            this.id = id;
            this.step = step;
        }

        /** Schedules a step of the group; returns false if the loop has ended. */
        boolean wake() {
            return isReady || enqueue(this);
        }
    }

    private final LongSupplier clock;
    private final Consumer<Runnable> batched;
    private final Runnable steps = this::steps;
    private final Runnable signal;

    /** The groups for the next round. Its lock also guards the three fields below. */
    private final ArrayDeque<Slot> ready = new ArrayDeque<>();

    private long slots;
    private boolean isIdle = true;
    private boolean isClosed;

    private final ArrayDeque<Slot> round = new ArrayDeque<>();
    private final TreeSet<Slot> timers = new TreeSet<>(
            Comparator.<Slot>comparingLong(slot -> slot.timerNanos).thenComparingLong(slot -> slot.id));

    private volatile @Nullable Thread thread;

    /** When the current round began; {@link #NEVER} between rounds. */
    private volatile long roundSinceNanos = NEVER;

    /**
     * @param batched runs a round, and then sends the output of all its steps
     * @param signal asks for a call of {@link #round} before the time that the last one returned; must not block
     */
    public GroupScheduler(LongSupplier clock, Consumer<Runnable> batched, Runnable signal) {
        this.clock = clock;
        this.batched = batched;
        this.signal = signal;
    }

    /** Creates a loop with a thread of its own. */
    public GroupScheduler(ThreadFactory threads, Consumer<Runnable> batched) {
        this.clock = System::nanoTime;
        this.batched = batched;
        this.signal = () -> LockSupport.unpark(thread);
        Thread own = threads.newThread(this::run);
        this.thread = own;
        own.start();
    }

    /** Adds a group. {@code step} returns when it needs its next step even without input, or {@link #NEVER}. */
    public Slot add(LongSupplier step) {
        synchronized (ready) {
            return new Slot(slots++, step);
        }
    }

    public long nanoTime() {
        return clock.getAsLong();
    }

    /** Returns how long the current round has taken; 0 if there is none. Nothing in a round should block, but a logger may. */
    public long roundNanos() {
        long since = roundSinceNanos;
        return since == NEVER ? 0 : clock.getAsLong() - since;
    }

    /** Returns whether the calling thread runs the rounds, so that it must not wait for one. */
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    private boolean enqueue(Slot slot) {
        boolean wasIdle;
        synchronized (ready) {
            if (isClosed) {
                return false;
            }
            if (!slot.isReady) {
                ready.add(slot);
                slot.isReady = true;
            }
            wasIdle = isIdle;
            isIdle = false;
        }
        if (wasIdle) {
            signal.run();
        }
        return true;
    }

    private void run() {
        while (!hasEnded()) {
            try {
                long next = round();
                long pause = next == NEVER ? NEVER : next - clock.getAsLong();
                // Only close ends this thread, and an interrupt would keep it from parking.
                var _ = Thread.interrupted();
                if (pause > 0 && isStillIdle()) {
                    LockSupport.parkNanos(this, pause);
                }
            } catch (Throwable failure) {
                report(failure);
            }
        }
    }

    private boolean isStillIdle() {
        synchronized (ready) {
            return isIdle && !isClosed;
        }
    }

    private boolean hasEnded() {
        synchronized (ready) {
            return isClosed && ready.isEmpty() && round.isEmpty();
        }
    }

    private static void report(Throwable failure) {
        try {
            logger.error("[STATE] a round of the event loop failed", failure);
        } catch (OutOfMemoryError noMemory) {
            // Ignore it: the other groups still need this thread in order to stop.
        }
    }

    /** Runs one round, and returns when the next one is due, or {@link #NEVER}. */
    public long round() {
        long now = clock.getAsLong();
        synchronized (ready) {
            isIdle = false;
            while (!timers.isEmpty() && timers.first().timerNanos <= now) {
                Slot due = timers.first();
                enqueue(due);
                setTimer(due, NEVER);
            }
            while (!ready.isEmpty()) {
                round.add(ready.remove());
            }
        }
        if (!round.isEmpty()) {
            roundSinceNanos = now;
            try {
                batched.accept(steps);
            } finally {
                roundSinceNanos = NEVER;
            }
        }
        synchronized (ready) {
            isIdle = ready.isEmpty() && round.isEmpty();
            return !isIdle ? now : timers.isEmpty() ? NEVER : timers.first().timerNanos;
        }
    }

    private void steps() {
        long endNanos = clock.getAsLong() + MAX_ROUND_NANOS;
        do {
            Slot slot = round.remove();
            // Input that comes from now on gets another step.
            slot.isReady = false;
            long deadline = slot.step.getAsLong();
            // Most steps postpone the deadline. To save reordering, the earlier timer stays; its step sets the next
            // one.
            if (deadline < slot.timerNanos || deadline == NEVER) {
                setTimer(slot, deadline);
            }
        } while (!round.isEmpty() && clock.getAsLong() - endNanos < 0);
    }

    private void setTimer(Slot slot, long atNanos) {
        timers.remove(slot);
        slot.timerNanos = atNanos;
        if (atNanos != NEVER) {
            timers.add(slot);
        }
    }

    /** Ends the loop after the steps that are already scheduled. */
    @Override
    public void close() {
        synchronized (ready) {
            isClosed = true;
        }
        signal.run();
    }
}
