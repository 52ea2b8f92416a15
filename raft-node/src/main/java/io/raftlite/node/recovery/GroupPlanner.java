package io.raftlite.node.recovery;

import io.raftlite.Configuration;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.recovery.GroupDecision.Nodes;
import io.raftlite.node.recovery.GroupDecision.Outcome;
import io.raftlite.node.storage.DirectoryRecovery;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides about one group, from all its surviving copies. Pure.
 *
 * <p>A group whose survivors can elect a leader is left to Raft. Otherwise every member with entries becomes a voter of a new
 * cluster, learners too: they may have writes that the surviving voters lack. The first election there needs all votes, so the most
 * complete log wins. Who is a member is taken from that log, or from the catalog if that knows of a later change:
 *
 * <pre>
 *   A, B   lost
 *   C      {A B C} x                  was down while the group moved from C to D; it is outdated
 *   D      {A B C} x {A B D} y        continues alone. Had D been lost too, only the catalog would keep C from serving x
 * </pre>
 *
 * <p>A <em>pending</em> copy was recovered, but has had no leader since. Its log is still that of the old cluster, and is compared
 * with the others. So a plan that was interrupted is found again, and one that cannot complete is replaced.
 */
final class GroupPlanner {

    /** A pending copy wins a tie, so that a repetition arrives at the members of the first plan. */
    private static final Comparator<Copy> COMPLETENESS = Comparator.comparing(Copy::last)
            .thenComparing(Copy::isPending)
            .thenComparingLong(copy -> copy.configuration().recoveries())
            .thenComparing(Copy::node, Comparator.reverseOrder());

    private final String group;
    private final Optional<GroupEntry> entry;
    private final Set<String> lost;
    private final Set<String> survivors;

    /** All copies with this name. */
    private final List<Copy> all;

    /** The copies that are not of a deleted group. */
    private final List<Copy> copies;

    /** @param isDeleted returns whether a copy is of a group that was deleted */
    GroupPlanner(
            String group,
            Optional<GroupEntry> entry,
            List<Copy> all,
            Predicate<Copy> isDeleted,
            Set<String> lost,
            Set<String> survivors) {
        this.group = group;
        this.entry = entry;
        this.lost = lost;
        this.survivors = survivors;
        this.all = all;
        this.copies = all.stream().filter(isDeleted.negate()).toList();
    }

    /** @param unavailable why copies cannot be examined; any of them may be the most complete one */
    GroupDecision decide(List<String> unavailable) {
        if (copies.isEmpty() && entry.isEmpty() && unavailable.isEmpty()) {
            return ended(Outcome.DELETED, Nodes.NONE);
        }
        List<Copy> current = newestCluster();
        if (isOfTwoLogs(current)) {
            return blocked("the copies at " + nodes(current)
                    + " have different logs; stop the nodes whose data you give up, and" + " name them as lost too");
        }
        List<Copy> rivals = copies.stream()
                .filter(copy -> !copy.isEmpty() && !isIn(copy, current) && canBeElected(copy))
                .toList();
        if (!rivals.isEmpty()) {
            return blocked("the copies at " + nodes(current) + " have applied an earlier recovery, and "
                    + nodes(all.stream().filter(copy -> isIn(copy, rivals)).toList())
                    + " continue the old cluster; each side may have writes that the other lacks; stop the nodes whose"
                    + " data you give up, and name them as lost");
        }
        Optional<Copy> electable = current.stream().filter(this::canBeElected).max(COMPLETENESS);
        if (electable.isPresent()) {
            return kept(electable.get());
        }
        if (!unavailable.isEmpty()) {
            return blocked(String.join("; ", unavailable)
                    + "; start that copy, or move its directory away to give it up; then repeat");
        }
        long recoveries = recoveries(current);
        List<Copy> candidates = copies.stream()
                .filter(copy -> !copy.isEmpty())
                .filter(copy -> isIn(copy, current)
                        || (copy.isPending() && copy.configuration().recoveries() > recoveries))
                .toList();
        return candidates.isEmpty() ? withoutEntries() : recover(candidates);
    }

