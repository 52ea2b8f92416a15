package io.raftlite.node.group;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.bootstrap.NodeBootstrap;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.replica.StateMachine;
import java.util.Optional;

/**
 * What a group opens before it runs.
 *
 * @param directory empty in memory
 * @param machine the program's state machine, or that of its database
 */
record GroupData(
        Birth birth, Optional<DataDirectory> directory, StateMachine machine, Optional<NodeDatabase> database) {
    /** @param given what the catalog has decided, for a group that it has created */
    static GroupData open(
            NodeHost host, NodeConfig config, StateMachine machine, Optional<NodeBootstrap.CatalogIdentity> given)
            throws NodeException {
        Birth birth = given.isPresent()
                ? given.get().birth()
                : NodeBootstrap.of(config, host.config().data(), host.security().peers());
        Optional<NodeDatabase> database = NodeBootstrap.database(host, config, machine);
        StateMachine driven = database.<StateMachine>map(NodeDatabase::state).orElse(machine);
        if (config.inMemory()) {
            return new GroupData(birth, Optional.empty(), driven, database);
        }
        DataDirectory directory = NodeBootstrap.open(host, config, birth, driven, database, given);
        return new GroupData(directory.birth(), Optional.of(directory), driven, database);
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
