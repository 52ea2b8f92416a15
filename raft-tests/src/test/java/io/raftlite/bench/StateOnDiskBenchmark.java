package io.raftlite.bench;

import io.raftlite.bench.ValueNode.Machine;
import io.raftlite.client.ClusterAdmin;
import io.raftlite.client.DataCheck;
import io.raftlite.client.RaftClient;
import io.raftlite.endtoend.RealCluster;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.awaitility.Awaitility;

/**
 * Measures three processes with a state in RocksDB that is larger than their heaps; needs Linux. The arguments are:
 *
 * <ol>
 *   <li>the size of the state in MB; 0 measures only the write rates of new clusters
 *   <li>the seconds to warm up before a write rate is measured; 45 by default, and 0 leaves the rates out
 *   <li>a directory with free space for up to 17 times the state; that for temporary files by default
 * </ol>
 */
public final class StateOnDiskBenchmark implements AutoCloseable {
    private static final int CALLERS = 256;
    private static final int LARGE_VALUE_BYTES = 4_000;
    private static final int SMALL_VALUE_BYTES = 128;
    private static final int SMALL_KEYS = 100_000;
    private static final Duration MEASURE = Duration.ofSeconds(10);
    private static final long QUIET_BYTES_PER_SECOND = 200_000;

    private static final List<String> FOUNDERS = List.of("A", "B", "C");
    private static final Duration TIMEOUT = Duration.ofHours(1);

    private final RealCluster cluster;
    private final RaftClient client;
    private final ClusterAdmin admin;
    private final SplittableRandom random = new SplittableRandom(1);

    /** Starts nothing yet. Its directory is a new one in {@code parent}, and is deleted at the end. */
    private StateOnDiskBenchmark(Path parent, Machine machine) throws IOException {
        this.cluster = new RealCluster(Files.createTempDirectory(parent, "state-on-disk-"), FOUNDERS.size())
                .running(ValueNode.with(machine));
        this.client = RaftClient.builder()
                .endpoints(
                        FOUNDERS.stream().map(id -> URI.create(cluster.url(id))).toList())
                .timeout(TIMEOUT)
                // With a shorter timeout, the client would give up the slow query, and retry it at another node.
                .attemptTimeout(ValueCommands.QUERY_TIME.multipliedBy(3))
                .build();
        this.admin = client.admin();
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
    }

    /** Starts the founders, and lets A lead. */
    private StateOnDiskBenchmark start() {
        FOUNDERS.forEach(cluster::start);
        FOUNDERS.forEach(this::awaitReady);
        admin.transfer("A");
        return this;
    }

