package io.raftlite.sim.jvm;

import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.sim.KitInternals;
import io.raftlite.sim.Lots;
import io.raftlite.sim.SimulationException;
import io.raftlite.sim.events.EventQueue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * One process of a simulated node. Each task of its threads is an event of the event queue, after a random delay, and
 * runs to its end.
 *
 * <p>With {@link SimThreads}, a task that must wait blocks. Without them it runs other events meanwhile, on top of its own stack,
 * and resumes after these have returned. That may be later than it has asked for, as on a busy machine.
 *
 * <p>A process may end in the middle of a task. That task runs on, but reaches neither disk nor network nor checker.
 *
 * <p>The state of a run is static, so a class loader has one run at a time.
 */
@SuppressWarnings("StaticAssignmentOfThrowable") // The failure is that of the current run.
public final class SimJvm {
    static final long FOREVER = Long.MAX_VALUE;

    private static final long MAX_AWAITED_TASKS = 10_000;
    private static final Pattern DISK_THREADS = Pattern.compile("raft-(disk|settle|snapshot|reserve)");

    private static SimJvm current;
    private static RuntimeException failure;

    /** The tasks that wait for the threads of an executor. */
    private static final class Pool {
        private final SimExecutor executor;
        private final boolean isCheckpoint;
        private final boolean isSnapshot;
        private final boolean usesDisk;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private int running;

        private Pool(SimExecutor executor) {
            this.executor = executor;
            this.isCheckpoint = executor.name().startsWith("raft-settle");
            this.isSnapshot = executor.name().startsWith("raft-snapshot");
            this.usesDisk = DISK_THREADS.matcher(executor.name()).lookingAt();
        }

        private boolean isReady() {
            return !tasks.isEmpty() && (running == 0 || !executor.isSerial());
        }
    }

    private final Properties properties = new Properties();
    private final SimMachine host;
    private final EventQueue eventQueue;
    private final MemoryVolume volume;
    private final Lots random;
    private final Map<SimExecutor, Pool> pools = new LinkedHashMap<>();
    private Pool runningPool;
    private int waits;
    private long notifications;
    private boolean hasEnded;

    public SimJvm(SimMachine host, EventQueue eventQueue, MemoryVolume volume, Lots random) {
        this.host = host;
        this.eventQueue = eventQueue;
        this.volume = volume;
        this.random = random;
    }

    /** Clears the static state of the previous run. */
    public static void reset() {
        current = null;
        failure = null;
        SimJdk.DeterministicHashObject.restart();
    }

    public static SimJvm current() {
        if (current == null) {
            throw new IllegalStateException("production code is called outside of SimJvm.run");
        }
        return current;
    }

    /** Fails the run after the current task, because the production code may catch the exception. */
    public static RuntimeException fail(RuntimeException cause) {
        if (failure == null) {
            failure = cause;
        }
        return cause;
    }

    /** Lets the machine switch threads. A checker may take a monitor outside of any process. */
    static void beforeMonitor() {
        if (current != null && !current.hasEnded) {
            current.host.beforeMonitor();
        }
    }

    public static long nanoTime() {
        return current().host.clock().nanoTime();
    }

    /** Returns the simulated wall clock, which keeps running while a machine is suspended. */
    static long currentTimeMillis() {
        return current().eventQueue.now() / SimRun.MILLI;
    }

    /** Returns the system properties that the process has set. */
    Properties properties() {
        return properties;
    }

    public SimMachine host() {
        return host;
    }

    long notifications() {
        return notifications;
    }

    void countNotification() {
        notifications++;
    }

    MemoryVolume volume() {
        return volume;
    }

