package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.NodeId;
import io.raftlite.sim.events.EventQueue;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The fixture for {@link StorageContract} on a {@link SimStorage} with any disk, without a cluster. */
public final class SimStorageBench implements StorageContract.Bench {
    private static final long TIMEOUT_NANOS = 20_000_000_000L;

    private final EventQueue eventQueue = new EventQueue(SimulationException::new);
    private final SimStorage storage;

    /** Starts with what the disk holds. */
    public SimStorageBench(SimDisk disk) {
        this.storage =
                new SimStorage(NodeId.of("A"), disk, eventQueue, new Lots(1, "contract"), Limits.NONE, new Observers());
    }

    @Override
    public StorageContract.Opened open() {
        return new StorageContract.Opened(storage.recover(), storage);
    }

    @Override
    public void crash() {
        storage.crash();
    }

    @Override
    public void await(BooleanSupplier condition) {
        long end = eventQueue.now() + TIMEOUT_NANOS;
        boolean more = true;
        while (more && !condition.getAsBoolean()) {
            more = eventQueue.step(end);
        }
    }

    @Override
    public void close() {}

    /** Returns the checks of the contract. The simulator ends a run if a state machine cannot write its snapshot, so that one is left out. */
    public static List<ContractCheck> checks(Function<Configuration, SimDisk> disks) {
        return StorageContract.checks(initial -> new SimStorageBench(disks.apply(initial))).stream()
                .filter(check -> !check.name().startsWith("a snapshot that cannot be written"))
                .toList();
    }
}
