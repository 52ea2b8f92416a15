package io.raftlite.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.Status;
import io.raftlite.junit.Values;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which copies a node and {@code groups prune} must keep, although the catalog does not list them. */
class UnreportedMemberTest {
    private static final NodeId SELF = NodeId.of("D");
    private static final long REPORTED = 10;

    @ParameterizedTest
    @CsvSource({
        "id, cluster, 0, VOTER,   12, 11, true",
        "id, cluster, 0, LEARNER, 11, 11, true",
        "id, cluster, 0, LEARNER, 11, 10, false",
        "id, cluster, 0, VOTER,    9,  9, false",
        "id, other,   0, VOTER,   12, 12, false",
        "id, other,   1, VOTER,    0,  9, true",
        "old, cluster, 0, VOTER,  12, 12, false"
    })
    void a_copy_is_a_member_if_it_knows_a_later_change_than_the_catalog(
            String id,
            String cluster,
            long recoveries,
            Member.Kind kind,
            long index,
            long commitIndex,
            boolean isMember) {
        Configuration members = new Configuration(
                List.of(
                        Member.of(NodeId.of("A"), "http://a:1", Member.Kind.VOTER),
                        Member.of(SELF, "http://d:1", kind)),
                List.of(),
                recoveries);
        Status status = status(members, index, commitIndex);
        GroupEntry.Membership listed =
                new GroupEntry.Membership("cluster", 0, REPORTED, new TreeMap<>(), new TreeSet<>(), new TreeSet<>());
        GroupEntry group = new GroupEntry("orders", "id", "store", new TreeMap<>(), 1, listed, Optional.empty());
        LocalGroups.Local local =
                new LocalGroups.Local(new GroupFile(id, "store", 1), cluster, Optional.of(status), Optional.empty());

        assertThat(ReconcilePlanner.isUnreportedMember(group, local)).isEqualTo(isMember);
    }

    /** The catalog lists the group at A, and has learned only after the plan that it has left D. */
    @ParameterizedTest
    @CsvSource({"0, A, false", "0, E, true", "1000000005, A, true"})
    void a_recovered_leftover_stays_if_it_has_served_or_is_the_last_copy(long index, String node, boolean stays) {
        Configuration alone =
                new Configuration(List.of(Member.of(SELF, "http://d:1", Member.Kind.VOTER)), List.of(), 1);
        Configuration nodes = Configuration.ofMembers(List.of(
                Member.of(NodeId.of(node), "http://other:1", Member.Kind.VOTER),
                Member.of(SELF, "http://d:1", Member.Kind.VOTER)));
        GroupEntry.Membership listed = GroupEntry.Membership.of(
                "cluster",
                REPORTED,
                Configuration.ofMembers(List.of(Member.of(NodeId.of("A"), "http://a:1", Member.Kind.VOTER))));
        GroupEntry group = new GroupEntry("orders", "id", "store", new TreeMap<>(), 1, listed, Optional.empty());
        LocalGroups.Local local = new LocalGroups.Local(
                new GroupFile("id", "store", 1),
                "recovered",
                Optional.of(status(alone, index, index)),
                Optional.empty());

        assertThat(ReconcilePlanner.awaitsReport(group, local, nodes)).isEqualTo(stays);
    }

    private static Status status(Configuration members, long index, long commitIndex) {
        return Values.of(
                Status.class,
                SELF,
                Status.RoleName.FOLLOWER,
                1,
                NodeId.NONE,
                NodeId.NONE,
                commitIndex,
                commitIndex,
                12,
                12,
                members,
                index,
                EntryId.ZERO,
                1,
                NodeId.NONE,
                false,
                0,
                List.of());
    }
}
