package io.raftlite.node.store;

import io.raftlite.Status;
import io.raftlite.node.api.ServedNode;
import io.raftlite.node.kv.Load;
import io.raftlite.node.kv.Query;
import io.raftlite.node.kv.Reply;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import java.util.concurrent.ExecutionException;

/**
 * Aborts an abandoned {@link Load}, so that its keys do not stay in memory forever. Releases before 1.3 restore with loads, at the
 * leader, so a load that a new leader finds is abandoned. Not thread-safe.
 */
final class AbandonedLoadCleaner {
    private final ServedNode node;

    /** The term in which this node, as leader, found no abandoned load; 0 if it must check again. */
    private long cleanTerm;

    AbandonedLoadCleaner(ServedNode node) {
        this.node = node;
    }

    /**
     * Aborts an abandoned load, if there is one and this node leads; blocks. Returns whether there is none now. The
     * next call retries a failure.
     */
    boolean abandon() {
        Status status = node.status();
        if (status.isLeader() && status.term() != cleanTerm) {
            abandon(status);
        }
        return status.term() == cleanTerm;
    }

    private void abandon(Status status) {
        try {
            Applied found = node.calls().read(Query.load()).get();
            if (found.term() != status.term()) {
                // The load may belong to a restore that has begun since at another leader.
                return;
            }
            long id = Reply.decode(found.result()).version();
            if (id > 0) {
                node.calls().submit(Load.abandon(id), new Origin.Anonymous()).get();
            }
            cleanTerm = status.term();
        } catch (ExecutionException later) {
            cleanTerm = 0;
        } catch (InterruptedException stopNow) {
            cleanTerm = 0;
            Thread.currentThread().interrupt();
        }
    }
}
