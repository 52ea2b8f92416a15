package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.recovery.GroupDecision.Outcome;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Holds the plan of a recovery against the protocol itself, after random disasters. {@code -Draft.first=SEED} gives other ones. */
class RecoveryPropertiesTest {

    private static final long FIRST = Long.getLong("raft.first", 1);
    private static final int SEEDS = Integer.getInteger("raft.planner.seeds", 300);

    @Test
    void a_group_is_left_to_raft_only_if_that_elects_a_leader_and_no_plan_drops_an_entry() {
        System.out.println("seeds " + FIRST + " to " + (FIRST + SEEDS - 1));
        Set<Outcome> outcomes = EnumSet.noneOf(Outcome.class);
        for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
            SurvivingLogs survivors = new SurvivingLogs(seed);
            try {
                if (!survivors.copies().isEmpty()) {
                    outcomes.add(check(survivors));
                }
            } catch (AssertionError | RuntimeException failure) {
                throw new AssertionError(
                        survivors + "; replay it with -Dtest=RecoveryPropertiesTest -Draft.first=" + seed, failure);
            }
        }
        assertThat(outcomes).contains(Outcome.KEPT, Outcome.RECOVERED);
    }

    private static Outcome check(SurvivingLogs survivors) {
        List<Copy> copies = survivors.copies();
        List<SurvivorReport> reports =
                copies.stream().map(RecoveryPropertiesTest::report).toList();
        GroupDecision plan =
                RecoveryPlanner.plan(reports, survivors.lost(), Set.of()).get(0);
        Copy longest = copies.stream().max(Comparator.comparing(Copy::last)).orElseThrow();

        switch (plan.outcome()) {
            case KEPT ->
                assertThat(survivors.electLeader())
                        .as("the leader of a kept group")
                        .isPresent();
            case RECOVERED -> {
                assertThat(plan.source().orElseThrow().last()).isEqualTo(longest.last());
                assertThat(plan.members().ids())
                        .contains(plan.source().orElseThrow().node());
                assertThat(plan.order().forced().orElseThrow().voters())
                        .as("a member with entries has a vote")
                        .containsAll(membersOf(longest, copies).stream()
                                .map(copy -> copy.birth().self())
                                .toList());
            }
            case LOST ->
                assertThat(membersOf(longest, copies))
                        .as("members of a lost group")
                        .isEmpty();
            default -> throw new AssertionError("the copies of one log get the plan " + plan);
        }
        return plan.outcome();
    }

    private static List<Copy> membersOf(Copy longest, List<Copy> copies) {
        return copies.stream()
                .filter(copy -> longest.configuration().contains(copy.birth().self()))
                .toList();
    }

    private static SurvivorReport report(Copy copy) {
        SurvivorReport.Node self = new SurvivorReport.Node(copy.node(), copy.node(), copy.address());
        return new SurvivorReport(
                self, true, List.of(copy), List.of(), Optional.empty(), List.of(), List.of(), Set.of());
    }
}
