package io.raftlite.sim;

import static io.raftlite.sim.FaultContext.MILLI;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.common.SerialExecutor;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.Storage;
import io.raftlite.sim.events.EventQueue;
import io.raftlite.sim.jvm.SimExecutor;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimMachine;
import io.raftlite.sim.jvm.SimThreads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Runs a {@link StorageWorkload} on the production log of one member, whose threads switch at any open, write and fsync. A cluster
 * spends few of its events on its disks, so it hardly ever reuses a file while another thread waits with that file open.
 *
 * <p>It needs an {@code EngineClassLoader}. Everything follows from the seed.
 */
final class DiskRaceRun implements SimMachine, StorageContract.Bench {
    private static final NodeId SELF = NodeId.of("A");
    private static final String GROUP = "x";
    private static final long TIMEOUT_NANOS = 600_000 * MILLI;
    private static final int RESTARTS = 5;
    private static final int MAX_STEPS = 60;

    /** The checkpoint has more weight, because it alone writes to files of another thread. */
    private static final List<String> SLOW_THREADS = List.of(
            "raft-settle", "raft-settle", "raft-settle", "raft-snapshot", "raft-reserve", "raft-disk", "raft-work");

    interface Script {
        void run(StorageFixture fixture) throws IOException;
    }

    private interface Task<T> {
        T run() throws IOException;
    }

    private final long seed;
    private final Lots random;
    private final EventQueue eventQueue = new EventQueue(SimulationException::new);
    private final SimClock clock = new SimClock(eventQueue::now);
    private final SimThreads threads = new SimThreads(eventQueue, this::close);
    private final MemoryVolume volume;
    private final MemoryVolume.Sizes sizes;
    private final boolean isPlain;
    private final String slowThread;
    private final long maxStallNanos;
    private Birth birth;
    private SimJvm jvm;

    /** Null for a plain node. */
    private GroupsDirectory groups;

    private DataDirectory data;

    DiskRaceRun(long seed) {
        this.seed = seed;
        this.random = new Lots(seed, "disk races");
        this.volume = new MemoryVolume(random.next(), this::switchThreads);
        this.sizes = new MemoryVolume.Sizes(
                random.oneOf(List.of(1_000L, 4_096L)),
                random.oneOf(List.of(1_000L, 2_048L, 4_096L)),
                random.oneOf(List.of(300L, 1_000L, 4_000L)),
                Duration.ofMillis(random.oneOf(List.of(5, 50, 1_000))));
        this.isPlain = random.happens(0.15);
        this.slowThread = random.oneOf(SLOW_THREADS);
        this.maxStallNanos = random.oneOf(List.of(10, 30, 100)) * MILLI;
        volume.beforeAccess(this::switchThreads);
    }

    /**
     * Creates the machine of a script, with a group whose threads stall only where the script blocks them.
     *
     * @param seed chooses the delays of threads
     */
    DiskRaceRun(long seed, MemoryVolume volume, MemoryVolume.Sizes sizes) {
        this.seed = seed;
        this.random = new Lots(seed, "disk races");
        this.volume = volume;
        this.sizes = sizes;
        this.isPlain = false;
        this.slowThread = "";
        this.maxStallNanos = 0;
    }

    /** One kind of thread stalls, and the others take many steps meanwhile: a snapshot, a compaction, and the next segment. */
    private void switchThreads(Path file) {
        SimJvm own = SimJvm.current();
        if (own.threadName().startsWith(slowThread) && random.happens(0.4)) {
            own.sleep(random.between(0, maxStallNanos));
        } else if (random.happens(0.05)) {
            own.sleep(diskNanos());
        }
    }

    /** Runs the seed, and returns its failure. */
    Optional<Throwable> run() {
        return run(fixture -> StorageWorkload.run(fixture, seed, RESTARTS, MAX_STEPS));
    }

    /** Runs a script instead of the random workload, and returns its failure. */
    Optional<Throwable> run(Script script) {
        SimJvm.reset();
        return threads.run(() -> {
            try (StorageFixture fixture = new StorageFixture(this::bench)) {
                script.run(fixture);
            } catch (IOException refused) {
                throw new SimulationException("an intact disk cannot be used: " + refused.getMessage(), refused);
            }
        });
    }

