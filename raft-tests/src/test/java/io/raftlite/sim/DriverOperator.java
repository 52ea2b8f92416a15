package io.raftlite.sim;

import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.List;
import java.util.Optional;

/** Replaces one member of a {@link DriverCluster} at a time: removes it, starts it with an empty disk, and adds it; or repairs it. It never waits. */
final class DriverOperator {

    private enum Phase {
        IDLE,
        REPAIRING,
        REMOVING,
        ADDING
    }

    private final DriverCluster<Journal, ?> cluster;
    private Phase phase = Phase.IDLE;
    private NodeId member = NodeId.NONE;
    private long lostIncarnation;
    private int completed;

    DriverOperator(DriverCluster<Journal, ?> cluster) {
        this.cluster = cluster;
    }

    boolean isIdle() {
        return phase == Phase.IDLE;
    }

    /** Returns how many members have joined and got their vote. */
    int completed() {
        return completed;
    }

    /** A founder may lose its disk only when the cluster has recorded its incarnation. */
    boolean mayReplace(String id) {
        return isIdle()
                && steadyLeader()
                        .filter(leader -> leader.configuration()
                                .member(NodeId.of(id))
                                .map(known -> known.incarnation() != 0)
                                .orElse(true))
                        .isPresent();
    }

    /** @param isDiskLost whether the successor starts at once, before the old member is removed */
    void replace(String id, boolean isDiskLost) {
        member = NodeId.of(id);
        lostIncarnation = steadyLeader()
                .flatMap(leader -> leader.configuration().member(member))
                .map(Member::incarnation)
                .orElse(Member.NO_DISK);
        phase = isDiskLost && completed % 2 == 0 ? Phase.REPAIRING : Phase.REMOVING;
        if (isDiskLost) {
            startEmpty();
        }
    }

    private void startEmpty() {
        if (cluster.world().servers.containsKey(member)) {
            cluster.wipe(member.value());
        }
        cluster.join(member.value());
    }

    /**
     * Follows the advice for {@code founder-missing}, and returns whether it applied. A founder that has never got an entry votes only
     * after all founders have responded, and a successor that joins does not respond as one.
     */
    boolean startMissingFounder() {
        List<String> empty = cluster.founders().stream()
                .filter(id -> cluster.running().contains(id)
                        && cluster.driver(id).status().lastIndex() == 0)
                .toList();
        if (isIdle() || cluster.leader().isPresent() || empty.size() < 2 || !empty.contains(member.value())) {
            return false;
        }
        cluster.wipe(member.value());
        cluster.start(member.value());
        return true;
    }

    /** Takes the next step, or repeats the last one. */
    void proceed() {
        Status leader = isIdle() ? null : steadyLeader().orElse(null);
        if (leader == null) {
            return;
        }
        boolean isMember = leader.configuration().contains(member);
        if (phase == Phase.REPAIRING && isMember && !admitsNewDisk(leader)) {
            var _ = cluster.driver(leader.self().value()).repair(member);
        } else if (phase == Phase.REMOVING && isMember) {
            request(leader, new ConfigurationChange.Remove(member));
        } else if (phase == Phase.REMOVING) {
            startEmpty();
            phase = Phase.ADDING;
        } else if (!isMember) {
            request(leader, new ConfigurationChange.Add(member, member.value(), true));
        } else if (leader.configuration().isVoter(member)) {
            phase = Phase.IDLE;
            completed++;
        }
    }

    private boolean admitsNewDisk(Status leader) {
        Member recorded = leader.configuration().member(member).orElseThrow();
        return !recorded.isBarred() && recorded.incarnation() != lostIncarnation;
    }

    private void request(Status leader, ConfigurationChange.Step step) {
        var _ = cluster.driver(leader.self().value()).change(ConfigurationChange.of(step));
    }

    /** Returns the leader if its configuration is committed, and no member, running or not, has seen a later term. */
    private Optional<Status> steadyLeader() {
        return cluster.leader()
                .map(id -> cluster.driver(id).status())
                .filter(leader -> leader.commitIndex() >= leader.configurationIndex()
                        && !leader.configuration().isJoint())
                .filter(this::isLatest);
    }

    private boolean isLatest(Status leader) {
        return cluster.world().servers.values().stream()
                .allMatch(server -> server.process()
                                .map(process -> process.status().term())
                                .orElseGet(() -> server.hasDisk()
                                        ? server.storage().durableState().term()
                                        : 0)
                        <= leader.term());
    }
}
