package io.raftlite.node.bootstrap;

import io.raftlite.Entry;
import io.raftlite.HardState;
import io.raftlite.NodeId;
import io.raftlite.Ready;
import io.raftlite.SnapshotMeta;
import io.raftlite.node.storage.DataDirectory;
import io.raftlite.replica.Storage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Gives the directory of a stopped node a vote in term 1, as if the node had stopped in its first election. */
final class StoredVote implements Storage.Listener {
    private final CompletableFuture<Long> durable = new CompletableFuture<>();

    private StoredVote() {}

    static void write(Path data, NodeId candidate) throws Exception {
        try (DataDirectory directory =
                DataDirectory.open(data, DataDirectory.birth(data).orElseThrow(), "voter", 1024)) {
            StoredVote vote = new StoredVote();
            directory.log().start(vote);
            directory.log().persist(new Ready.Persist(1, new HardState(1, candidate), 0, 0, List.of()));
            vote.durable.get(1, TimeUnit.MINUTES);
        }
    }

    @Override
    public void persisted(long sequence) {
        durable.complete(sequence);
    }

    @Override
    public void persistFailed(long sequence, Throwable cause) {
        durable.completeExceptionally(cause);
    }

    @Override
    public void loaded(long id, List<Entry> entries) {}

    @Override
    public void loadFailed(long id, Throwable cause) {}

    @Override
    public void saved(SnapshotMeta snapshot, long sizeBytes) {}

    @Override
    public void saveFailed(SnapshotMeta snapshot, Throwable cause) {}
}