    private StorageContract.Bench bench(Configuration initial) {
        birth = new Birth(GROUP, GROUP, SELF, initial);
        return this;
    }

    @Override
    public StorageContract.Opened open() throws IOException {
        jvm = new SimJvm(this, eventQueue, volume, random);
        data = call(() -> {
            if (isPlain) {
                return MemoryVolume.openPlain(birth, GROUP, sizes);
            }
            groups = MemoryVolume.openGroups(GROUP, sizes);
            SimExecutor writer = new SimExecutor(2, task -> new Thread(task, "raft-work"));
            return groups.open(GROUP, birth, GROUP, new SerialExecutor(writer));
        });
        return new StorageContract.Opened(data.log().recovered(), new StorageInProcess(data.log()));
    }

    /** Runs production code in the process; blocks. */
    private <T> T call(Task<T> task) throws IOException {
        List<T> result = new ArrayList<>();
        List<IOException> failure = new ArrayList<>();
        jvm.run(() -> {
            try {
                result.add(task.run());
            } catch (IOException failed) {
                failure.add(failed);
            }
        });
        if (!failure.isEmpty()) {
            throw failure.get(0);
        }
        return result.get(0);
    }

    /** Ends the process wherever its threads are; sometimes after an orderly close, and in half of the cases with the power. */
    @Override
    public void crash() throws IOException {
        if (random.happens(0.25)) {
            var _ = call(() -> {
                data.close();
                if (groups != null) {
                    groups.close();
                }
                return true;
            });
        } else {
            threads.sleep(random.between(0, random.oneOf(List.of(MILLI, 4 * maxStallNanos))));
        }
        close();
        if (random.happens(0.5)) {
            volume.losePower();
        }
    }

    @Override
    public void await(BooleanSupplier condition) {
        threads.await(condition, TIMEOUT_NANOS);
    }

    @Override
    public void close() {
        jvm.end();
        volume.endProcess();
    }

    @Override
    public void afterEvent() {
        volume.staleWrite().ifPresent(file -> {
            throw new SimulationException("a thread writes to a file that another one has reused: " + file);
        });
    }

    @Override
    public NodeId id() {
        return SELF;
    }

    @Override
    public SimClock clock() {
        return clock;
    }

    @Override
    public long pausedUntilNanos() {
        return 0;
    }

    @Override
    public long threadNanos() {
        return random.between(0, MILLI / 10);
    }

    @Override
    public long diskNanos() {
        return random.between(0, MILLI);
    }

    @Override
    public boolean isDiskStalled() {
        return false;
    }

    @Override
    public boolean isOff() {
        return false;
    }

    @Override
    public boolean isListening() {
        return false;
    }

    @Override
    public SimJvm jvm() {
        return jvm;
    }

    @Override
    public SimulatedLinks links() {
        throw new UnsupportedOperationException("this machine has no network");
    }

    @Override
    public void note(Supplier<String> text) {}

    /** Makes each call of the workload in the process. */
    private final class StorageInProcess implements Storage {
        private final Storage log;

        private StorageInProcess(Storage log) {
            this.log = log;
        }

        @Override
        public void start(Listener listener) {
            jvm.run(() -> log.start(listener));
        }

        @Override
        public void persist(Ready.Persist persist) {
            jvm.run(() -> log.persist(persist));
        }

        @Override
        public void load(Ready.Load load) {
            jvm.run(() -> log.load(load));
        }

        @Override
        public void save(SnapshotMeta snapshot, Snapshot content) {
            jvm.run(() -> log.save(snapshot, content));
        }

        @Override
        public void pin(SnapshotMeta snapshot, boolean pinned) {
            jvm.run(() -> log.pin(snapshot, pinned));
        }

        @Override
        public void compact(long index) {
            jvm.run(() -> log.compact(index));
        }

        @Override
        public InputStream open(SnapshotMeta snapshot) throws IOException {
            return call(() -> {
                try (InputStream content = log.open(snapshot)) {
                    return new ByteArrayInputStream(content.readAllBytes());
                }
            });
        }
    }
}
