package io.raftlite.node;

import io.raftlite.http.Links;
import io.raftlite.node.calls.CallbackThreads;
import io.raftlite.node.calls.SharedThreads;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.StorageException;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the groups on one port share.
 *
 * @param security the certificates of the port
 * @param links the connections to the other nodes
 * @param disk the directories of the groups, and their shared log; empty if they are in memory
 * @param loops run the protocol, each for a fixed share of the groups
 * @param workers run the state machines, and write the logs
 * @param background runs tasks that may block
 * @param callbacks runs the callbacks of the application
 * @param commitLines limits the log lines of all groups
 * @param budgets the other limits of the node
 */
record GroupHost(
        NodeSecurity security,
        Links links,
        Optional<GroupsDirectory> disk,
        List<RoundLoop> loops,
        SharedThreads workers,
        Executor background,
        Executor callbacks,
        CommitLines commitLines,
        Budgets budgets)
        implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RaftGroups.class);

    /** The other processors read sockets, write the log, and run the state machines. */
    private static final int PROCESSORS_PER_LOOP = 2;

    static GroupHost of(NodeConfig config) throws NodeException {
        NodeSecurity security = NodeSecurity.of(config);
        String name = config.name();
        Optional<GroupsDirectory> disk = open(config);
        Links links = new Links(name, config.electionTimeout(), security.calls());
        config.members().keySet().forEach(links::addNode);
        SharedThreads workers = new SharedThreads(task -> new NodeThread(task, "raft-work-" + name));
        // The network goes first, so that the peers write their logs while this node writes its own.
        List<RoundLoop> loops = Stream.generate(
                        () -> new RoundLoop("raft-loop-" + name, round -> workers.batch(() -> links.batch(round))))
                .limit(Math.max(1, Runtime.getRuntime().availableProcessors() / PROCESSORS_PER_LOOP))
                .toList();
        return new GroupHost(
                security,
                links,
                disk,
                loops,
                workers,
                new CallbackThreads("raft-task-" + name),
                new CallbackThreads("raft-callback-" + name),
                new CommitLines(System::nanoTime),
                Budgets.of(config));
    }

    private static Optional<GroupsDirectory> open(NodeConfig config) throws NodeException {
        try {
            return config.inMemory()
                    ? Optional.empty()
                    : Optional.of(GroupsDirectory.open(config.data(), config.name()));
        } catch (StorageException refused) {
            throw new NodeException(String.valueOf(refused.getMessage()), refused);
        }
    }

    /** Returns the loop of a group. */
    RoundLoop loop(URI group) {
        return loops.get(Math.floorMod(group.getPath().hashCode(), loops.size()));
    }

    /** Deletes the data of a group that does not run. */
    void delete(String group) throws NodeException {
        try {
            if (disk.isPresent()) {
                disk.get().delete(group);
            }
        } catch (StorageException refused) {
            throw new NodeException(String.valueOf(refused.getMessage()), refused);
        }
    }

    /** Called after the groups have stopped. */
    @Override
    public void close() {
        security.close();
        links.close();
        loops.forEach(RoundLoop::close);
        try {
            if (disk.isPresent()) {
                disk.get().close();
            }
        } catch (IOException failure) {
            logger.warn("[DISK] the shared log of the groups could not be closed cleanly", failure);
        }
    }
}
