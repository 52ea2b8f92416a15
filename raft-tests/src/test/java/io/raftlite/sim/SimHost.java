package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.RaftConfig;
import io.raftlite.http.SimulatedLinks;
import io.raftlite.node.SimulatedHost;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.MemoryVolume;
import io.raftlite.node.storage.StorageException;
import io.raftlite.sim.jvm.SimJvm;
import io.raftlite.sim.jvm.SimMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A simulated machine that hosts groups: one disk, one clock, and one process. Each group sees it as a {@link SimServer} of
 * its own {@link Simulation}. If one of these starts or crashes, all do. Clock and pauses are those of the first one.
 */
final class SimHost implements SimMachine {
    private static final long MICRO = 1_000;
    private static final Duration ELECTION_TIMEOUT =
            RaftConfig.builder(NodeId.of("A"), "any").build().electionTimeout();

    /** A group that this node hosts. */
    private record HostedGroup(Simulation world, Configuration initial) {}

    private final NodeId id;
    private final EngineCluster world;
    private final Lots random;
    private final Map<SimServer, HostedGroup> hostedGroups = new LinkedHashMap<>();
    private final Map<SimServer, GroupProcess> running = new LinkedHashMap<>();
    private SimServer first;
    private MemoryVolume volume;
    private SimJvm jvm;
    private SimulatedHost host;
    private SimulatedLinks links;
    private boolean isOff;
    private boolean isDiskStalled;
    private boolean areSnapshotsStalled;
    private boolean areDownloadsCut;
    private long slowDiskNanos;

    SimHost(NodeId id, EngineCluster world, Lots random) {
        this.id = id;
        this.world = world;
        this.random = random;
        this.volume = new MemoryVolume(random.next(), this::syncing);
    }

    void add(Simulation group, Configuration initial) {
        SimServer server = group.server(id);
        hostedGroups.put(server, new HostedGroup(group, initial));
        first = first == null ? server : first;
    }

    @Override
    public NodeId id() {
        return id;
    }

    /** Returns this node's server in each of its groups. */
    List<SimServer> servers() {
        return List.copyOf(hostedGroups.keySet());
    }

    List<Simulation> groups() {
        return hostedGroups.values().stream().map(HostedGroup::world).toList();
    }

    MemoryVolume volume() {
        return volume;
    }

    @Override
    public SimClock clock() {
        return first.clock();
    }

    @Override
    public long pausedUntilNanos() {
        return first.pausedUntilNanos();
    }

    @Override
    public boolean isOff() {
        return isOff;
    }

    @Override
    public boolean isListening() {
        return links != null;
    }

    @Override
    public SimJvm jvm() {
        return jvm;
    }

    @Override
    public SimulatedLinks links() {
        return links;
    }

    /** Returns the process of a group, if it runs. */
    Optional<GroupProcess> process(SimServer server) {
        return Optional.ofNullable(running.get(server));
    }

    @Override
    public void note(Supplier<String> text) {
        world.first().recordEvent(first, 20, () -> id + " " + text.get());
    }

    /** Starts the process, unless it runs; its groups follow one after the other. */
    void start() {
        if (!first.isRunning()) {
            first.start();
        }
    }

    /** Opens one group; a start that finds no space, or crashes, is repeated. */
    Optional<SimProcess> open(SimServer server, RaftConfig config) {
        if (jvm == null) {
            boot();
        }
        SimJvm own = jvm;
        if (own != null) {
            attempt(own, () -> {
                HostedGroup hosted = hostedGroups.get(server);
                DataDirectory data = host.open(new Birth(config.cluster(), config.cluster(), id, hosted.initial));
                running.put(
                        server,
                        new GroupProcess(
                                new GroupProcess.GroupContext(world, this, own, host, hosted.world, server),
                                config,
                                data));
            });
        }
        return Optional.ofNullable(running.get(server));
    }

    private void boot() {
        SimJvm own = new SimJvm(this, world.eventQueue(), volume, random);
        jvm = own;
        isOff = false;
        volume.shortages(world.hasFaults() ? world.settings().shortages() : 0);
        if (world.hasFaults() && random.happens(world.settings().crashesAtStart())) {
            volume.crashAfter(random.between(0, 8L * (hostedGroups.size() + 1)), () -> {
                world.count(EngineSituation.CRASH_IN_RECOVERY, running.size() < hostedGroups.size());
                crash();
                startLater();
            });
        }
        if (world.hasFaults() && random.happens(50 * world.settings().shortages())) {
            volume.fillOnce(random.between(0, 8L * (hostedGroups.size() + 1)));
        }
        attempt(own, () -> {
            GroupsDirectory disk =
                    MemoryVolume.openGroups(id.value(), world.settings().sizes());
            if (!own.hasEnded()) {
                long waitingBytes = 16L * world.connections().socketBytes();
                links = new SimulatedLinks(
                        id.value(), ELECTION_TIMEOUT, world.sockets().of(this, own), waitingBytes);
                host = new SimulatedHost(disk, links.links());
            }
        });
        for (SimServer server : hostedGroups.keySet()) {
            world.eventQueue().in(random.between(0, 3 * FaultContext.MILLI), () -> {
                if (!own.hasEnded() && !server.isRunning()) {
                    server.start();
                }
            });
        }
    }

