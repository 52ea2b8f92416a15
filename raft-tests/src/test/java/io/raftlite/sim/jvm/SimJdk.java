package io.raftlite.sim.jvm;

import io.raftlite.sim.KitInternals;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import okhttp3.Call;
import okhttp3.Callback;
import org.slf4j.Logger;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/**
 * What the production code gets instead of the clocks, random numbers, threads and waits of the JDK: those of the {@link
 * SimJvm} that runs it. {@link EngineClassLoader} redirects each call to the method here with the same name and parameters; the
 * receiver of a call is the first parameter.
 */
@SuppressWarnings("DoNotCallSuggester")
public final class SimJdk {
    private static final Logger LOGGER = new TraceLogger();

    private SimJdk() {}

    public static long nanoTime() {
        return SimJvm.nanoTime();
    }

    public static long currentTimeMillis() {
        return SimJvm.currentTimeMillis();
    }

    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    public static Properties getProperties() {
        return SimJvm.current().properties();
    }

    public static UUID randomUUID() {
        return new UUID(
                SimJvm.current().random().next(), SimJvm.current().random().next());
    }

    public static long nextLong(ThreadLocalRandom random) {
        return SimJvm.current().random().next();
    }

    /** The JDK computes this with {@code BigDecimal}, and the links do so for each probe. */
    public static Duration multipliedBy(Duration time, long factor) {
        return time.toSeconds() < 1_000 && factor < 1_000
                ? Duration.ofNanos(time.toNanos() * factor)
                : time.multipliedBy(factor);
    }

    public static int availableProcessors(Runtime runtime) {
        return 2;
    }

    public static long nextLong(ThreadLocalRandom random, long bound) {
        return nextLong(random, 0, bound);
    }

    public static long nextLong(ThreadLocalRandom random, long origin, long bound) {
        return SimJvm.current().random().between(origin, bound - 1);
    }

    public static ExecutorService newSingleThreadExecutor(ThreadFactory threads) {
        return new SimExecutor(1, threads);
    }

    public static ScheduledExecutorService newSingleThreadScheduledExecutor(ThreadFactory threads) {
        return new SimExecutor(1, threads);
    }

    public static ExecutorService newCachedThreadPool(ThreadFactory threads) {
        return new SimExecutor(Integer.MAX_VALUE, threads);
    }

    public static <T> T join(CompletableFuture<T> future) {
        if (!future.isDone()) {
            SimJvm.current().await(future::isDone);
        }
        return future.join();
    }

