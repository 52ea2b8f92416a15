package io.raftlite.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange.Promote;
import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.ConfigurationChange.Step;
import io.raftlite.Member;
import io.raftlite.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the leader of a group does about a move whose target is a member already. */
class MoveStepsTest {
    private static final NodeId SOURCE = NodeId.of("B");
    private static final NodeId TARGET = NodeId.of("D");

    @Test
    void a_move_keeps_its_source_if_a_recovery_has_made_the_target_a_voter() {
        assertThat(nextChange(1, Member.Kind.VOTER)).isEmpty();
    }

    @Test
    void a_later_move_of_a_recovered_group_exchanges_the_two_in_one_change() {
        assertThat(nextChange(1, Member.Kind.LEARNER)).contains(List.of(new Remove(SOURCE), new Promote(TARGET)));
    }

    @Test
    void a_move_ends_if_an_operator_has_promoted_the_target() {
        assertThat(nextChange(0, Member.Kind.VOTER)).contains(List.of(new Remove(SOURCE)));
    }

    private static Optional<List<Step>> nextChange(long recoveries, Member.Kind target) {
        Configuration members = new Configuration(
                List.of(Member.of(SOURCE, "http://b:1", Member.Kind.VOTER), Member.of(TARGET, "http://d:1", target)),
                List.of(),
                recoveries);
        GroupEntry.Move move = new GroupEntry.Move(SOURCE.value(), TARGET.value());
        GroupEntry group = new GroupEntry(
                "orders",
                "id",
                "store",
                new TreeMap<>(),
                1,
                GroupEntry.Membership.of("cluster", 10, members),
                Optional.of(move));
        return ReconcilePlanner.nextChange(new Catalog(() -> {}).state(), members, group, move);
    }
}
