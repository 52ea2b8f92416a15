package io.raftlite.sim;

import io.raftlite.RaftException;
import io.raftlite.replica.Applied;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** The results that clients await from one process. They fail when the process ends, as if the connection broke. */
final class PendingResults {
    private final Map<Long, CompletableFuture<Applied>> open = new TreeMap<>();
    private long requests;

    CompletableFuture<Applied> add() {
        CompletableFuture<Applied> result = new CompletableFuture<>();
        long number = requests++;
        open.put(number, result);
        var _ = result.whenComplete((applied, failure) -> open.remove(number));
        return result;
    }

    /** Fails all pending results with an unknown outcome. */
    void failAll(String reason) {
        List<CompletableFuture<Applied>> pending = new ArrayList<>(open.values());
        open.clear();
        pending.forEach(result -> result.completeExceptionally(new RaftException.OutcomeUnknown(reason)));
    }
}