    /** Returns the copies of the cluster with the most recoveries, among those that have had a leader. */
    private List<Copy> newestCluster() {
        List<Copy> led = copies.stream()
                .filter(copy -> !copy.isEmpty() && !copy.isPending())
                .toList();
        // A member that has joined a recovered cluster begins with the configurations from before the recovery.
        Map<String, Long> byCluster = new TreeMap<>();
        copies.forEach(
                copy -> byCluster.merge(copy.cluster(), copy.configuration().recoveries(), Math::max));
        Function<Copy, Long> count = copy -> byCluster.getOrDefault(copy.cluster(), 0L);
        long most = led.stream().map(count).max(Comparator.naturalOrder()).orElse(0L);
        List<Copy> newest =
                led.stream().filter(copy -> count.apply(copy) == most).toList();
        return copies.stream()
                .filter(copy -> !copy.isEmpty() && isIn(copy, newest))
                .toList();
    }

    private static boolean isIn(Copy copy, List<Copy> cluster) {
        return cluster.stream().anyMatch(other -> other.cluster().equals(copy.cluster()));
    }

    private static long recoveries(List<Copy> some) {
        return some.stream()
                .mapToLong(copy -> copy.configuration().recoveries())
                .max()
                .orElse(0);
    }

    /** One log has one odd id at most, and may have had even ones; see {@link Configuration#logId}. */
    private static boolean isOfTwoLogs(List<Copy> some) {
        return some.stream().map(Copy::cluster).distinct().count() > 1
                || some.stream()
                                .map(copy -> copy.log().committedId())
                                .filter(id -> id % 2 == 1)
                                .distinct()
                                .count()
                        > 1;
    }

    /** Returns whether the survivors would elect a copy under Raft's own rules, in the configuration that this copy has. */
    private boolean canBeElected(Copy candidate) {
        Configuration members = candidate.configuration();
        List<NodeId> votes = copies.stream()
                .filter(copy -> copy.cluster().equals(candidate.cluster()) && copy.isMemberOf(members))
                .filter(copy -> candidate.last().isAtLeastAsUpToDateAs(copy.last()))
                .map(copy -> copy.birth().self())
                .toList();
        return !candidate.isPending()
                && votes.contains(candidate.birth().self())
                && members.isVoter(candidate.birth().self())
                && isMajority(votes, members.voters())
                && (!members.isJoint() || isMajority(votes, members.outgoing()));
    }

    private static <T> boolean isMajority(Collection<T> present, Collection<T> voters) {
        return voters.stream().filter(present::contains).count() > voters.size() / 2;
    }

    private GroupDecision kept(Copy source) {
        List<Member> former = source.configuration().members();
        List<Member> removed = former.stream().filter(this::isLost).toList();
        Nodes members =
                Nodes.of(former.stream().filter(member -> !isLost(member)).toList());
        SortedSet<String> outdated = nodes(all.stream()
                .filter(copy -> !copy.cluster().equals(source.cluster())
                        || !members.ids().contains(copy.node()))
                .toList());
        SortedSet<String> retired = pendingClusters();
        // An empty node may have joined the cluster of a plan that this one withdraws.
        copies.stream()
                .filter(copy -> mayJoin(copy, source))
                .filter(copy -> all.stream()
                        .allMatch(other -> other.isEmpty() || !other.cluster().equals(copy.cluster())))
                .forEach(copy -> retired.add(copy.cluster()));
        GroupOrder order = order(source.cluster(), retired, Optional.empty(), removed);
        SortedSet<String> leftOut = nodes(copies.stream()
                .filter(copy -> !copy.isEmpty()
                        && (!copy.isPending() || copy.isRivalOf(source))
                        && !copy.cluster().equals(source.cluster()))
                .toList());
        String note = leftOut.isEmpty()
                ? ""
                : "an earlier recovery has left out " + leftOut + ", and lacks any write that only they have";
        return new GroupDecision(Outcome.KEPT, order, Optional.of(source), members, Nodes.of(former), outdated, note);
    }

    private boolean isLost(Member member) {
        return lost.contains(Copy.nodeOf(member.id()));
    }

