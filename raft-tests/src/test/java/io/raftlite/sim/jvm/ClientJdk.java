package io.raftlite.sim.jvm;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.WeakHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** The substitutes for the JDK that the client and the store need beside those of {@link SimJdk}. Unlike the engine, they start threads. */
public final class ClientJdk {
    private static final long HEAP_BYTES = 256L << 20;

    private ClientJdk() {}

    private static StartedThreads threads() {
        return SimRun.current().startedThreads();
    }

    public static void start(Thread thread) {
        threads().start(thread);
    }

    public static Thread currentThread() {
        return threads().current();
    }

    public static boolean isAlive(Thread thread) {
        return threads().isAlive(thread);
    }

    public static void interrupt(Thread thread) {
        threads().interrupt(thread);
    }

    public static boolean isInterrupted(Thread thread) {
        return threads().isInterrupted(thread);
    }

    public static void timedJoin(TimeUnit unit, Thread thread, long time) throws InterruptedException {
        SimJdk.awaitInterruptibly(() -> !isAlive(thread), unit.toNanos(time));
    }

    public static void wait(Object monitor, long millis) throws InterruptedException {
        SimJdk.timedWait(TimeUnit.MILLISECONDS, monitor, millis);
    }

    public static Object poll(BlockingQueue<?> queue, long time, TimeUnit unit) throws InterruptedException {
        SimJdk.awaitInterruptibly(() -> !queue.isEmpty(), unit.toNanos(time));
        return queue.poll();
    }

    public static int nextInt(ThreadLocalRandom random, int bound) {
        return (int) SimJdk.nextLong(random, bound);
    }

    /** Budgets follow from the heap, and a seed must give the same run in every JVM. */
    public static long maxMemory(Runtime runtime) {
        return HEAP_BYTES;
    }

    /** Replaces {@link WeakReference}, so that no run depends on the garbage collector. */
    public static final class KeptReference<T> extends WeakReference<T> {
        private final T kept;

        public KeptReference(T referent) {
            super(referent);
            this.kept = referent;
        }

        @Override
        public T get() {
            return kept;
        }
    }

    /** Replaces {@link WeakHashMap}, for the same reason. */
    public static final class KeptKeys<K, V> extends WeakHashMap<K, V> {
        @SuppressWarnings("ModifiedButNotUsed") // It only keeps the keys reachable.
        private final List<K> kept = new ArrayList<>();

        @Override
        public V put(K key, V value) {
            kept.add(key);
            return super.put(key, value);
        }
    }
}
