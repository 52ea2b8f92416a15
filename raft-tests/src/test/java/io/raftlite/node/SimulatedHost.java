package io.raftlite.node;

import io.raftlite.common.SerialExecutor;
import io.raftlite.http.Links;
import io.raftlite.node.engine.GroupScheduler;
import io.raftlite.node.host.NodeHost;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.GroupsDirectory;
import io.raftlite.node.storage.StorageException;
import io.raftlite.node.threads.SharedThreads;
import io.raftlite.sim.jvm.SimLoop;

/** Wires what the groups of a node share as {@link NodeHost} does, but without a port. It runs in a simulated process only. */
public final class SimulatedHost {
    private final GroupsDirectory disk;
    private final SharedThreads workers = new SharedThreads(task -> new Thread(task, "raft-work"));
    private final Links links;
    private final GroupScheduler loop;

    public SimulatedHost(GroupsDirectory disk, Links links) {
        this.disk = disk;
        this.links = links;
        this.loop =
                SimLoop.create(task -> new Thread(task, "raft-loop"), round -> workers.batch(() -> links.batch(round)));
    }

    /** Opens the directory of a group, or creates it. */
    public DataDirectory open(Birth birth) throws StorageException {
        return disk.open(birth.cluster(), birth, birth.cluster(), new SerialExecutor(workers));
    }

    Links links() {
        return links;
    }

    SharedThreads workers() {
        return workers;
    }

    GroupScheduler loop() {
        return loop;
    }
}