    private interface Opening {
        void run() throws StorageException;
    }

    private void attempt(SimJvm own, Opening opening) {
        own.run(() -> {
            try {
                opening.run();
            } catch (StorageException refused) {
                if (!own.hasEnded()) {
                    SafetyChecker.require(
                            volume.wasShort() || volume.hasFailed(),
                            id + " refuses its intact disk: " + refused.getMessage());
                    note(() -> "cannot start: " + refused.getMessage());
                    crash();
                    startLater();
                }
            }
        });
    }

    private void startLater() {
        world.eventQueue().in(random.between(0, 300 * FaultContext.MILLI), this::start);
    }

    /**
     * Ends the process a while after one group has halted, so that the other groups can show whether they have halted
     * too.
     */
    void halted(SimJvm own) {
        world.eventQueue().in(random.between(0, 200 * FaultContext.MILLI), () -> {
            if (!own.hasEnded()) {
                crash();
                startLater();
            }
        });
    }

    /** Ends the process, if it runs; in half of the cases the machine loses its power. */
    void crash() {
        if (jvm != null) {
            crash(random.happens(0.5));
        }
    }

    /** Ends the process, which must run. */
    void crash(boolean losesPower) {
        SimJvm stopping = jvm;
        jvm = null;
        links = null;
        stopping.end();
        volume.endProcess();
        note(() -> losesPower ? "loses its power" : "is killed");
        isOff = losesPower;
        world.sockets().ended(stopping, losesPower);
        if (losesPower) {
            world.count(EngineSituation.POWER_LOSS, true);
            volume.losePower();
        }
        running.clear();
        hostedGroups.keySet().stream().filter(SimServer::isRunning).toList().forEach(SimServer::crash);
    }

    /** Changes the election priority in all groups, and ends the process, which reads the priority only at its start. */
    void priority(int priority) {
        crash();
        note(() -> "gets the priority " + priority);
        hostedGroups.keySet().forEach(server -> server.priority(priority));
    }

    /** Replaces the disk with an empty one. */
    void wipe() {
        crash();
        volume = new MemoryVolume(random.next(), this::syncing);
        hostedGroups.keySet().forEach(SimServer::wipe);
    }

    /** Lets the groups write while a checkpoint waits for the fsync of a segment; it holds no lock then. */
    private void syncing(Path file) {
        SimJvm own = SimJvm.current();
        if (own.isFreeCheckpoint() && MemoryVolume.isOfGroup(file) && running.size() == hostedGroups.size()) {
            world.count(EngineSituation.CHECKPOINT, true);
            own.sleep(diskNanos());
        }
    }

    void stallDisk(boolean isStalled) {
        isDiskStalled = isStalled;
    }

    @Override
    public boolean isDiskStalled() {
        return isDiskStalled;
    }

    void stallSnapshots(boolean areStalled) {
        areSnapshotsStalled = areStalled;
    }

    @Override
    public boolean areSnapshotsStalled() {
        return areSnapshotsStalled;
    }

    void cutDownloads(boolean areCut) {
        areDownloadsCut = areCut;
    }

    /** Returns whether this node's downloads of snapshots break, although its links work. */
    boolean areDownloadsCut() {
        return areDownloadsCut;
    }

    /** Makes each task of the disk take up to this much longer. */
    void slowDisk(long nanos) {
        slowDiskNanos = nanos;
    }

    @Override
    public long diskNanos() {
        Faults faults = world.first().faults();
        return random.between(faults.minFlush().toNanos(), faults.maxFlush().toNanos() + slowDiskNanos);
    }

    @Override
    public long threadNanos() {
        return random.between(MICRO, world.settings().maxThreadNanos());
    }

    /** Injects the faults that follow a step of a group. */
    void stepped(SimServer server) {
        if (server.isLastIteration()) {
            // The messages of the step are sent by then, but its writes are not durable.
            world.eventQueue().in(0, () -> {
                if (server.isCrashDue()) {
                    world.count(EngineSituation.CRASH_AFTER_A_STEP, true);
                    crash();
                    startLater();
                }
            });
        }
        // The step seems to exceed the time budget of a round. Not with leases, which need steady clocks.
        if (world.hasFaults() && !world.settings().leases() && random.happens(0.01)) {
            clock().jump(6 * FaultContext.MILLI);
        }
    }

    void endDiskFaults() {
        volume.calm();
        isDiskStalled = false;
        areSnapshotsStalled = false;
        slowDiskNanos = 0;
    }

    /** Ends the faults of this machine, and a process whose disk has failed or that starts no elections. */
    void endFaults() {
        endDiskFaults();
        areDownloadsCut = false;
        hostedGroups.keySet().forEach(server -> server.crashAfterTurns(0));
        if (first.leavesElectionsToOthers()) {
            priority(RaftConfig.MAX_PRIORITY);
        }
        if (volume.hasFailed()) {
            crash();
        }
        start();
    }
}
