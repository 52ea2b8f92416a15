package io.raftlite.replica;

import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.List;

/** The status of a halted server: its log, without a role in the cluster. */
final class HaltedStatus {
    private HaltedStatus() {}

    static Status of(Status last) {
        boolean votes = last.role() != Status.RoleName.LEARNER;
        return new Status(
                last.self(),
                votes ? Status.RoleName.FOLLOWER : Status.RoleName.LEARNER,
                last.term(),
                last.votedFor(),
                NodeId.NONE,
                last.commitIndex(),
                last.appliedIndex(),
                last.lastIndex(),
                last.durableIndex(),
                last.configuration(),
                last.configurationIndex(),
                last.snapshot(),
                last.firstIndex(),
                NodeId.NONE,
                last.parked(),
                last.leaderSilenceNanos(),
                List.of(),
                false,
                last.logId(),
                last.committedConfigurationIndex());
    }
}
