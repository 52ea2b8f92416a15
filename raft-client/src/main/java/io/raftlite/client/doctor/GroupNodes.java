package io.raftlite.client.doctor;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The nodes of one group, or of a cluster without groups, including those that do not respond. */
record GroupNodes(List<NodeState> all) {

    /** If several nodes claim to lead, this prefers one that responds, and then the highest term. An old copy never counts. */
    Optional<NodeState> leader() {
        return all.stream()
                .filter(node -> node.role().equals(NodeRole.LEADER) && !node.isOutdated())
                .max(Comparator.comparing(NodeState::reachable).thenComparingLong(NodeState::term));
    }

    /** Returns how many entries that the leader has committed are not yet applied on a node; 0 without a leader. */
    long lag(NodeState node) {
        return leader().map(leader ->
                        Math.max(0, leader.own().commitIndex() - node.own().appliedIndex()))
                .orElse(0L);
    }

    List<NodeState> unremoved() {
        return all.stream().filter(node -> !node.isRemoved()).toList();
    }

    GroupNodes map(UnaryOperator<NodeState> change) {
        return new GroupNodes(all.stream().map(change).toList());
    }
}
