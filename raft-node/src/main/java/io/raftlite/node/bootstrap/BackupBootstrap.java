package io.raftlite.node.bootstrap;

import io.raftlite.EntryId;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.NodeException;
import io.raftlite.node.backup.InitialBackup;
import io.raftlite.node.config.GroupConfigs;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.kv.StoreReplacement;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.state.StateDirectory;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.ClusterId;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskBudget;
import io.raftlite.node.storage.DiskReservation;
import io.raftlite.node.storage.FileTree;
import io.raftlite.node.storage.RestoreMark;
import io.raftlite.protocol.StoreBackup;
import io.raftlite.replica.Snapshot;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the data of a founder from a backup. The id of the cluster depends on the backup, so founders with different files, or
 * with none, never share a log. The directory is marked until its log has begun; a start that finds the mark begins again.
 */
final class BackupBootstrap {

    private static final Logger logger = LoggerFactory.getLogger(BackupBootstrap.class);

    private BackupBootstrap() {}

    /** Leaves a directory that the node can open, and returns its identity. */
    static Birth prepare(
            NodeHost host, NodeConfig config, Birth birth, StateMachine machine, Optional<NodeDatabase> database)
            throws NodeException, IOException {
        Path data = config.data();
        Optional<Path> file = file(config);
        boolean isMarked = RestoreMark.exists(data);
        if (file.isEmpty() && !isMarked) {
            return birth;
        }
        boolean isNew = DataDirectory.birth(data).isEmpty();
        // A founder that has lost its disk joins a recovered cluster. With the backup it would found the old one again.
        boolean joins = isNew
                ? host.recovery().applier().isRecoveredByPeers(birth)
                : birth.initial().members().isEmpty();
        if ((joins && !isMarked) || (!isNew && isComplete(host, config, birth, isMarked))) {
            return birth;
        }
        InitialBackup backup = read(
                file.orElseThrow(
                        () -> new NodeException(
                                "the start of " + data
                                        + " from a backup has not completed; start the node with --restore again, or move that directory aside")));
        if (!isMarked) {
            if (Files.exists(data.resolve(StateDirectory.NAME))) {
                throw new NodeException("--restore: " + data + " has a database; move that directory aside");
            }
            RestoreMark.write(data);
        }
        Birth restored = new Birth(
                config.clusterName(), clusterId(config, backup), config.self(), GroupConfigs.initialMembers(config));
        try (DataDirectory directory = host.open(config, restored)) {
            // All founders must compute the same index.
            long index =
                    Math.max(backup.header().resumeIndex(), config.settings().firstIndex() - 1);
            begin(host, config, directory, backup, index, machine, database);
        }
        return restored;
    }

    /** Like {@link #prepare}, for a group of the catalog. After an interrupted start it is empty, and so founds no log. */
    static Birth prepareGroup(
            NodeHost host,
            NodeConfig config,
            NodeBootstrap.CatalogIdentity given,
            StateMachine machine,
            Optional<NodeDatabase> database)
            throws NodeException, IOException {
        if (RestoreMark.exists(config.data())) {
            var _ = isComplete(host, config, given.birth(), true);
            RestoreMark.delete(config.data());
        }
        if (given.backup().isPresent()) {
            RestoreMark.write(config.data());
            try (DataDirectory directory = host.open(config, given.birth())) {
                InitialBackup backup = given.backup().get();
                long index = Math.max(
                        backup.header().resumeIndex(Instant.now()),
                        config.settings().firstIndex() - 1);
                begin(host, config, directory, backup, index, machine, database);
            }
        }
        return given.birth();
    }

    private static Optional<Path> file(NodeConfig config) {
        return config.settings().restore().filter(_ -> config.join().isEmpty());
    }