    public static <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        awaitInterruptibly(future::isDone, SimJvm.FOREVER);
        return future.get();
    }

    public static <T> T get(CompletableFuture<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        return get((Future<T>) future, timeout, unit);
    }

    public static <T> T get(Future<T> future, long timeout, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        awaitInterruptibly(future::isDone, unit.toNanos(timeout));
        return future.get(0, unit);
    }

    public static void await(CountDownLatch latch) throws InterruptedException {
        awaitInterruptibly(() -> latch.getCount() == 0, SimJvm.FOREVER);
    }

    public static boolean await(CountDownLatch latch, long timeout, TimeUnit unit) throws InterruptedException {
        awaitInterruptibly(() -> latch.getCount() == 0, unit.toNanos(timeout));
        return latch.getCount() == 0;
    }

    /** Sleeps too long, as on a busy machine; otherwise loops that poll would take most of the time of a run. */
    public static void sleep(TimeUnit unit, long time) throws InterruptedException {
        awaitInterruptibly(
                () -> false, unit.toNanos(time) + SimJvm.current().random().between(0, 500 * SimRun.MILLI));
    }

    public static void sleep(long millis) throws InterruptedException {
        awaitInterruptibly(() -> false, millis * SimRun.MILLI);
    }

    public static <T> Object take(BlockingQueue<T> queue) throws InterruptedException {
        awaitInterruptibly(() -> !queue.isEmpty(), SimJvm.FOREVER);
        return queue.remove();
    }

    static void awaitInterruptibly(BooleanSupplier isDone, long timeoutNanos) throws InterruptedException {
        if (isDone.getAsBoolean()) {
            return;
        }
        Thread thread = Thread.currentThread();
        SimJvm.current().await(() -> isDone.getAsBoolean() || isInterrupted(thread), timeoutNanos);
        if (interrupted()) {
            throw new InterruptedException();
        }
    }

    public static void enterMonitor(Object monitor) {
        SimJvm.beforeMonitor();
        SimThreads.enter(monitor);
    }

    public static void exitMonitor() {
        SimThreads.exit();
    }

    /** Returns after any notification in the process, as a spurious wakeup may. */
    public static void timedWait(TimeUnit unit, Object monitor, long time) throws InterruptedException {
        SimJvm jvm = SimJvm.current();
        Thread thread = Thread.currentThread();
        long before = jvm.notifications();
        SimThreads.releasing(
                monitor,
                () -> jvm.await(() -> jvm.notifications() != before || isInterrupted(thread), unit.toNanos(time)));
        if (interrupted()) {
            throw new InterruptedException();
        }
    }

    public static void notifyAll(Object monitor) {
        SimJvm.current().countNotification();
    }

    /** The ids of the carriers depend on earlier runs, and mean nothing to a simulated process. */
    public static long threadId(Thread thread) {
        return 0;
    }

    public static void interrupt(Thread thread) {
        SimThreads.interrupt(thread, true);
    }

    public static boolean isInterrupted(Thread thread) {
        return SimThreads.isInterrupted(thread);
    }

    public static boolean interrupted() {
        boolean wasSet = isInterrupted(Thread.currentThread());
        SimThreads.interrupt(Thread.currentThread(), false);
        return wasSet;
    }

    public static void start(Thread thread) {
        SimJvm.fail(KitInternals.violation(
                "the simulation cannot start the thread " + thread.getName() + "; run its work on an executor"));
    }

    /**
     * Returns a heap buffer: direct buffers are slow to create, and the simulated disk and network do not need them.
     */
    public static ByteBuffer allocateDirect(int capacity) {
        return ByteBuffer.allocate(capacity);
    }

    public static void enqueue(Call request, Callback callback) {
        SimJvm.fail(KitInternals.violation(
                "the simulation has no HTTP for " + request.request().url()));
    }

    public static Logger getLogger(Class<?> type) {
        return LOGGER;
    }

    /** Replaces {@code new SecureRandom()}. */
    public static final class SeededRandom extends SecureRandom {
        private static final long serialVersionUID = 1;

        public SeededRandom() {
            super(null, null);
        }

        @Override
        public void nextBytes(byte[] bytes) {
            for (int i = 0; i < bytes.length; i++) {
                bytes[i] = (byte) SimJvm.current().random().next();
            }
        }

        @Override
        public void setSeed(long unused) {}
    }

    /** Replaces {@code Object} as a superclass, so that the order in a hash table is the same in each run of a seed. */
    public static class DeterministicHashObject {
        private static int created;

        /** Assigned on first use, because the first run of a class loader also creates static objects. */
        private int number;

        static void restart() {
            created = 0;
        }

        @Override
        public int hashCode() {
            if (number == 0) {
                number = ++created;
            }
            return number;
        }

        @Override
        public boolean equals(Object other) {
            return this == other;
        }
    }

    /** Forwards warnings and errors to the trace of the run. */
    private static final class TraceLogger extends LegacyAbstractLogger {
        private static final long serialVersionUID = 1;

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String pattern, Object[] arguments, Throwable cause) {
            SimJvm.current().log(() -> MessageFormatter.basicArrayFormat(pattern, arguments), cause);
        }

        @Override
        protected String getFullyQualifiedCallerName() {
            return null;
        }

        @Override
        public boolean isTraceEnabled() {
            return false;
        }

        @Override
        public boolean isDebugEnabled() {
            return false;
        }

        @Override
        public boolean isInfoEnabled() {
            return false;
        }

        @Override
        public boolean isWarnEnabled() {
            return true;
        }

        @Override
        public boolean isErrorEnabled() {
            return true;
        }
    }
}
