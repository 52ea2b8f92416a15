package io.raftlite.explore.bootstrap;

/**
 * One node's copy of a log. Commands are left out: a leader acknowledges a write in each state in which it has a quorum.
 *
 * @param isCommitted false if the copy has only the first entries of a leader that has committed nothing
 * @param voters a set of nodes
 * @param incarnations the recorded incarnation of each node, in four bits; 0 for none
 * @param isRestored whether an operator has restored a backup into it
 */
record Log(int id, boolean isCommitted, int voters, int incarnations, int configurationIndex, boolean isRestored) {

    static Log first(int id, int founders, Node leader) {
        return new Log(id, false, founders, 0, 0, false).with(leader);
    }

    int incarnationOf(Node node) {
        return (incarnations >> (4 * node.index)) & 15;
    }

    /** Returns this log with a node as a voter, and with its present disk. */
    Log with(Node node) {
        if (incarnationOf(node) == node.incarnation) {
            return this;
        }
        int recorded = (incarnations & ~(15 << (4 * node.index))) | (node.incarnation << (4 * node.index));
        return new Log(id, isCommitted, voters | node.bit(), recorded, configurationIndex + 1, isRestored);
    }

    Log committed() {
        return new Log(id, true, voters, incarnations, configurationIndex, isRestored);
    }

    Log restored() {
        return new Log(id, isCommitted, voters, incarnations, configurationIndex, true);
    }

    /** Returns this log after a recovery, which forgets the lost nodes and their incarnations. */
    Log forcedTo(int survivors) {
        int kept = 0;
        for (int node = 0; node < World.MAX_NODES; node++) {
            kept |= ((survivors >> node) & 1) * (15 << (4 * node));
        }
        return new Log(id, true, survivors, incarnations & kept, configurationIndex, isRestored);
    }

    boolean isQuorum(int nodes) {
        return 2 * Integer.bitCount(nodes & voters) > Integer.bitCount(voters);
    }

    @Override
    public String toString() {
        return (isCommitted ? "log " : "first entries of log ") + id + " of " + World.names(voters)
                + (isRestored ? ", restored" : "");
    }
}