    /** Returns whether a directory with an identity has its data. Otherwise removes what an interrupted start has left. */
    private static boolean isComplete(NodeHost host, NodeConfig config, Birth birth, boolean isMarked)
            throws NodeException, IOException {
        Path data = config.data();
        try (DataDirectory directory = host.open(config, birth)) {
            if (isMarked && RestoreMark.isUnused(directory)) {
                StateDirectory.discard(data.resolve(StateDirectory.NAME));
                RestoreMark.reset(data);
                return false;
            }
            if (directory.log().recovered().lastIndex() == 0) {
                throw new NodeException("--restore: " + data + " was created without a backup, and has no entries;"
                        + " move the directory aside");
            }
            if (isMarked) {
                RestoreMark.delete(data);
            } else if (birth.cluster().equals(config.clusterId())) {
                logger.warn(
                        "{} [STATE] restores nothing: {} has data that began without a backup", config.name(), data);
            }
            return true;
        }
    }

    private static InitialBackup read(Path file) throws NodeException {
        try {
            return InitialBackup.read(file);
        } catch (IOException unreadable) {
            throw new NodeException(
                    "--restore: cannot use " + file + ": " + unreadable.getMessage()
                            + "; name an intact backup, or, if the cluster still runs, use --join",
                    unreadable);
        }
    }

    /**
     * Founders of release 2.0 compute the same id. It differs for keys with a TTL, because a cluster that release 1.10 has started from the
     * same backup lacks them, and may still run.
     */
    private static String clusterId(NodeConfig config, InitialBackup backup) throws IOException {
        boolean hasTtlKeys = StoreBackup.isOfStore(backup.file())
                && StoreReplacement.measure(backup.file()).ttlKeys() > 0;
        return ClusterId.of(config.clusterId() + "\n" + backup.fingerprint() + (hasTtlKeys ? "\nttl" : ""));
    }

    /** Verifies the backup with which a new directory would start, if any, and returns the id of that cluster. */
    static Optional<String> check(NodeConfig config, StartCheck program) throws NodeException, IOException {
        Optional<Path> file = file(config);
        boolean isNew = DataDirectory.birth(config.data()).isEmpty() || RestoreMark.exists(config.data());
        if (file.isEmpty() || !isNew) {
            return Optional.empty();
        }
        InitialBackup backup = read(file.get());
        program.requireVersion("the backup " + file.get(), backup.header().version());
        return Optional.of(clusterId(config, backup));
    }

    private static void begin(
            NodeHost host,
            NodeConfig config,
            DataDirectory directory,
            InitialBackup backup,
            long index,
            StateMachine machine,
            Optional<NodeDatabase> database)
            throws NodeException, IOException {
        try (DiskReservation space = host.diskBudget().open(DiskBudget.Work.RESTORE, config.data())) {
            space.require(FileTree.bytes(config.data()) + Files.size(backup.file()));
            load(config, directory, backup, index, machine, database);
        }
    }

    private static void load(
            NodeConfig config,
            DataDirectory directory,
            InitialBackup backup,
            long index,
            StateMachine machine,
            Optional<NodeDatabase> database)
            throws NodeException, IOException {
        if (!RestoreMark.isUnused(directory)) {
            throw new NodeException("another process has used " + config.data() + " meanwhile; start again");
        }
        logger.warn(
                "{} [STATE] starts from a backup, and lacks all later writes file={} origin={} firstIndex={}",
                config.name(),
                backup.file(),
                backup.header().originForLog(),
                index + 1);
        Snapshot state;
        try {
            state = backup.load(machine, database, directory.incarnation(), index);
        } catch (Throwable failure) {
            StateDirectory.discard(config.data().resolve(StateDirectory.NAME));
            throw new NodeException(
                    "the state machine cannot read the backup: " + failure
                            + "; fix that, or name another backup, and try again",
                    failure);
        }
        EntryId last = new EntryId(index, index);
        directory
                .log()
                .begin(
                        new SnapshotMeta(
                                last,
                                backup.timeMillis(database.isPresent()),
                                0,
                                directory.birth().initial()),
                        state);
        RestoreMark.delete(config.data());
    }
}
