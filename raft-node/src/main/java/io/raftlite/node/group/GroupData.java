package io.raftlite.node.group;

import io.raftlite.EntryId;
import io.raftlite.driver.MemberAssembly;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.api.StoreReport;
import io.raftlite.node.bootstrap.NodeBootstrap;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.replica.StateMachine;
import io.raftlite.version.MachineUse;
import io.raftlite.version.Program;
import io.raftlite.version.ProgramGuard;
import io.raftlite.version.ProgramStore;
import io.raftlite.version.TypedProgram;
import java.io.IOException;
import java.util.Optional;

/**
 * What a group opens before it runs.
 *
 * @param directory empty in memory
 * @param given the program's state machine
 * @param machine that one, or the machine of its database
 */
record GroupData(
        Birth birth,
        Optional<DataDirectory> directory,
        StateMachine given,
        StateMachine machine,
        Optional<NodeDatabase> database,
        ProgramGuard.Start program) {
    /** @param given what the catalog has decided, for a group that it has created */
    static GroupData open(
            NodeHost host, NodeConfig config, StateMachine machine, Optional<NodeBootstrap.CatalogIdentity> given)
            throws NodeException {
        Program program = MemberAssembly.programOf(machine, config.settings().acceptsChangedProgram());
        // The member checks its machine too, but only when much more has been opened.
        Optional<MachineUse> use = program.state().map(TypedProgram::use);
        use.ifPresent(MachineUse::requireFree);
        Birth birth = given.isPresent()
                ? given.get().birth()
                : NodeBootstrap.of(config, host.config().data(), host.security().uncheckedPeers());
        Optional<NodeDatabase> database = NodeBootstrap.database(host, config, machine);
        StateMachine driven = database.<StateMachine>map(NodeDatabase::state).orElse(machine);
        if (config.inMemory()) {
            return new GroupData(
                    birth,
                    Optional.empty(),
                    /* given= */ machine,
                    /* machine= */ driven,
                    database,
                    ProgramGuard.Start.unrecorded(program, isFromBackup(given) ? 0 : 1));
        }
        // The tests of this library cover the releases of its own machines, and an operator could not correct them.
        // A store has no program record that marks it as new. So if its founders restart with entries in their logs
        // before the first rise, it stays at version 3 until a client or an operator raises it.
        boolean isOwn = machine instanceof StoreReport || config.group().isCatalog();
        long firstIndex = firstIndex(config, given);
        // This comes first, because opening the directory may apply a recovery or open a database.
        ProgramGuard.Start start = isOwn
                ? ProgramGuard.Start.unrecorded(program, firstIndex)
                : NodeBootstrap.readProgram(config, program, firstIndex);
        DataDirectory directory = NodeBootstrap.open(host, config, birth, driven, database, given);
        use.ifPresent(own -> requireFit(own, directory));
        Optional<ProgramStore> store =
                isOwn ? Optional.empty() : DiskStorage.of(directory).programStore();
        start = directory.isNew() ? ProgramGuard.Start.unrecorded(program, firstIndex) : start;
        if (machine instanceof StoreReport
                && (isFromBackup(given) || config.settings().restore().isPresent())) {
            // The backup of a store may lack its version, so the store counts as new. An entry raises it,
            // because founders of release 1.6 must write the same first snapshot.
            EntryId base = directory.log().recovered().base().last();
            if (base.index() > 0 && base.index() == base.term()) {
                start = ProgramGuard.Start.unrecorded(program, base.index() + 1);
            }
        }
        return new GroupData(
                directory.birth(),
                Optional.of(directory),
                /* given= */ machine,
                /* machine= */ driven,
                database,
                start.storingIn(store));
    }

    private static void requireFit(MachineUse use, DataDirectory directory) {
        try {
            use.requireFitFor(directory.log().recovered());
        } catch (IllegalArgumentException refusal) {
            try {
                directory.close();
            } catch (IOException failure) {
                refusal.addSuppressed(failure);
            }
            throw refusal;
        }
    }

    /** See {@link ProgramGuard.Start#firstIndex}. A log that has read a backup begins above index 1. */
    private static long firstIndex(NodeConfig config, Optional<NodeBootstrap.CatalogIdentity> given) {
        if (isFromBackup(given)) {
            return 0;
        }
        return given.map(NodeBootstrap.CatalogIdentity::firstIndex)
                .orElse(
                        config.settings().restore().isPresent()
                                ? 1
                                : config.settings().firstIndex());
    }

    private static boolean isFromBackup(Optional<NodeBootstrap.CatalogIdentity> given) {
        return given.filter(group -> group.firstIndex() == GroupEntry.FROM_BACKUP)
                .isPresent();
    }

    boolean isDiskFull() {
        return directory.isPresent() && directory.get().log().isFull();
    }

    /** Returns the size of the log, the snapshots and the database; reads the disk. */
    long diskBytes() {
        return directory
                        .map(DataDirectory::usage)
                        .map(disk -> disk.logBytes() + disk.snapshotBytes())
                        .orElse(0L)
                + database.map(NodeDatabase::sizeBytes).orElse(0L);
    }
}
