package io.raftlite.sim.jvm;

import io.raftlite.sim.KitInternals;
import io.raftlite.sim.events.EventQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs an event queue whose tasks may block. Exactly one real thread runs at any time, so a run stays deterministic.
 *
 * <p>A <em>carrier</em> thread runs one event after the other. If a task must wait, its carrier parks with the task's stack, and
 * another carrier continues with the events. When the condition of the task holds, an event gives the turn back to it.
 *
 * <p>A parked carrier must hold no real monitor. So {@link EngineClassLoader} replaces monitors by {@link #enter} and {@link
 * #exit}.
 */
public final class SimThreads {
    /** The real time after which a run counts as stuck, such as on a lock of the JDK. */
    private static final long STUCK_MINUTES = 10;

    /** The monitors that the running task holds, the innermost last. */
    private static List<Object> held = new ArrayList<>();

    private final class Carrier extends Thread {
        private volatile boolean hasTurn;
        private boolean hasInterrupt;

        private Carrier() {
            super("simulation");
            setDaemon(true);
            // Some tasks report their failure to this handler, and continue.
            setUncaughtExceptionHandler((thread, bug) -> SimJvm.current().log(() -> "a task has failed", bug));
        }

        private SimThreads threads() {
            return SimThreads.this;
        }

        @Override
        public void run() {
            awaitTurn();
            while (!isFinished) {
                carry(this);
            }
        }

        private void giveTurn() {
            hasTurn = true;
            LockSupport.unpark(this);
        }

        private void awaitTurn() {
            while (!hasTurn) {
                LockSupport.park(this);
            }
            hasTurn = false;
        }
    }

    /** A blocked task. */
    private static final class Waiter {
        private final Carrier carrier;
        private final BooleanSupplier isDone;
        private final Consumer<Runnable> scheduler;
        private final List<Object> monitors = held;
        private boolean isWoken;

        private Waiter(Carrier carrier, BooleanSupplier isDone, Consumer<Runnable> scheduler) {
            this.carrier = carrier;
            this.isDone = isDone;
            this.scheduler = scheduler;
        }
    }

    private final EventQueue eventQueue;
    private final Runnable endProcesses;
    private final List<Waiter> waiters = new ArrayList<>();
    private final ArrayDeque<Carrier> idle = new ArrayDeque<>();
    private final CountDownLatch finished = new CountDownLatch(1);

    /** The monitors that blocked tasks hold. */
    private final List<Object> locked = new ArrayList<>();

    private Waiter next;
    private Throwable failure;
    private boolean isOver;
    private boolean isFinished;
    private long blocks;

    /** @param endProcesses is called at the end of the run, before the blocked tasks unwind their stacks */
    public SimThreads(EventQueue eventQueue, Runnable endProcesses) {
        this.eventQueue = eventQueue;
        this.endProcesses = endProcesses;
    }

    /** Returns the threads of the run that calls this; null if its tasks cannot block. */
    static SimThreads current() {
        return Thread.currentThread() instanceof Carrier carrier ? carrier.threads() : null;
    }

    /** Runs events until {@code script} returns, or anything throws; returns what was thrown. */
    public Optional<Throwable> run(Runnable script) {
        held = new ArrayList<>();
        eventQueue.in(0, () -> {
            script.run();
            end(null);
        });
        Carrier first = new Carrier();
        first.start();
        first.giveTurn();
        try {
            if (!finished.await(STUCK_MINUTES, TimeUnit.MINUTES)) {
                throw new IllegalStateException("the simulation is stuck; see its threads with jstack");
            }
        } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the simulation was interrupted", stop);
        }
        return Optional.ofNullable(failure);
    }

    /** Returns how often a task has blocked. */
    long blocks() {
        return blocks;
    }

    private void end(Throwable cause) {
        if (!isOver) {
            isOver = true;
            failure = cause;
            endProcesses.run();
        }
    }

    private void carry(Carrier self) {
        if (isOver && waiters.isEmpty()) {
            isFinished = true;
            idle.forEach(Carrier::giveTurn);
            finished.countDown();
        } else if (isOver || next != null) {
            Waiter resumed = isOver ? waiters.get(0) : next;
            next = null;
            waiters.remove(resumed);
            idle.push(self);
            resumed.carrier.giveTurn();
            self.awaitTurn();
        } else {
            try {
                wakeWaiters();
                self.hasInterrupt = false;
                eventQueue.step(Long.MAX_VALUE);
            } catch (RuntimeException | Error violation) {
                end(violation);
            }
        }
    }

    private void wakeWaiters() {
        for (int i = 0; i < waiters.size(); i++) {
            Waiter waiter = waiters.get(i);
            if (!waiter.isWoken && waiter.isDone.getAsBoolean()) {
                waiter.isWoken = true;
                waiter.scheduler.accept(() -> next = waiter);
            }
        }
    }

    /**
     * Blocks the current task until a condition has held after some event, or the run is over.
     *
     * @param scheduler runs its argument in a later event, which resumes the task
     */
    void block(BooleanSupplier isDone, Consumer<Runnable> scheduler) {
        if (isOver) {
            return;
        }
        Waiter waiter = new Waiter((Carrier) Thread.currentThread(), isDone, scheduler);
        blocks++;
        waiters.add(waiter);
        locked.addAll(held);
        held = new ArrayList<>();
        Carrier successor = idle.poll();
        if (successor == null) {
            successor = new Carrier();
            successor.start();
        }
        successor.giveTurn();
        waiter.carrier.awaitTurn();
        held = waiter.monitors;
        held.forEach(monitor -> locked.remove(indexOf(locked, monitor)));
    }

    /** Blocks a script of the test, which belongs to no process, until a condition holds or a time has passed. */
    public void await(BooleanSupplier isDone, long timeoutNanos) {
        long deadlineNanos = eventQueue.now() + timeoutNanos;
        eventQueue.at(deadlineNanos, () -> {});
        block(() -> eventQueue.now() >= deadlineNanos || isDone.getAsBoolean(), resume -> eventQueue.in(0, resume));
        if (isOver) {
            throw KitInternals.violation("the run is over");
        }
    }

    public void sleep(long nanos) {
        await(() -> false, nanos);
    }

    @SuppressWarnings("ReferenceEquality")
    private static int indexOf(List<Object> monitors, Object monitor) {
        for (int i = 0; i < monitors.size(); i++) {
            if (monitors.get(i) == monitor) {
                return i;
            }
        }
        return -1;
    }

    /** Takes a monitor; waits while a blocked task holds it. */
    static void enter(Object monitor) {
        SimThreads threads = current();
        while (threads != null
                && indexOf(threads.locked, monitor) >= 0
                && !SimJvm.current().hasEnded()) {
            SimJvm.current().await(() -> indexOf(threads.locked, monitor) < 0);
        }
        held.add(monitor);
    }

    /** Releases the innermost monitor. */
    static void exit() {
        held.remove(held.size() - 1);
    }

    /** Waits without a monitor that the task holds. */
    @SuppressWarnings("ReferenceEquality")
    static void releasing(Object monitor, Runnable wait) {
        List<Object> before = List.copyOf(held);
        held.removeIf(other -> other == monitor);
        try {
            wait.run();
            enter(monitor);
        } finally {
            held = new ArrayList<>(before);
        }
    }

    /** Sets the simulated interrupt flag of a thread. A real one would keep its carrier from parking. */
    static void interrupt(Thread thread, boolean isSet) {
        if (thread instanceof Carrier carrier) {
            carrier.hasInterrupt = isSet;
        }
    }

    public static boolean isInterrupted(Thread thread) {
        return thread instanceof Carrier carrier && carrier.hasInterrupt;
    }
}
