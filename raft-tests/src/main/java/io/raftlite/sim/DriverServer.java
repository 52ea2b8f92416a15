package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated machine of a {@link DriverCluster}: a disk once a process has created one, and at times a process. */
final class DriverServer implements CheckedServer {
    private final DriverWorld world;
    private final NodeId id;
    private final Lots random;

    /** The logs of the wiped disks, by their incarnation. */
    private final Map<Long, ModelLog> lost = new TreeMap<>();

    private @Nullable DriverDisk disk;
    private @Nullable DriverProcess<?> process;
    private boolean joins;

    DriverServer(DriverWorld world, NodeId id) {
        this.world = world;
        this.id = id;
        this.random = new Lots(world.seed, "server " + id);
    }

    @Override
    public NodeId id() {
        return id;
    }

    @Override
    public long incarnation() {
        return disk == null ? 0 : disk.incarnation();
    }

    Optional<DriverProcess<?>> process() {
        return Optional.ofNullable(process);
    }

    /** Returns whether the disk is, or will be, that of a member which is added to the cluster. */
    boolean joins() {
        return joins;
    }

    void join() {
        if (process != null || disk != null) {
            throw new IllegalStateException(id + " has data; wipe it before it joins");
        }
        joins = true;
    }

    <M extends StateMachine> DriverProcess<M> start(M machine) {
        if (process != null) {
            throw new IllegalStateException(id + " runs already");
        }
        world.record(id + " starts");
        DriverProcess<M> started = new DriverProcess<>(world, this, machine, new Lots(random.next(), "process"));
        process = started;
        return started;
    }

    DriverDisk open(String cluster, Configuration initial) throws IOException {
        if (disk == null) {
            Lots ofDisk = new Lots(random.next(), "disk");
            SimStorage storage = new SimStorage(
                    id, new ModelDisk(initial), world.events, ofDisk, Limits.NONE, new Observers(world.checker));
            storage.faults(world.faults());
            disk = new DriverDisk(cluster, random.between(1, 1L << 50), initial, storage);
        }
        disk.open(cluster);
        return disk;
    }

    boolean hasDisk() {
        return disk != null;
    }

    void faults(Faults faults) {
        if (disk != null) {
            disk.log().faults(faults);
        }
    }

    void crash() {
        end("crashes", SimStorage::crash);
    }

    void cutPower() {
        end("loses its power", SimStorage::cutPower);
    }

    private void end(String event, Consumer<SimStorage> effect) {
        DriverProcess<?> ending = process;
        if (ending == null) {
            return;
        }
        world.record(id + " " + event);
        process = null;
        if (disk != null) {
            effect.accept(disk.log());
        }
        ending.end();
    }

    void wipe() {
        crash();
        world.record(id + " loses its disk");
        if (disk != null) {
            lost.put(disk.incarnation(), disk.log().durableLog());
        }
        disk = null;
        joins = false;
    }

    @Override
    public SimStorage storage() {
        return Objects.requireNonNull(disk, "no process has created the disk").log();
    }

    @Override
    public boolean isHalted() {
        return process != null && process.isHalted();
    }

    /** A founder whose incarnation is not recorded yet may have acknowledged the entry with any of its disks, and so may a barred member. */
    @Override
    public boolean heldDurably(EntryId entry, Configuration configuration) {
        long recorded = configuration
                .member(id)
                .filter(member -> !member.isBarred())
                .map(Member::incarnation)
                .orElse(0L);
        if (disk != null
                && (recorded == 0 || recorded == disk.incarnation())
                && disk.log().durableLog().holds(entry)) {
            return true;
        }
        return lost.entrySet().stream()
                .anyMatch(old -> (recorded == 0 || recorded == old.getKey())
                        && old.getValue().holds(entry));
    }

    @Override
    public String toString() {
        return process == null ? id + " does not run" : id + ": " + process.status();
    }
}