    /** Decides about a group of which no survivor has a command. Its founders may still be about to begin it. */
    private GroupDecision withoutEntries() {
        Optional<Copy> founder = copies.stream()
                .filter(copy -> !copy.configuration().members().isEmpty())
                .findFirst();
        Nodes former = entry.map(known -> Nodes.of(known.members()))
                .or(() -> founder.map(copy -> Nodes.of(copy.configuration().members())))
                .orElse(Nodes.NONE);
        SortedSet<String> left = new TreeSet<>(former.ids());
        left.retainAll(survivors);
        left.removeAll(lost);
        if (entry.filter(GroupEntry::isFounded).isPresent() || !isMajority(left, former.ids())) {
            return ended(Outcome.LOST, former);
        }
        GroupOrder order = order("", pendingClusters(), Optional.empty(), List.of());
        return new GroupDecision(
                Outcome.KEPT,
                order,
                Optional.empty(),
                new Nodes(left, left.size()),
                former,
                new TreeSet<>(),
                "it has no entries yet");
    }

    private GroupDecision recover(List<Copy> candidates) {
        Copy best = candidates.stream().max(COMPLETENESS).orElseThrow();
        Optional<GroupEntry.Membership> later = entry.map(GroupEntry::members).filter(listed -> isAfter(listed, best));
        Nodes former = later.map(Nodes::of)
                .orElseGet(() -> Nodes.of(best.configuration().members()));
        Predicate<Copy> isMember = copy -> later.map(listed -> listed.has(copy.node()) && !isLeftBehind(copy, listed))
                .orElseGet(() -> copy.isMemberOf(best.configuration()));
        if (candidates.stream().noneMatch(isMember)) {
            return ended(Outcome.LOST, former);
        }
        // A member that was removed may have writes that the remaining members lack. A database has only committed
        // ones, so if it is ahead of all logs, it is the most complete copy, and no log can bring the others up to it.
        Optional<Copy> ahead = candidates.stream()
                .filter(copy -> !best.covers(copy))
                .max(Comparator.comparingLong(Copy::databaseIndex));
        boolean isBestNeeded = candidates.stream()
                .filter(isMember)
                .noneMatch(copy -> copy.last().equals(best.last()));
        List<Copy> continuing = ahead.map(List::of)
                .orElseGet(() -> candidates.stream()
                        .filter(copy -> isMember.test(copy) || (isBestNeeded && copy.equals(best)))
                        .toList());
        Copy source =
                ahead.orElseGet(() -> continuing.stream().max(COMPLETENESS).orElseThrow());

        GroupOrder order = forcing(continuing, source);
        SortedSet<String> outdated = nodes(all);
        outdated.removeAll(nodes(continuing));
        Nodes members = new Nodes(nodes(continuing), continuing.size());
        return new GroupDecision(Outcome.RECOVERED, order, Optional.of(source), members, former, outdated, "");
    }

    /**
     * Returns whether the catalog knows a change of members that a copy lacks. A pending copy has dropped its configurations.
     *
     * <p>The catalog records no terms. So a deposed leader with an uncommitted configuration of a higher index looks like a member
     * that was added again. Both count as current: giving up such a member would lose writes that it has.
     */
    static boolean isAfter(GroupEntry.Membership listed, Copy copy) {
        if (copy.isPending()) {
            return listed.index() > copy.last().index() || isLeftBehind(copy, listed);
        }
        long recoveries = copy.configuration().recoveries();
        return listed.recoveries() != recoveries
                ? listed.recoveries() > recoveries
                : listed.index() > copy.log().configurationIndex();
    }

    /** Returns whether the group has continued as another cluster, after a recovery without this copy. */
    private static boolean isLeftBehind(Copy copy, GroupEntry.Membership listed) {
        return !listed.cluster().equals(copy.cluster())
                && listed.recoveries() >= copy.configuration().recoveries();
    }

