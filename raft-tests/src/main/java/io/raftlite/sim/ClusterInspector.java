package io.raftlite.sim;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Inspects all servers of a simulation: finds the leader that a majority follows, and checks whether the members have
 * converged.
 */
final class ClusterInspector {
    private final Map<NodeId, SimServer> servers;
    private final CommittedLog committedLog;

    ClusterInspector(Map<NodeId, SimServer> servers, CommittedLog committedLog) {
        this.servers = servers;
        this.committedLog = committedLog;
    }

    Optional<SimServer> leader() {
        return servers.values().stream()
                .filter(SimServer::isLeader)
                .filter(this::hasMajority)
                .findFirst();
    }

    private boolean hasMajority(SimServer leader) {
        Configuration configuration = leader.status().configuration();
        return hasMajority(leader, configuration.voters())
                && (!configuration.isJoint() || hasMajority(leader, configuration.outgoing()));
    }

    private boolean hasMajority(SimServer leader, List<NodeId> half) {
        return half.stream().filter(voter -> follows(voter, leader)).count() * 2 > half.size();
    }

    private boolean follows(NodeId voter, SimServer leader) {
        SimServer server = servers.get(voter);
        if (server == null
                || !server.isRunning()
                || server.hasOtherDiskThan(leader.status().configuration())) {
            return false;
        }
        Status status = server.status();
        return status.leader().equals(leader.id())
                && status.term() == leader.status().term();
    }

    /** Returns whether a server is a member of the committed configuration with its current disk. */
    private boolean isMember(SimServer server) {
        return committedLog.configuration().contains(server.id())
                && !server.hasOtherDiskThan(committedLog.configuration());
    }

    /**
     * Returns whether there is a leader, no membership change is in flight, and all members have the leader's log. A
     * joining member may wait for its promotion as long as a voter is down, or has lost its disk.
     */
    boolean isConverged() {
        Optional<SimServer> leader = leader();
        Configuration configuration = committedLog.configuration();
        boolean isStable = !configuration.isJoint()
                && (configuration.members().stream()
                                .noneMatch(member -> member.kind() == Member.Kind.JOINING && isPresent(member))
                        || configuration.voters().stream().anyMatch(this::isLost));
        return leader.isPresent()
                && isStable
                && leader.get().status().configurationIndex() == committedLog.configurationIndex()
                && servers.values().stream().filter(this::isMember).allMatch(server -> agrees(server, leader.get()));
    }

    /** Returns whether every member runs, with the disk that the others know, and none waits for its promotion. */
    boolean areAllMembersUp() {
        return committedLog.configuration().members().stream()
                .noneMatch(member -> member.kind() == Member.Kind.JOINING || isLost(member.id()));
    }

    private boolean isPresent(Member member) {
        return servers.containsKey(member.id()) && isMember(servers.get(member.id()));
    }

    private boolean isLost(NodeId voter) {
        SimServer server = servers.get(voter);
        return server == null || !server.isRunning() || !isMember(server);
    }

    private boolean agrees(SimServer server, SimServer leader) {
        Status status = server.status();
        // A jump is committed before any log has reached its target.
        boolean isJumping =
                committedLog.isJumpTarget(committedLog.lastIndex()) && status.lastIndex() < committedLog.lastIndex();
        return !isJumping
                && server.storage().last().equals(leader.storage().last())
                && status.appliedIndex() == status.lastIndex()
                && server.isIdle()
                && status.leader().equals(leader.id());
    }

    /**
     * Checks that a member's state machine is in the state that the committed log gives. Its log needs no check: the
     * last entries are equal, and log matching was checked for each entry.
     */
    void requireAgreement(SimServer server) {
        if (isMember(server)) {
            EntryId last = server.storage().last();
            SafetyChecker.require(
                    last.index() == committedLog.lastIndex() && committedLog.isStateAt(last.index(), server.machine()),
                    () -> server.id() + " has come to another state than the committed commands lead to"
                            + committedLog.compareState(committedLog.lastIndex(), server.machine()));
        }
    }

    /**
     * Returns whether the committed configuration is the latest one in every log, and durable, so that no other can
     * take effect.
     */
    boolean isConfigurationStable() {
        long index = committedLog.configurationIndex();
        return !committedLog.configuration().isJoint()
                && servers.values().stream()
                        .map(SimServer::storage)
                        .allMatch(storage -> storage.durableConfigurationIndex() == index
                                && storage.log().configurationIndex() <= index);
    }

    /** Returns the status of each server, one per line. */
    String text() {
        StringBuilder all = new StringBuilder();
        for (SimServer server : servers.values()) {
            String state = server.isRunning() ? server.status().role().toString() : "down";
            all.append(String.format(Locale.ROOT, "  %s is %s: %s%n", server.id(), state, server.status()));
        }
        return all.append(String.format(Locale.ROOT, "  committed: %s%n", committedLog.configuration()))
                .toString();
    }
}
