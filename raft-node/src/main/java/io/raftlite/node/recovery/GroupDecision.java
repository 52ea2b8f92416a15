package io.raftlite.node.recovery;

import io.raftlite.Member;
import io.raftlite.health.GroupHealth;
import io.raftlite.node.catalog.GroupEntry;
import java.util.Collection;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * What a recovery makes of one group.
 *
 * @param source the most complete copy among those that continue
 * @param members the nodes that continue, before any spare is added
 * @param former the members before the recovery, as far as the survivors know
 * @param outdated the survivors whose copies do not continue
 * @param note what the operator must know or do; empty if nothing
 */
public record GroupDecision(
        Outcome outcome,
        GroupOrder order,
        Optional<Copy> source,
        Nodes members,
        Nodes former,
        SortedSet<String> outdated,
        String note) {

    public enum Outcome {
        /** The survivors can elect a leader. */
        KEPT,
        /** The survivors continue as a new cluster. */
        RECOVERED,
        /** No surviving member has its data. */
        LOST,
        /** Nothing is decided, because a copy cannot be examined, or because there are two logs. */
        BLOCKED,
        /** The survivors have only copies of a group that was deleted. */
        DELETED
    }

    /** The ids of some nodes, and how many of them vote. */
    public record Nodes(SortedSet<String> ids, int voters) {

        static final Nodes NONE = new Nodes(new TreeSet<>(), 0);

        static Nodes of(Collection<Member> members) {
            SortedSet<String> ids = new TreeSet<>();
            members.forEach(member -> ids.add(Copy.nodeOf(member.id())));
            return new Nodes(ids, (int) members.stream()
                    .filter(member -> member.kind() == Member.Kind.VOTER)
                    .count());
        }

        static Nodes of(GroupEntry.Membership members) {
            return new Nodes(
                    new TreeSet<>(members.addresses().keySet()),
                    members.voters().size());
        }
    }

    public String group() {
        return order.group();
    }

    boolean continues() {
        return outcome == Outcome.KEPT || outcome == Outcome.RECOVERED;
    }

    /** Returns how many voters may fail once the spares have caught up. */
    int tolerates() {
        return GroupHealth.toleranceOf((long) members.voters + order.spares().size());
    }

    GroupDecision with(GroupOrder other) {
        return new GroupDecision(outcome, other, source, members, former, outdated, note);
    }
}
