package io.raftlite.node.calls;

import io.raftlite.NodeId;
import io.raftlite.RaftException;
import io.raftlite.RepairStep;
import io.raftlite.Status;
import io.raftlite.replica.Applied;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The parts of the node that calls to the leader need. No method blocks. */
public interface CallContext {
    Status status();

    /** Returns false if this node knows no leader, and has no reason to expect one soon. */
    default boolean expectsLeader() {
        return true;
    }

    /** Returns the version of the group, as far as this node knows. */
    default int versionInForce() {
        return 1;
    }

    /** Takes a step of a repair at this node's own replica. It is no {@link Call}, because earlier releases would not know its kind. */
    default CompletableFuture<Applied> repair(RepairStep step) {
        return CompletableFuture.failedFuture(new RaftException.NotLeader(NodeId.NONE));
    }

    /** Completes when the leader differs from {@code known}, or after {@code limit}; never fails. */
    CompletableFuture<Status> awaitLeaderOtherThan(NodeId known, Duration limit);

    /** Returns why only the node itself may submit these bytes, if that is so. */
    Optional<RaftException> refusal(ByteBuffer command);

    /** Executes a call at this node. */
    CompletableFuture<Applied> execute(Call call);

    /** Executes commands and queries at this node, in this order and in one iteration of the event loop. */
    void execute(List<CallRequest> together);

    /**
     * Sends calls to another node, which executes them in this order. The future never fails and contains completed futures:
     * with {@code NotLeader} if the calls did not reach that node, with {@code OutcomeUnknown} if its response was lost.
     */
    CompletableFuture<List<CompletableFuture<Applied>>> send(NodeId leader, List<Call> calls);

    /** Takes the memory for a call of this size from the budget that the groups of the node share, if enough is left. */
    default boolean reserve(long bytes) {
        return true;
    }

    /** Gives back what {@link #reserve} has taken for a call. */
    default void release(long bytes) {}

    /** Called after a transfer that an operator or the program has requested, with its target, which may be none. */
    default void transferred(NodeId former, NodeId target) {}

    /** Returns why calls fail once this node is stopping. */
    RaftException stopped();

    /** Identifies the calling thread, whose commands keep their order. */
    default long threadId() {
        return Thread.currentThread().threadId();
    }

    long nanoTime();

    void later(Duration pause, Runnable task);

    /** Runs a task on this thread: on an I/O thread after it has read all requests that are ready, on any other at once. */
    default void afterReading(Runnable task) {
        task.run();
    }
}
