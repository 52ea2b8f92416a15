package io.raftlite.node.engine;

import io.raftlite.driver.MemberStorage;
import io.raftlite.http.TokenBucket;
import io.raftlite.node.state.NodeDatabase;
import io.raftlite.node.storage.Birth;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.node.storage.DiskStorage;
import io.raftlite.replica.MemoryStorage;
import java.io.InterruptedIOException;
import java.util.Optional;

/** Where one group keeps its log and its snapshots: a data directory within the node's budgets, or memory. */
record EngineStorage(MemberStorage member, SnapshotStore snapshots) {
    static EngineStorage inMemory(EngineHost host, Birth birth, long incarnation) {
        MemoryStorage memory = new MemoryStorage(host.background());
        return new EngineStorage(
                MemberStorage.inMemory(incarnation, birth.initial(), memory), new MemorySnapshots(memory));
    }

    static EngineStorage onDisk(
            EngineHost host,
            DataDirectory data,
            Optional<NodeDatabase> database,
            TokenBucket snapshotWrites,
            GroupLifecycle lifecycle) {
        data.log().snapshots().throttle(bytes -> take(snapshotWrites, bytes, lifecycle));
        data.log().snapshots().reserveFrom(host.diskBudget());
        SnapshotStore snapshots = database.isPresent()
                ? new DatabaseSnapshots(
                        data.log().snapshots(), database.get(), host.diskBudget(), host.copySlots(), host.background())
                : new DiskSnapshots(data.log().snapshots());
        return new EngineStorage(DiskStorage.of(data), snapshots);
    }

    private static void take(TokenBucket rate, long bytes, GroupLifecycle lifecycle) throws InterruptedIOException {
        if (lifecycle.isStopping()) {
            throw new InterruptedIOException("the node is stopping");
        }
        try {
            rate.take(bytes);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }
}