    /** A new member may need much longer than a test would wait. */
    private void awaitReady(String id) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .failFast(() -> !cluster.process(id).isAlive())
                .until(() -> cluster.isReady(id));
    }

    private ProcessIo io(String id) throws IOException {
        return ProcessIo.of(cluster.process(id).pid());
    }

    @Override
    public void close() throws IOException {
        client.close();
        cluster.close();
        RealCluster.delete(cluster.directory());
    }

    public static void main(String[] args) throws Exception {
        long stateBytes = Long.parseLong(args[0]) * 1_000_000;
        Duration warmUp = Duration.ofSeconds(args.length > 1 ? Long.parseLong(args[1]) : 45);
        Path parent = Path.of(args.length > 2 ? args[2] : System.getProperty("java.io.tmpdir"));
        if (!warmUp.isZero()) {
            compareRates(parent, warmUp);
        }
        if (stateBytes > 0) {
            try (StateOnDiskBenchmark benchmark = new StateOnDiskBenchmark(parent, Machine.ROCKSDB)) {
                benchmark.start().measure(stateBytes, warmUp);
            }
        }
    }

    private static void compareRates(Path parent, Duration warmUp) throws Exception {
        double inMemory = 0;
        for (Machine machine : Machine.values()) {
            try (StateOnDiskBenchmark benchmark = new StateOnDiskBenchmark(parent, machine)) {
                double rate = benchmark.start().warmRate(warmUp);
                inMemory = machine == Machine.MEMORY ? rate : inMemory;
                print("writes, new " + machine, "%,.0f a second, %.2f of the rate in memory", rate, rate / inMemory);
            }
        }
    }

    private void measure(long stateBytes, Duration warmUp) throws Exception {
        restart("restart, empty");
        long keys = stateBytes / LARGE_VALUE_BYTES;
        // The keys below SMALL_KEYS are reserved for the small values.
        step(
                "load",
                () -> write(count -> put(SMALL_KEYS + count, LARGE_VALUE_BYTES), count -> count < keys) + " values");
        admin.snapshot("A");
        client.submit(put(0, SMALL_VALUE_BYTES)).join();
        step("snapshot after one write", () -> admin.snapshot("A").bytes() + " bytes");
        restart("restart");
        step("check data", this::checkData);
        join(stateBytes);
        Path backup = cluster.directory().resolve("backup.raft");
        step("backup", () -> admin.backup(backup).bytes() / 1_000_000 + " MB");
        if (!warmUp.isZero()) {
            print("writes, loaded ROCKSDB", "%,.0f a second", warmRate(warmUp));
        }
        writeDuringQuery();
        step("restore", () -> "index " + admin.forced().restore(backup).index());
        Files.delete(backup);
        step("check data", this::checkData);
    }

    /** Prints the time of some work, and the I/O of the leader A and of the follower B meanwhile. */
    private void step(String name, Callable<String> work) throws Exception {
        awaitQuiet();
        ProcessIo leader = io("A");
        ProcessIo follower = io("B");
        long startNanos = System.nanoTime();
        String result = work.call();
        print(name, "%.2f s, %s", secondsSince(startNanos), result);
        print("  leader", "%s", io("A").since(leader));
        print("  follower", "%s", io("B").since(follower));
    }

    /** Waits for the compactions of RocksDB, whose I/O would count for the next step, and lets A lead. */
    private void awaitQuiet() throws Exception {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        long before;
        do {
            before = transferredBytes();
            Thread.sleep(1_000);
        } while (transferredBytes() - before > QUIET_BYTES_PER_SECOND && System.nanoTime() - deadlineNanos < 0);
        admin.transfer("A");
    }

    private long transferredBytes() throws IOException {
        long bytes = 0;
        for (String id : FOUNDERS) {
            ProcessIo io = io(id);
            bytes += io.readBytes() + io.writtenBytes();
        }
        return bytes;
    }

    /**
     * Measures a restart of C. Its I/O includes Java's classes and the unpacking of RocksDB's library, as the restart
     * of an empty member shows.
     */
    private void restart(String name) throws Exception {
        awaitQuiet();
        cluster.process("C").terminate();
        long startNanos = System.nanoTime();
        cluster.start("C");
        awaitReady("C");
        print(name, "%.2f s, %s", secondsSince(startNanos), io("C"));
    }

    private String checkData() {
        DataCheck check = admin.checkData();
        if (check.compared() < FOUNDERS.size() || !check.differing().isEmpty()) {
            throw new IllegalStateException("the members do not have the same data: " + check);
        }
        return check.compared() + " members have the same";
    }

    /** D gets the state from A through a proxy, which breaks the connection halfway. Then D is removed again. */
    private void join(long stateBytes) throws Exception {
        int behindProxy = FreePorts.next();
        cluster.process("A").terminate();
        try (CuttingProxy proxy = new CuttingProxy(cluster.port("A"), behindProxy, stateBytes / 2)) {
            cluster.running(ValueNode.behindProxy(Machine.ROCKSDB, behindProxy)).start("A");
            cluster.running(ValueNode.with(Machine.ROCKSDB));
            awaitReady("A");
            step("new member", () -> {
                cluster.prepare("D", "A");
                cluster.start("D");
                awaitReady("D");
                return proxy.responseBytes() / 1_000_000 + " MB downloaded, connection broken: " + proxy.hasCut();
            });
            print("  new member", "%s", io("D"));
            cluster.process("D").terminate();
            admin.remove("D");
            cluster.wipe("D");
            cluster.process("A").terminate();
        }
        cluster.start("A");
        awaitReady("A");
        admin.transfer("A");
    }

    private void writeDuringQuery() throws Exception {
        awaitQuiet();
        rateFor(ValueCommands.QUERY_TIME);
        double before = rateFor(ValueCommands.QUERY_TIME);
        long startNanos = System.nanoTime();
        CompletableFuture<?> query = client.read(ByteBuffer.allocate(1));
        long writes = write(this::smallPut, count -> !query.isDone());
        double seconds = secondsSince(startNanos);
        query.join();
        print("writes during a query", "%,.0f a second for %.1f s, %,.0f before it", writes / seconds, seconds, before);
    }

    private double warmRate(Duration warmUp) throws InterruptedException {
        rateFor(warmUp);
        return rateFor(warmUp.compareTo(MEASURE) < 0 ? warmUp : MEASURE);
    }

    private double rateFor(Duration time) throws InterruptedException {
        long startNanos = System.nanoTime();
        return write(this::smallPut, count -> System.nanoTime() - startNanos < time.toNanos())
                / secondsSince(startNanos);
    }

    /** Keeps {@link #CALLERS} commands in flight as long as the condition holds, and returns their number. */
    private long write(LongFunction<ByteBuffer> commands, LongPredicate condition) throws InterruptedException {
        Semaphore callers = new Semaphore(CALLERS);
        AtomicReference<Throwable> failure = new AtomicReference<>();
        long count = 0;
        for (; condition.test(count) && failure.get() == null; count++) {
            callers.acquire();
            var _ = client.submit(commands.apply(count)).whenComplete((result, failed) -> {
                failure.compareAndSet(null, failed);
                callers.release();
            });
        }
        callers.acquire(CALLERS);
        if (failure.get() != null) {
            throw new IllegalStateException("a write has failed", failure.get());
        }
        return count;
    }

    private ByteBuffer smallPut(long unusedCount) {
        return put(random.nextInt(SMALL_KEYS), SMALL_VALUE_BYTES);
    }

    /** Returns a put command with a random value, which cannot be compressed. */
    private ByteBuffer put(long key, int valueBytes) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return ValueCommands.put(key, value);
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
    private static void print(String name, String format, Object... values) {
        System.out.printf(Locale.ROOT, "%-26s %s%n", name, String.format(Locale.ROOT, format, values));
    }
}
