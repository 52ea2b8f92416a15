package io.raftlite.node.storage;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.RecoveredState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The changes to a directory when its cluster is recovered from a lost quorum.
 *
 * <p>The remaining nodes compute the same new cluster id independently. The others keep the old one, so the two groups
 * never communicate again.
 */
public final class RecoveryPlan {
    private final IdentityFile before;
    private final QuorumRecovery recovery;
    private final Configuration old;
    private final EntryId last;

    private RecoveryPlan(IdentityFile before, QuorumRecovery recovery, Configuration old, EntryId last) {
        this.before = before;
        this.recovery = recovery;
        this.old = old;
        this.last = last;
    }

    static RecoveryPlan of(
            IdentityFile identity, RecoveredState state, Configuration old, List<NodeId> members, String time) {
        List<NodeId> sorted = members.stream().distinct().sorted().toList();
        NodeId self = identity.birth().self();
        List<Member> voters = new ArrayList<>();
        for (NodeId id : sorted) {
            Member member = old.member(id)
                    .orElseThrow(() -> new IllegalArgumentException("'" + id + "' is not a member; the members are "
                            + old.members().stream().map(Member::id).toList()));
            if (member.isForgetful()) {
                throw new IllegalArgumentException("'" + id + "' has lost a part of its data, so the others refuse it;"
                        + " leave it out, and add it again when the new cluster runs");
            }
            // A node that has replaced a member with its id may not have caught up to that change yet.
            boolean isOwnDisk = id.equals(self) && member.incarnation() != 0;
            voters.add(
                    isOwnDisk
                            ? new Member(id, member.address(), Member.Kind.VOTER, identity.incarnation())
                            : member.as(Member.Kind.VOTER));
        }
        if (!sorted.contains(self)) {
            throw new IllegalArgumentException("this is the directory of " + self + ", which is not among " + sorted
                    + "; recover only the remaining members");
        }
        // A node that joined after a recovery knows of it only from its configuration.
        long done = Math.max(
                old.recoveries(),
                identity.recovery()
                        .map(recovery -> recovery.configuration().recoveries())
                        .orElse(0L));
        requireNew(identity, voters, old);
        Configuration forced = new Configuration(voters, List.of(), done + 1);
        return of(identity, state, old, DirectoryRecovery.clusterId(identity.cluster(), forced), forced, time);
    }

    /** Returns the changes for a new cluster that the planner has chosen. */
    static RecoveryPlan forcing(
            IdentityFile identity, RecoveredState state, String cluster, Configuration forced, String time) {
        return of(identity, state, DirectoryRecovery.latest(state), cluster, forced, time);
    }

    private static RecoveryPlan of(
            IdentityFile identity,
            RecoveredState state,
            Configuration old,
            String cluster,
            Configuration forced,
            String time) {
        EntryId last = DirectoryRecovery.last(state);
        List<String> audit =
                new ArrayList<>(identity.recovery().map(QuorumRecovery::audit).orElse(List.of()));
        Optional<Configuration> pending = DirectoryRecovery.formerOfPending(identity, state);
        if (pending.isEmpty()) {
            // Nobody asks the members that an earlier recovery has left out any more.
            audit.replaceAll(line -> line.replace(QuorumRecovery.UNCHECKED, ""));
        }
        audit.add("time=" + time + " cluster=" + identity.cluster() + " last-index=" + last.index() + " last-term="
                + last.term() + QuorumRecovery.UNCHECKED + " members="
                + old.members().stream().map(member -> member.id().value()).collect(Collectors.joining(",")));
        return new RecoveryPlan(
                identity, new QuorumRecovery(cluster, forced, audit, true, pending.orElse(old)), old, last);
    }

    /** A second run would increase the count, and so give another cluster id than on the nodes where it ran once. */
    private static void requireNew(IdentityFile identity, List<Member> voters, Configuration old) {
        boolean isDone = identity.recovery()
                .filter(recovery ->
                        recovery.configuration().equals(old) && old.members().equals(voters))
                .isPresent();
        if (isDone) {
            throw new IllegalArgumentException("this was done already: the directory belongs to the recovered cluster "
                    + identity.cluster() + "; start the node");
        }
    }

    IdentityFile identity() {
        return new IdentityFile(before.birth(), before.incarnation(), Optional.of(recovery));
    }

    /** Returns the cluster's current id. */
    public String oldCluster() {
        return before.cluster();
    }

    /** Returns the cluster's new id. */
    public String newCluster() {
        return recovery.cluster();
    }

    /** Returns the new configuration; all its members are voters. */
    public Configuration configuration() {
        return recovery.configuration();
    }

    /** Returns the removed members. */
    public List<NodeId> leftBehind() {
        return old.members().stream()
                .map(Member::id)
                .filter(id -> !recovery.configuration().contains(id))
                .toList();
    }

    /** Returns the last entry of this node's log. All entries up to it are kept; later ones on other nodes are lost. */
    public EntryId last() {
        return last;
    }
}
