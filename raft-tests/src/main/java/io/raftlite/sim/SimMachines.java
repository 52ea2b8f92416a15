package io.raftlite.sim;

import io.raftlite.NodeId;
import io.raftlite.replica.DurableStateMachine;
import io.raftlite.replica.StateMachine;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Creates the state machines of a simulated cluster: chooses the version that a server starts with, and injects the
 * faults that only a {@link DurableStateMachine} has. These are crashes between two of its calls, and the migration
 * from an earlier in-memory machine.
 */
final class SimMachines {
    private static final List<Double> CRASHES_PER_CALL = List.of(0.0, 0.001, 0.005);
    private static final List<Double> CRASHES_PER_CRITICAL_CALL = List.of(0.0, 0.05, 0.15);
    private static final long MAX_MIGRATION_NANOS = 3_000 * FaultContext.MILLI;

    private final ResourceTracker resources;
    private final Supplier<? extends StateMachine> factory;
    private final Optional<Supplier<? extends StateMachine>> earlier;
    private final StateMachine model;
    private final Lots versions;
    private final boolean migrates;
    private final Optional<Releases> releases;

    /**
     * The servers that still run the in-memory machine. None returns to it after its migration, because it cannot read
     * a database.
     */
    private final Set<NodeId> notMigrated = new TreeSet<>();

    private Optional<FaultContext> context = Optional.empty();
    private double crashesPerCall;
    private double crashesPerCriticalCall;

    SimMachines(
            ResourceTracker resources,
            Supplier<? extends StateMachine> factory,
            Optional<Supplier<? extends StateMachine>> earlier,
            long seed,
            List<NodeId> first) {
        this.resources = resources;
        this.factory = factory;
        this.earlier = earlier;
        this.versions = new Lots(seed, "versions");
        this.model = resources.standalone(factory.get());
        Optional<StateMachine> sample = earlier.map(Supplier::get);
        sample.ifPresent(resources::addMachine);
        this.migrates = sample.isPresent() && sample.get() instanceof DurableStateMachine != isDurable();
        sample.ifPresent(old -> ReleaseChecks.requireCompatible(old, model));
        this.releases = model.declaredVersions().map(own -> new Releases(model, sample, first, versions));
        if (migrates && !isDurable()) {
            throw new IllegalArgumentException(
                    "the earlier version is a DurableStateMachine, so the later one must be one too");
        }
        if (migrates) {
            notMigrated.addAll(first);
        }
    }

    /** Returns the releases of the servers, if the machine declares versions. */
    Optional<Releases> releases() {
        return releases;
    }

    boolean isDurable() {
        return model instanceof AutoCommitMachine;
    }

    ResourceTracker resources() {
        return resources;
    }

    /** Returns the reference machine, to which the {@link CommittedLog} applies its commands. */
    StateMachine model() {
        return model;
    }

    /** Creates the machine for a start of a server. */
    StateMachine create(SimServer server, VersionModel committed) {
        return isEarlier(server, committed) ? earlier.orElseThrow().get() : factory.get();
    }

    private boolean isEarlier(SimServer server, VersionModel committed) {
        if (migrates) {
            return notMigrated.contains(server.id());
        }
        if (releases.isEmpty()) {
            return earlier.isPresent() && versions.happens(0.5);
        }
        // The earlier release need not be able to open a migrated database.
        boolean mayBeMigrated = isDurable()
                && server.storage().last().index()
                        >= committed.firstUnknownTo(releases.get().ofEarlier());
        return releases.get().isEarlier(server.id()) && !mayBeMigrated;
    }

    /** Gives a server the later machine from its next start on, if the earlier one cannot stay, and returns whether that is a change. */
    boolean migrate(NodeId server) {
        boolean isUpgraded = releases.isPresent() && releases.get().upgrade(server);
        return notMigrated.remove(server) || isUpgraded;
    }

    /** Begins the crashes and migrations of durable machines, which last until {@link #endFaults}. */
    void beginFaults(FaultContext faults) {
        context = Optional.of(faults);
        crashesPerCall = faults.random().oneOf(CRASHES_PER_CALL);
        crashesPerCriticalCall = faults.random().oneOf(CRASHES_PER_CRITICAL_CALL);
        for (NodeId id : notMigrated) {
            SimServer server = faults.world().server(id);
            faults.in(faults.random().between(0, MAX_MIGRATION_NANOS), () -> {
                if (migrate(id) && server.isRunning()) {
                    server.crash();
                    faults.restartLater(server);
                }
            });
        }
    }

    /**
     * Returns whether a server crashes before the next call of its machine; it is restarted later then.
     *
     * @param isCritical whether a database is being replaced or a snapshot saved, which is too short for a random crash
     */
    boolean crashes(SimServer server, boolean isCritical) {
        if (context.isEmpty()
                || !context.get().random().happens(isCritical ? crashesPerCriticalCall : crashesPerCall)) {
            return false;
        }
        context.get().undoLater(300, () -> {
            if (!server.isRunning()) {
                server.start();
            }
        });
        return true;
    }

    void endFaults() {
        context = Optional.empty();
    }
}
