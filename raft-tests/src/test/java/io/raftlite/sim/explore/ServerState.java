package io.raftlite.sim.explore;

import io.raftlite.Clock;
import io.raftlite.Entry;
import io.raftlite.NodeId;
import io.raftlite.Raft;
import io.raftlite.Status;
import java.util.List;

/**
 * The state of one explored server. Its {@link Raft} core is never modified: actions are executed by copies.
 *
 * @param run the number of its restarts
 * @param coreHash the core's own hash of its state
 */
record ServerState(
        NodeId id, int run, Raft core, ManualClock clock, DiskState disk, Status status, long coreHash, long hash) {

    /** The clock of one server, which only actions advance. */
    static final class ManualClock implements Clock {
        private long nanos;

        ManualClock(long nanos) {
            this.nanos = nanos;
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        void advanceTo(long later) {
            nanos = Math.max(nanos, later);
        }
    }

    static ServerState of(NodeId id, int run, Raft core, ManualClock clock, DiskState disk) {
        // Ask for the next deadline, as a real event loop does after each iteration: the call changes the core's state.
        var _ = core.nextDeadlineNanos();
        long coreHash = core.stateHash();
        long hash = Hash.with(Hash.with(disk.hash(), run), coreHash);
        return new ServerState(id, run, core, clock, disk, core.status(), coreHash, hash);
    }

    /** Describes the server in one line. Entries after the bar in its log are not durable. */
    @Override
    public String toString() {
        StringBuilder log = new StringBuilder();
        List<Entry> written = disk.written();
        for (int i = 0; i < written.size(); i++) {
            log.append(i == status.durableIndex() ? "| " : "")
                    .append(written.get(i).term())
                    .append(' ');
        }
        return id + ": " + status.role() + " term " + status.term() + ", voted for " + status.votedFor() + ", commit "
                + status.commitIndex() + ", log " + log + "writes under way: "
                + disk.pending().size();
    }
}
