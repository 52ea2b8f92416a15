package io.raftlite.node.calls;

import io.raftlite.Status;

/**
 * The limits of a queue.
 *
 * @param unpaced how many requests to another node may be in flight before the next one waits
 * @param maxCalls the maximum number of calls in a request
 * @param capacityFactor multiplies the number of the calls that may wait
 * @param isAnywhere whether any node that knows a leader can execute the calls
 */
record QueueKind(int unpaced, int maxCalls, int capacityFactor, boolean isAnywhere) {
    /** For the commands of a program. Each thread keeps its order. */
    static final QueueKind ORDERED = new QueueKind(1, CallReader.MAX_CALLS, 1, false);
    /** For the commands of many clients. With one request at a time, each would wait for the results of others. */
    static final QueueKind SHARED = new QueueKind(4, CallReader.MAX_CALLS, 4, false);
    /** For calls that may take long: each has its own request and delays no other. */
    static final QueueKind UNBATCHED = new QueueKind(16, 1, 1, false);

    static final QueueKind READS = new QueueKind(0, 0, 1, true);

    boolean isLocal(Status status) {
        return isAnywhere ? !status.leader().isNone() : status.isLeader();
    }
}
