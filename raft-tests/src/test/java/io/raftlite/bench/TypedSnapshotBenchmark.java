package io.raftlite.bench;

import com.sun.management.GarbageCollectionNotificationInfo;
import io.raftlite.replica.Snapshot;
import io.raftlite.typed.TypedMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Measures the snapshots of a typed machine with a million records. With the argument {@code mutable}, each record has an {@code ArrayList};
 * with {@code copied}, the program copies its map itself.
 */
public final class TypedSnapshotBenchmark extends TypedMachine<Long, Long, Map<String, TypedSnapshotBenchmark.Order>> {
    record Order(String customer, long cents, List<String> items) {}

    private final boolean copies;
    private Map<String, Order> orders = new HashMap<>();

    private TypedSnapshotBenchmark(List<String> arguments) {
        this.copies = arguments.contains("copied");
        for (int i = 0; i < 1_000_000; i++) {
            List<String> items = List.of("nail", "screw");
            orders.put(
                    "order-" + i, new Order("Ada", i, arguments.contains("mutable") ? new ArrayList<>(items) : items));
        }
    }

    @Override
    protected Map<String, Order> state() {
        return copies ? new HashMap<>(orders) : orders;
    }

    @Override
    protected void restore(Map<String, Order> state) {
        orders = state;
    }

    public static void main(String[] args) throws IOException {
        TypedSnapshotBenchmark machine = new TypedSnapshotBenchmark(List.of(args));
        long stateMegabytes = usedMegabytes();
        long copyMegabytes = machine.usedMegabytesWithSnapshot() - stateMegabytes;
        System.gc();
        AtomicLong longestPause = observePauses();
        long[] millis = new long[5];
        for (int i = 0; i < millis.length; i++) {
            millis[i] = machine.writeSnapshot();
        }
        Arrays.sort(millis);
        System.out.printf(
                "state %d MB, copy %d MB in %d ms of CPU time, longest GC pause %d ms%n",
                stateMegabytes, copyMegabytes, millis[millis.length / 2], longestPause.get());
    }

    private long usedMegabytesWithSnapshot() {
        Snapshot snapshot = snapshot();
        try {
            return usedMegabytes();
        } finally {
            Reference.reachabilityFence(snapshot);
        }
    }

    /** Returns the CPU time of the copy in milliseconds. */
    private long writeSnapshot() throws IOException {
        long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        Snapshot snapshot = snapshot();
        long nanos = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before;
        snapshot.writeTo(OutputStream.nullOutputStream());
        return nanos / 1_000_000;
    }

    private static long usedMegabytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
    }

    private static AtomicLong observePauses() {
        AtomicLong longest = new AtomicLong();
        ManagementFactory.getGarbageCollectorMXBeans()
                .forEach(collector -> ((NotificationEmitter) collector)
                        .addNotificationListener(
                                (event, _) -> {
                                    var pause =
                                            GarbageCollectionNotificationInfo.from((CompositeData) event.getUserData());
                                    if (!pause.getGcCause().equals("System.gc()")) {
                                        longest.accumulateAndGet(
                                                pause.getGcInfo().getDuration(), Math::max);
                                    }
                                },
                                null,
                                null));
        return longest;
    }
}
