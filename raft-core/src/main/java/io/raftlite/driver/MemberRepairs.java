package io.raftlite.driver;

import io.raftlite.NodeId;
import io.raftlite.RepairStep;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Replica;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Takes both {@linkplain RepairStep steps of a repair} at a leader. The second one must wait until the first has left its joint
 * configuration. That wait ends with the leadership at the latest. Only the thread of the replica calls this class.
 */
final class MemberRepairs {

    /** A repair whose first step is committed. */
    private record Barred(NodeId member, CompletableFuture<Applied> result) {}

    private final ReplicaLoop loop;
    private final List<Barred> waiting = new ArrayList<>();

    MemberRepairs(ReplicaLoop loop) {
        this.loop = loop;
    }

    void begin(Replica replica, NodeId member, CompletableFuture<Applied> result) {
        CompletableFuture<Applied> barred = new CompletableFuture<>();
        var _ = barred.whenComplete((applied, failure) -> {
            if (failure == null) {
                onLoop(result, same -> waiting.add(new Barred(member, result)));
            } else {
                result.completeExceptionally(failure);
            }
        });
        replica.repair(new RepairStep(RepairStep.Kind.BAR, member, 0, /* force= */ false), barred);
    }

    private void onLoop(CompletableFuture<Applied> result, Consumer<Replica> step) {
        loop.request(step, result::completeExceptionally);
    }

    /** Takes the status after a step. A member that no longer leads fails the second step itself. */
    void follow(Status status) {
        boolean isChanging = status.configuration().isJoint() || status.configurationIndex() > status.commitIndex();
        if (waiting.isEmpty() || (isChanging && status.isLeader())) {
            return;
        }
        for (Barred repair : waiting) {
            RepairStep readmit = new RepairStep(RepairStep.Kind.READMIT, repair.member, 0, /* force= */ false);
            onLoop(repair.result, replica -> replica.repair(readmit, repair.result));
        }
        waiting.clear();
    }

    /** Ends the repairs of a member that has stopped. */
    void fail(Throwable cause) {
        waiting.forEach(repair -> repair.result.completeExceptionally(cause));
        waiting.clear();
    }
}
