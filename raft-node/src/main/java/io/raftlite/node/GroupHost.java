package io.raftlite.node;

import io.raftlite.http.Links;
import io.raftlite.node.calls.CallbackThreads;
import io.raftlite.node.calls.SharedThreads;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.StorageException;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the groups on one port share.
 *
 * @param security the certificates of the port
 * @param links the connections to the other nodes
 * @param disk the directories of the groups, and their shared log; empty if they are in memory
 * @param loops run the protocol of each group
 * @param workers run the state machines, and write the logs
 * @param background runs tasks that may block
 * @param callbacks runs the callbacks of the application
 */
record GroupHost(
        NodeSecurity security,
        Links links,
        Optional<GroupsDirectory> disk,
        ExecutorService loops,
        SharedThreads workers,
        Executor background,
        Executor callbacks)
        implements AutoCloseable {
    private static final Logger logger = LoggerFactory.getLogger(RaftGroups.class);

    /** A turn does not wait, but may be long. */
    private static final int MIN_LOOPS = 4;

    static GroupHost of(NodeConfig config) throws NodeException {
        NodeSecurity security = NodeSecurity.of(config);
        String name = config.name();
        Optional<GroupsDirectory> disk = open(config);
        int threads = Math.max(MIN_LOOPS, Runtime.getRuntime().availableProcessors());
        ThreadPoolExecutor loops = new ThreadPoolExecutor(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> new NodeThread(task, "raft-loop-" + name));
        // Later there may be no room for them.
        loops.prestartAllCoreThreads();
        Links links = new Links(name, config.electionTimeout(), security.calls());
        config.members().keySet().forEach(links::addNode);
        return new GroupHost(
                security,
                links,
                disk,
                loops,
                new SharedThreads(task -> new NodeThread(task, "raft-work-" + name)),
                new CallbackThreads("raft-task-" + name),
                new CallbackThreads("raft-callback-" + name));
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
        loops.shutdown();
        try {
            if (disk.isPresent()) {
                disk.get().close();
            }
        } catch (IOException failure) {
            logger.warn("[DISK] the shared log of the groups could not be closed cleanly", failure);
        }
    }
}
