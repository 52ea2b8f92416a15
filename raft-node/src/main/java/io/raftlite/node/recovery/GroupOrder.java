package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.Member;
import io.raftlite.node.storage.Birth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;

/**
 * What the survivors do about one group. It is stored in a {@link StagedPlan}, so components may only be added at the end.
 *
 * @param cluster the id of the cluster that continues; empty if none does
 * @param retired the ids of the clusters that must not continue at any survivor
 * @param forced the configuration with which the members of a retired cluster continue as {@code cluster}
 * @param removed the lost members of a group that keeps its majority, and the lost spares of its earlier plan
 * @param voters how many voters the group had, if {@code spares} are to restore that number; else 0
 * @param isRunTime whether the catalog has made the group; a fixed group with its name is another one
 */
public record GroupOrder(
        String group,
        String cluster,
        SortedSet<String> retired,
        Optional<Configuration> forced,
        List<Member> removed,
        int voters,
        List<Member> spares,
        boolean isRunTime) {

    /** Returns the configuration that a copy must take, if it is one of those that continue. */
    public Optional<Configuration> forcedOn(Birth copy, long incarnation) {
        return forced.filter(members -> retired.contains(copy.cluster()))
                .filter(members -> members.member(copy.self())
                        .filter(member -> member.incarnation() == 0 || member.incarnation() == incarnation)
                        .isPresent());
    }

    /** Returns whether a copy without entries becomes a new member: its cluster is retired, or it is the new disk of a lost founder. */
    public boolean makesJoin(Birth empty, Set<String> lost) {
        boolean isLostFounder = !isRunTime
                && lost.contains(Copy.nodeOf(empty.self()))
                && !empty.initial().members().isEmpty();
        return !cluster.isEmpty() && (retired.contains(empty.cluster()) || isLostFounder);
    }

    /**
     * Returns whether a restart gives a copy its new cluster, lets it join, or connects it again.
     *
     * @param mayJoin whether the copy is empty, and not of a run-time group
     * @param isIsolated whether this plan or an earlier one has cut the copy off from its peers
     */
    public boolean needsRestart(Birth copy, long incarnation, boolean mayJoin, boolean isIsolated, Set<String> lost) {
        return forcedOn(copy, incarnation).isPresent()
                || (mayJoin && makesJoin(copy, lost))
                || (isIsolated && !retired.contains(copy.cluster()));
    }

    /** Returns the steps of the next change of members; none once the group is as planned. */
    public List<ConfigurationChange.Step> nextSteps(Configuration current) {
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (Member lost : removed) {
            // A new disk may have joined under the id of the lost one.
            current.member(lost.id())
                    .filter(member -> member.incarnation() == lost.incarnation())
                    .ifPresent(member -> steps.add(new ConfigurationChange.Remove(member.id())));
        }
        if (!steps.isEmpty()) {
            return steps;
        }
        long present = current.members().stream()
                .filter(member -> member.kind() != Member.Kind.LEARNER)
                .count();
        spares.stream()
                .filter(spare -> !current.contains(spare.id()))
                .limit(Math.max(0, voters - present))
                .forEach(spare -> steps.add(new ConfigurationChange.Add(spare.id(), spare.address(), true)));
        return steps;
    }

    GroupOrder withSpares(int formerVoters, List<Member> nodes) {
        return new GroupOrder(group, cluster, retired, forced, removed, formerVoters, nodes, isRunTime);
    }

    GroupOrder withRemoved(List<Member> lost) {
        return new GroupOrder(group, cluster, retired, forced, lost, voters, spares, isRunTime);
    }

    boolean isEmpty() {
        return retired.isEmpty() && forced.isEmpty() && removed.isEmpty() && spares.isEmpty();
    }
}
