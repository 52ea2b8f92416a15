package io.raftlite.client.doctor;

/** What is wrong with a node that has reported its status. */
enum NodeProblem implements ProblemCode {
    NONE,
    HALTED,
    HEAP_TOO_SMALL,
    MEMORY_FULL,
    MEMORY_NEARLY_FULL,
    /** It belongs to another cluster. */
    FOREIGN,
    /** It has the data of the cluster from before a recovery. */
    LEFT_BEHIND;

    @Override
    public String code() {
        return this == NONE ? "" : ProblemCode.super.code();
    }
}