    public Lots random() {
        return random;
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    public void end() {
        hasEnded = true;
    }

    /** Runs production code in this process, now. */
    public void run(Runnable task) {
        SimJvm caller = current;
        current = this;
        try {
            task.run();
        } catch (RuntimeException | Error bug) {
            if (!hasEnded) {
                fail(
                        bug instanceof SimulationException known
                                ? known
                                : KitInternals.violation("a thread of a node has failed: " + bug, bug));
            }
        } finally {
            current = caller;
        }
        if (failure != null) {
            throw failure;
        }
        if (caller == null && !hasEnded) {
            host.afterEvent();
        }
    }

    /** Runs production code in this process, now or after its pause; never if it has ended. */
    public void enter(Runnable task) {
        if (hasEnded) {
            return;
        }
        if (host.pausedUntilNanos() > eventQueue.now()) {
            eventQueue.at(host.pausedUntilNanos(), () -> enter(task));
        } else {
            run(task);
        }
    }

    /** Like {@link #enter}, after a while. */
    public void enterIn(long nanos, Runnable task) {
        eventQueue.in(nanos, () -> enter(task));
    }

    void execute(SimExecutor executor, Runnable task) {
        Pool pool = pools.computeIfAbsent(executor, Pool::new);
        pool.tasks.add(task);
        if (!executor.isSerial() || (pool.tasks.size() == 1 && pool.running == 0)) {
            wake(pool);
        }
    }

    /** Runs a task when the clock of this machine shows {@code deadlineNanos}. */
    void executeAt(long deadlineNanos, SimExecutor executor, Runnable task, BooleanSupplier isCanceled) {
        eventQueue.at(
                KitInternals.simulatedTimeOf(host.clock(), deadlineNanos),
                () -> enter(() -> {
                    if (isCanceled.getAsBoolean()) {
                        return;
                    }
                    if (nanoTime() < deadlineNanos) {
                        executeAt(deadlineNanos, executor, task, isCanceled);
                        return;
                    }
                    Pool pool = pools.computeIfAbsent(executor, Pool::new);
                    pool.tasks.add(task);
                    runUnlessStalled(pool);
                }));
    }

    private void wake(Pool pool) {
        enterIn(pool.usesDisk ? host.diskNanos() : host.threadNanos(), () -> runUnlessStalled(pool));
    }

    private void runUnlessStalled(Pool pool) {
        if ((pool.usesDisk && host.isDiskStalled()) || (pool.isSnapshot && host.areSnapshotsStalled())) {
            enterIn(20 * SimRun.MILLI, () -> runUnlessStalled(pool));
        } else if (pool.isReady()) {
            runNext(pool);
        }
    }

    private void runNext(Pool pool) {
        Pool caller = runningPool;
        runningPool = pool;
        pool.running++;
        try {
            pool.tasks.remove().run();
        } finally {
            pool.running--;
            runningPool = caller;
        }
        if (pool.executor.isSerial() && !pool.tasks.isEmpty()) {
            wake(pool);
        }
    }

    boolean isIdle(SimExecutor executor) {
        Pool pool = pools.get(executor);
        return pool == null || (pool.tasks.isEmpty() && pool.running == 0);
    }

    /** Returns the name that the thread of the current task would have; empty if no executor runs it. */
    public String threadName() {
        return runningPool == null ? "" : runningPool.executor.name();
    }

    /** Returns whether the current task is a checkpoint for which no other task of this process waits. */
    public boolean isFreeCheckpoint() {
        return waits == 0 && runningPool != null && runningPool.isCheckpoint;
    }

    public void await(BooleanSupplier isDone) {
        await(isDone, FOREVER);
    }

    /** Blocks the current task for a simulated time. */
    public void sleep(long nanos) {
        await(() -> false, nanos);
    }

    /** Blocks the current task until a condition holds, or the timeout has passed on the clock of this machine. */
    public void await(BooleanSupplier isDone, long timeoutNanos) {
        SimThreads threads = SimThreads.current();
        if (threads != null) {
            block(threads, isDone, timeoutNanos);
        } else if (timeoutNanos == FOREVER) {
            runDiskTasks(isDone);
        } else {
            runEvents(timeoutNanos);
        }
    }

    private void block(SimThreads threads, BooleanSupplier isDone, long timeoutNanos) {
        requireAlive();
        long endNanos = timeoutNanos == FOREVER
                ? FOREVER
                : KitInternals.simulatedTimeOf(host.clock(), nanoTime() + timeoutNanos);
        if (endNanos != FOREVER) {
            eventQueue.at(endNanos, () -> {});
        }
        Pool blocked = runningPool;
        runningPool = null;
        current = null;
        threads.block(
                () -> hasEnded || eventQueue.now() >= endNanos || isDone.getAsBoolean(),
                resume -> eventQueue.in(host.threadNanos(), () -> afterPause(resume)));
        current = this;
        runningPool = blocked;
        requireAlive();
    }

    private void afterPause(Runnable resume) {
        if (!hasEnded && host.pausedUntilNanos() > eventQueue.now()) {
            eventQueue.at(host.pausedUntilNanos(), () -> afterPause(resume));
        } else {
            resume.run();
        }
    }

    /** Waits for the work of the disk's threads, by running it at once. */
    private void runDiskTasks(BooleanSupplier isDone) {
        waits++;
        try {
            for (long tasks = 0; !isDone.getAsBoolean(); tasks++) {
                requireAlive();
                Pool next = pools.values().stream()
                        .filter(pool -> pool.usesDisk && pool.isReady())
                        .findFirst()
                        .orElse(null);
                if (next == null || tasks == MAX_AWAITED_TASKS) {
                    throw fail(KitInternals.violation("a thread of " + host.id() + " waits for ever"));
                }
                runNext(next);
            }
        } finally {
            waits--;
        }
    }

    /** Waits for a simulated time, by running other events meanwhile. */
    private void runEvents(long nanos) {
        requireAlive();
        long endNanos = eventQueue.now() + nanos;
        Pool sleeper = runningPool;
        runningPool = null;
        current = null;
        try {
            while (!hasEnded && eventQueue.now() < Math.max(endNanos, host.pausedUntilNanos())) {
                eventQueue.step(Math.max(endNanos, host.pausedUntilNanos()));
            }
        } catch (RuntimeException violation) {
            fail(violation);
        } finally {
            current = this;
            runningPool = sleeper;
        }
        requireAlive();
    }

    private void requireAlive() {
        if (hasEnded || failure != null) {
            throw new UncheckedIOException(MemoryVolume.ended());
        }
    }

    /** Adds a line of the node's log to the trace. An exception that no fault explains fails the run. */
    void log(Supplier<String> line, Throwable cause) {
        if (hasEnded) {
            return;
        }
        host.note(() -> "logs: " + line.get() + (cause == null ? "" : " " + cause));
        boolean isOfIo = cause == null || cause instanceof IOException || cause.getCause() instanceof IOException;
        if (!isOfIo && !host.explains(line.get(), cause)) {
            fail(KitInternals.violation("a node logs a bug: " + line.get() + " " + cause, cause));
        }
    }
}