    private GroupOrder forcing(List<Copy> continuing, Copy source) {
        SortedSet<String> retired = pendingClusters();
        copies.stream()
                .filter(copy -> !copy.isEmpty() || mayJoin(copy, source))
                .forEach(copy -> retired.add(copy.cluster()));
        long done = Math.max(
                recoveries(continuing),
                entry.map(known -> known.members().recoveries()).orElse(0L));
        Optional<Copy> begun = continuing.stream()
                .filter(copy -> copy.isPending() && copy.configuration().recoveries() == done)
                .filter(copy -> Nodes.of(copy.configuration().members()).ids().equals(nodes(continuing)))
                .filter(copy -> continuing.stream().allMatch(other -> canContinueIn(other, copy)))
                .filter(copy -> admitEachOther(continuing, copy))
                .findFirst();
        if (begun.isPresent()) {
            return order(begun.get().cluster(), retired, Optional.of(begun.get().configuration()), List.of());
        }
        List<Member> voters =
                continuing.stream().map(copy -> voter(copy, source)).toList();
        Configuration forced = new Configuration(voters, List.of(), done + 1);
        return order(DirectoryRecovery.clusterId(source.cluster(), forced), retired, Optional.of(forced), List.of());
    }

    /** A fixed group may have begun at a node that has not learned of the run-time group with its name. It must not join that. */
    private static boolean mayJoin(Copy copy, Copy source) {
        return copy.isEmpty() && copy.groupId().isEmpty() == source.groupId().isEmpty();
    }

    private static boolean canContinueIn(Copy copy, Copy pending) {
        return copy.isMemberOf(pending.configuration())
                && (copy.cluster().equals(pending.cluster())
                        || copy.configuration().recoveries()
                                < pending.configuration().recoveries());
    }

    /**
     * A copy that was recovered on its own may have recorded an earlier disk of another survivor, and refuses the present one. Two such
     * copies that have not recorded each other derive different ids, and take those for two logs.
     */
    private static boolean admitEachOther(List<Copy> continuing, Copy begun) {
        Function<Copy, Configuration> members =
                copy -> (copy.cluster().equals(begun.cluster()) ? copy : begun).configuration();
        return continuing.stream()
                .allMatch(copy -> continuing.stream().allMatch(other -> {
                    Configuration own = members.apply(copy);
                    Configuration others = members.apply(other);
                    return other.isMemberOf(own)
                            && (own.logId() == others.logId() || other.isRecordedIn(own) || copy.isRecordedIn(others));
                }));
    }

    private static Member voter(Copy copy, Copy source) {
        NodeId id = copy.birth().self();
        String address = source.configuration().member(id).map(Member::address).orElse(copy.address());
        return new Member(id, address, Member.Kind.VOTER, copy.incarnation());
    }

    private GroupDecision blocked(String note) {
        return blocked(group, note);
    }

    static GroupDecision blocked(String group, String note) {
        GroupOrder nothing =
                new GroupOrder(group, "", new TreeSet<>(), Optional.empty(), List.of(), 0, List.of(), false);
        return new GroupDecision(
                Outcome.BLOCKED, nothing, Optional.empty(), Nodes.NONE, Nodes.NONE, new TreeSet<>(), note);
    }

    private GroupDecision ended(Outcome outcome, Nodes former) {
        GroupOrder order = order("", pendingClusters(), Optional.empty(), List.of());
        return new GroupDecision(outcome, order, Optional.empty(), Nodes.NONE, former, nodes(all), "");
    }

    /** A pending copy needs no other vote than those of its own plan, so it must be stopped if another plan counts. */
    private SortedSet<String> pendingClusters() {
        SortedSet<String> clusters = new TreeSet<>();
        all.stream().filter(Copy::isPending).forEach(copy -> clusters.add(copy.cluster()));
        return clusters;
    }

    private GroupOrder order(
            String cluster, SortedSet<String> retired, Optional<Configuration> forced, List<Member> removed) {
        retired.remove(cluster);
        boolean isRunTime = entry.isPresent()
                || copies.stream()
                        .anyMatch(copy -> !copy.isEmpty() && !copy.groupId().isEmpty());
        return new GroupOrder(group, cluster, retired, forced, removed, 0, List.of(), isRunTime);
    }

    private static SortedSet<String> nodes(List<Copy> some) {
        return some.stream().map(Copy::node).collect(Collectors.toCollection(TreeSet::new));
    }
}
