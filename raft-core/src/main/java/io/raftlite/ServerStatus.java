package io.raftlite;

import java.util.List;

/** The fields of a {@link Status}. Programs cannot name them by position, so a release may add some. */
record ServerStatus(
        NodeId self,
        RoleName role,
        long term,
        NodeId votedFor,
        NodeId leader,
        long commitIndex,
        long appliedIndex,
        long lastIndex,
        long durableIndex,
        Configuration configuration,
        long configurationIndex,
        EntryId snapshot,
        long firstIndex,
        NodeId transferTarget,
        boolean parked,
        long leaderSilenceNanos,
        List<Peer> peers,
        boolean asleep,
        long logId,
        long committedConfigurationIndex)
        implements Status {
    ServerStatus {
        peers = List.copyOf(peers);
    }

    @Override
    public Status after(long nanos) {
        return new ServerStatus(
                self,
                role,
                term,
                votedFor,
                leader,
                commitIndex,
                appliedIndex,
                lastIndex,
                durableIndex,
                configuration,
                configurationIndex,
                snapshot,
                firstIndex,
                transferTarget,
                parked,
                leaderSilenceNanos == Long.MAX_VALUE ? Long.MAX_VALUE : leaderSilenceNanos + nanos,
                peers,
                asleep,
                logId,
                committedConfigurationIndex);
    }

    @Override
    public Status following(NodeId other) {
        return new ServerStatus(
                self,
                role == RoleName.LEARNER ? role : RoleName.FOLLOWER,
                term,
                votedFor,
                other,
                commitIndex,
                appliedIndex,
                lastIndex,
                durableIndex,
                configuration,
                configurationIndex,
                snapshot,
                firstIndex,
                NodeId.NONE,
                parked,
                other.isNone() ? leaderSilenceNanos : 0,
                List.of(),
                false,
                logId,
                committedConfigurationIndex);
    }
}
