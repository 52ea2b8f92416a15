package io.raftlite.node.catalog;

import static io.raftlite.node.catalog.FakeCopy.COMMIT_INDEX;
import static io.raftlite.node.catalog.FakeCopy.GROUP;
import static io.raftlite.node.catalog.FakeCopy.LOG_ID;
import static io.raftlite.node.catalog.FakeCopy.copy;
import static io.raftlite.node.catalog.FakeCopy.unfounded;
import static io.raftlite.node.catalog.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.ConfigurationChange.Add;
import io.raftlite.ConfigurationChange.Promote;
import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.CatalogCommand.Deleted;
import io.raftlite.node.catalog.CatalogCommand.Forget;
import io.raftlite.node.catalog.CatalogCommand.Report;
import io.raftlite.node.catalog.CatalogCommand.Shrunk;
import io.raftlite.node.catalog.LocalGroups.Founder;
import io.raftlite.node.catalog.LocalGroups.Inventory;
import io.raftlite.node.catalog.ReconcilePlanner.Change;
import io.raftlite.node.catalog.ReconcilePlanner.Discard;
import io.raftlite.node.catalog.ReconcilePlanner.Drop;
import io.raftlite.node.catalog.ReconcilePlanner.Mark;
import io.raftlite.node.catalog.ReconcilePlanner.Permit;
import io.raftlite.node.catalog.ReconcilePlanner.Resume;
import io.raftlite.node.catalog.ReconcilePlanner.Start;
import io.raftlite.node.catalog.ReconcilePlanner.Step;
import io.raftlite.node.catalog.ReconcilePlanner.Stop;
import io.raftlite.node.catalog.ReconcilePlanner.Submit;
import io.raftlite.node.catalog.ReconcilePlanner.Successors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What the node A does to match the catalog. In a list of members, a capital is a voter and a small letter a learner. */
class ReconcilePlannerTest {
    private static final Leftover DELETED = new Leftover(GROUP, "A", 5, Long.MAX_VALUE, 2);
    private static final Leftover MOVED = new Leftover(GROUP, "A", 5, 10, Integer.MAX_VALUE);
    private static final Submit REGISTER = new Submit(register("A"));
    private static final NodeId D = NodeId.of("D");
    private static final Add ADD_D = new Add(D, "http://d:1/groups/orders", false);

    private final ReconcilePlanner planner = new ReconcilePlanner("raft", "catalog", register("A"));
    private final Inventory here =
            new Inventory(new TreeMap<>(), new TreeSet<>(), new ArrayList<>(), new TreeSet<>(), new TreeSet<>());
    private final Catalog.State state = new Catalog.State(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), 9, 0);
    private FakeCopy catalog = copy("ABCd");
    private long deleteIndex = 5;

    ReconcilePlannerTest() {
        state.nodes().put("A", register("A"));
    }

    @Test
    void a_node_that_matches_the_catalog_does_nothing() {
        list(copy("ABC"));

        assertThat(stepsWith(copy("ABC"))).isEmpty();
        assertThat(stepsWith(copy("ABC").leading())).isEmpty();
    }

    @Test
    void a_node_that_was_removed_from_the_cluster_does_nothing() {
        catalog = copy("BCD");
        state.nodes().clear();

        assertThat(stepsWith(copy("ABC"))).isEmpty();
    }

    @Test
    void a_node_registers_a_fixed_group_only_if_its_name_is_free() {
        here.fixed().addAll(List.of(GROUP, "free"));
        list(copy("BCD"));
        Submit expected = new Submit(register("A").withFixed(List.of("free")));

        assertThat(steps()).containsExactly(expected);
        state.nodes().clear();
        assertThat(steps()).containsExactly(expected);
    }

    @Test
    void a_node_keeps_a_name_that_it_has_registered_first() {
        here.fixed().add(GROUP);
        state.nodes().put("A", register("A").withFixed(List.of(GROUP)));
        list(unfounded("BCD"));

        assertThat(steps()).isEmpty();
    }

    @Test
    void only_the_leader_of_the_catalog_forgets_removed_nodes() {
        state.nodes().put("E", register("E"));
        state.leftovers().add(new Leftover(GROUP, "F", 5, Long.MAX_VALUE, 2));
        assertThat(steps()).isEmpty();

        catalog.leading();
        assertThat(steps()).containsExactly(new Submit(new Forget("E")), new Submit(new Forget("F")));
    }

    @Test
    void a_removed_standby_is_not_forgotten_while_a_group_has_it() {
        catalog.leading();
        state.nodes().put("E", register("E").asStandby());
        list(copy("BCe"));

        assertThat(steps()).isEmpty();
    }

    @Test
    void a_founder_starts_a_new_group_with_all_founders_and_a_permit() {
        list(unfounded("ABC"));

        Start start = start();

        assertThat(start.mayFound()).isTrue();
        assertThat(start.birth().initial().members())
                .extracting(Member::address, Member::kind)
                .containsExactly(
                        tuple("http://a:1/groups/orders", Member.Kind.VOTER),
                        tuple("http://b:1/groups/orders", Member.Kind.VOTER),
                        tuple("http://c:1/groups/orders", Member.Kind.VOTER));
    }

    @Test
    void a_founder_starts_without_a_permit_if_the_log_exists_or_comes_from_a_backup() {
        list(copy("ABC"));
        assertThat(start().mayFound()).isFalse();

        list(unfounded("ABC").firstIndex(GroupEntry.FROM_BACKUP));
        assertThat(start().mayFound()).isFalse();
    }

    @Test
    void a_founder_joins_a_recovered_group_without_a_configuration() {
        list(copy("aB").recovered());

        assertThat(start().birth().initial()).isEqualTo(Configuration.EMPTY);
        assertThat(start().birth().cluster()).isEqualTo("recovered");
    }

    @Test
    void a_founder_gets_its_permit_by_the_rules_for_its_sort_of_group() {
        here.founders().addAll(List.of(new Founder(GROUP, true, false), new Founder("fixed", true, false)));
        here.fixed().add("fixed");
        state.nodes().put("A", register("A").withFixed(List.of("fixed")));
        list(unfounded("ABC"));

        assertThat(stepsWith(unfounded("ABC"))).containsExactly(new Permit(GROUP, true), new Permit("fixed", true));
    }

    @Test
    void a_group_is_not_started_before_the_leftover_with_its_name_is_confirmed() {
        state.leftovers().add(DELETED);
        list(unfounded("ABC"));

        assertThat(steps()).containsExactly(drop(DELETED));
    }

    @Test
    void a_busy_group_is_neither_started_nor_dropped() {
        here.busy().add(GROUP);
        state.leftovers().add(DELETED);
        list(unfounded("ABC"));

        assertThat(steps()).isEmpty();
    }

    @Test
    void a_group_resumes_after_a_full_disk_only_if_it_is_listed_and_no_leftover() {
        here.resumable().add(GROUP);
        list(copy("ABC"));
        assertThat(stepsWith(copy("ABC").stopped())).containsExactly(new Resume(GROUP));
        assertThat(stepsWith(copy("ABC").stopped().id("other"))).isEmpty();

        list(copy("BCD"));
        state.leftovers().add(MOVED);
        assertThat(stepsWith(copy("ABC").stopped())).containsExactly(drop(MOVED));
    }

    @Test
    void a_copy_whose_name_belongs_to_another_group_is_stopped_unless_the_catalog_was_recovered() {
        list(copy("ABC").at(2).id("other"));
        assertThat(stepsWith(copy("ABC").leading())).containsExactly(new Stop(GROUP));

        catalog.recovered();
        assertThat(steps()).isEmpty();
    }

    @Test
    void a_copy_is_kept_if_the_catalog_lacks_its_group_and_has_leftovers_only_for_other_nodes() {
        state.leftovers().add(new Leftover(GROUP, "B", 5, Long.MAX_VALUE, 2));

        assertThat(stepsWith(copy("ABC"))).isEmpty();
    }

    @Test
    void a_node_that_was_forgotten_discards_its_unlisted_copies_before_it_registers() {
        state.nodes().clear();
        assertThat(stepsWith(copy("ABC"))).containsExactly(new Discard(GROUP));

        here.busy().add(GROUP);
        assertThat(steps()).isEmpty();

        here.busy().clear();
        list(copy("ABC"));
        assertThat(steps()).containsExactly(REGISTER);
    }

    @Test
    void an_unregistered_node_discards_nothing_if_no_group_was_ever_deleted() {
        state.nodes().clear();
        deleteIndex = 0;

        assertThat(stepsWith(copy("ABC"))).containsExactly(REGISTER);
    }

    @Test
    void an_unregistered_node_discards_nothing_if_the_catalog_was_recovered() {
        state.nodes().clear();
        catalog.recovered();

        assertThat(stepsWith(copy("ABC"))).containsExactly(REGISTER);
    }

    @Test
    void a_copy_of_a_deleted_group_reports_a_smaller_quorum_before_it_is_dropped() {
        state.leftovers().add(DELETED);

        assertThat(stepsWith(copy("Abc"))).containsExactly(new Submit(new Shrunk(DELETED, 1)));
        assertThat(stepsWith(copy("ABc"))).containsExactly(drop(DELETED));
    }

    @Test
    void a_copy_of_a_deleted_group_that_knows_no_voters_reports_no_quorum() {
        state.leftovers().add(DELETED);

        assertThat(stepsWith(copy(""))).containsExactly(drop(DELETED));
        assertThat(stepsWith(copy("A").stopped())).containsExactly(drop(DELETED));
    }

    @Test
    void a_copy_that_was_moved_away_is_dropped_only_if_a_member_shows_the_same_log() {
        state.leftovers().add(MOVED);
        list(copy("BC"));

        List<Step> steps = stepsWith(copy("ABC").at(8));

        assertThat(steps).singleElement().isInstanceOf(Drop.class);
        Successors successors = ((Drop) steps.get(0)).successors().orElseThrow();
        assertThat(successors.logId()).isEqualTo(LOG_ID);
        assertThat(successors.ports()).containsExactly("http://b:1", "http://c:1");
    }

    @Test
    void no_member_must_show_the_log_of_a_copy_that_is_empty_or_of_a_recovered_cluster() {
        state.leftovers().add(MOVED);
        list(copy("BC"));
        assertThat(stepsWith(copy("ABC").at(0).empty())).containsExactly(drop(MOVED));

        list(copy("BC").recovered());
        assertThat(stepsWith(copy("ABC").at(8).recovered())).containsExactly(drop(MOVED));
    }

    @Test
    void a_leftover_that_is_a_member_again_is_confirmed_and_keeps_its_data() {
        state.leftovers().add(MOVED);
        list(copy("aBC").at(12));

        assertThat(stepsWith(copy("ABC").at(8))).containsExactly(new Submit(new Deleted(MOVED)));
    }

    @Test
    void a_leftover_of_another_group_or_cluster_is_dropped_although_its_node_is_a_member() {
        state.leftovers().add(MOVED);
        list(copy("aBC").at(12));

        assertThat(stepsWith(copy("ABC").id("other"))).containsExactly(drop(MOVED));
        assertThat(stepsWith(copy("ABC").cluster("other"))).containsExactly(drop(MOVED));
    }

    @Test
    void a_leftover_stays_while_it_is_a_member_in_a_later_configuration_than_the_listed_one() {
        state.leftovers().add(MOVED);
        list(copy("BC").at(10));

        assertThat(stepsWith(copy("aBC").at(11))).isEmpty();
        assertThat(stepsWith(copy("aBC").at(10))).singleElement().isInstanceOf(Drop.class);
        assertThat(stepsWith(copy("BCD").at(11))).singleElement().isInstanceOf(Drop.class);
    }

    @Test
    void a_leftover_stays_if_it_may_have_writes_that_the_recovery_of_its_group_lacks() {
        state.leftovers().add(MOVED);
        list(copy("B").recovered());

        assertThat(stepsWith(copy("ABC"))).isEmpty();
        assertThat(stepsWith(copy("ABC").stopped())).isEmpty();
        assertThat(stepsWith(copy("AC").recovered().cluster("another recovery")))
                .isEmpty();
        assertThat(stepsWith(copy("ABC").empty())).containsExactly(drop(MOVED));
    }

    @Test
    void a_leftover_stays_if_a_recovery_has_taken_it_back() {
        state.leftovers().add(MOVED);
        list(copy("BC"));

        assertThat(stepsWith(copy("A").recovered())).isEmpty();
        assertThat(stepsWith(copy("A").recovered().stopped())).isEmpty();
    }

    @Test
    void a_copy_is_an_unreported_member_only_by_a_later_change_of_its_group_that_will_last() {
        GroupEntry listed = copy("BC").entry();
        Predicate<FakeCopy> isUnreported = own -> ReconcilePlanner.isUnreportedMember(listed, own.local());

        assertThat(List.of(
                        copy("aBC").at(COMMIT_INDEX),
                        copy("ABC").at(COMMIT_INDEX + 1),
                        copy("A").recovered()))
                .allMatch(isUnreported);
        assertThat(List.of(
                        copy("aBC").at(COMMIT_INDEX + 1),
                        copy("ABC").at(9),
                        copy("ABC").at(11).cluster("other"),
                        copy("ABC").at(11).id("other")))
                .noneMatch(isUnreported);
    }

    @Test
    void only_a_leader_reports_members_and_only_if_they_are_committed_and_not_joint() {
        list(copy("ABC"));
        FakeCopy changed = copy("AB").at(COMMIT_INDEX);

        assertThat(stepsWith(changed)).isEmpty();
        assertThat(stepsWith(changed.leading())).containsExactly(report(changed));
        assertThat(stepsWith(copy("AB").leading().at(COMMIT_INDEX + 1))).isEmpty();
        assertThat(stepsWith(copy("AB").leading().at(COMMIT_INDEX).joint())).isEmpty();
    }

    @Test
    void a_leader_that_is_behind_the_catalog_neither_reports_nor_continues_a_move() {
        list(copy("ABC").at(12).moving("B", "D"));

        assertThat(stepsWith(copy("ABC").leading())).isEmpty();
    }

    @Test
    void a_leader_reports_a_group_that_the_catalog_lacks_unless_it_was_deleted() {
        GroupEntry withoutFounders = new GroupEntry(
                GROUP, "id", "store", new TreeMap<>(), 1, copy("ABC").entry().members(), Optional.empty());
        assertThat(stepsWith(copy("ABC").leading()))
                .containsExactly(new Submit(new Report(withoutFounders, state.index())));

        state.leftovers().add(new Leftover(GROUP, "B", 5, Long.MAX_VALUE, 2));
        assertThat(steps()).isEmpty();
    }

    @Test
    void a_move_adds_its_target_as_a_learner_then_exchanges_the_two_and_then_reports() {
        assertThat(stepsOfMove("ABC")).containsExactly(change(ADD_D));
        assertThat(stepsOfMove("ABCd")).containsExactly(change(new Remove(NodeId.of("B")), new Promote(D)));
        assertThat(stepsOfMove("ACD")).containsExactly(report(copy("ACD").moving("B", "D")));
    }

    @Test
    void a_move_waits_until_its_target_has_deleted_its_old_data() {
        state.leftovers().add(new Leftover(GROUP, "D", 5, 8, Integer.MAX_VALUE));

        assertThat(stepsOfMove("ABC")).isEmpty();
    }

    @Test
    void a_leader_adds_a_standby_only_to_the_listed_group_and_cluster() {
        catalog.recovered();
        state.nodes().put("D", register("D").asStandby());
        list(copy("ABC"));

        assertThat(stepsWith(copy("ABC").leading())).containsExactly(change(ADD_D));
        assertThat(stepsWith(copy("ABC").leading().id("other"))).isEmpty();
        assertThat(stepsWith(copy("ABC").leading().cluster("other"))).isEmpty();
    }

    @Test
    void a_leader_adds_no_standby_during_a_move_or_while_it_is_behind_the_catalog() {
        state.nodes().put("D", register("D").asStandby());
        list(copy("ABC").moving("B", "E"));
        assertThat(stepsWith(copy("ABC").leading())).isEmpty();

        list(copy("ABC").at(12));
        assertThat(steps()).isEmpty();
    }

    @Test
    void a_listed_copy_gets_a_listing_file_once_for_each_log_of_the_catalog() {
        list(copy("ABC"));
        here.created().put(GROUP, copy("ABC").local());
        assertThat(allSteps())
                .containsExactly(new Mark(
                        GROUP, copy("ABC").local(), new ListingFile("id", "cluster", FakeCopy.CATALOG_LOG, 9, false)));

        here.created().put(GROUP, copy("ABC").listedAt(3).local());
        assertThat(allSteps()).isEmpty();

        catalog.recovered();
        assertThat(allSteps()).singleElement().isInstanceOf(Mark.class);
    }

    @Test
    void an_old_copy_of_a_deleted_group_is_outdated_and_not_reported_unlike_one_from_the_trash() {
        assertThat(stepsWith(copy("A").cluster("id").leading().listedAt(3)))
                .singleElement()
                .isInstanceOf(Mark.class);
        assertThat(stepsWith(copy("A").cluster("id").leading())).singleElement().isInstanceOf(Submit.class);
    }

    @Test
    void a_catalog_that_lags_or_was_recovered_since_excludes_nothing() {
        list(copy("B").at(12));
        assertThat(isExcluded(copy("A").listedAt(9))).isTrue();
        assertThat(isExcluded(copy("A").listedAt(10))).isFalse();

        catalog.recovered();
        assertThat(isExcluded(copy("A").listedAt(9))).isFalse();
        assertThat(isExcluded(copy("A").cluster("id"))).isFalse();
    }

    @Test
    void a_copy_without_a_listing_file_is_excluded_by_a_move_or_another_id_unless_it_was_recovered() {
        for (FakeCopy listed : List.of(copy("B").at(12), copy("ABC").id("other"))) {
            list(listed);

            assertThat(isExcluded(copy("A").cluster("id"))).isTrue();
            assertThat(isExcluded(copy("A").recovered())).isFalse();
        }
    }

    @Test
    void a_higher_index_saves_a_moved_copy_only_beside_a_listed_voter() {
        list(copy("BC").at(12));

        assertThat(isExcluded(copy("ABC").at(11).listedAt(3))).isTrue();
        assertThat(isExcluded(copy("aBC").at(13).listedAt(3))).isFalse();
        assertThat(isExcluded(copy("Ad").at(13).leading().listedAt(3))).isTrue();
    }

    @Test
    void a_rescued_copy_with_the_listed_members_runs_at_a_node_with_another_id() {
        list(copy("A").cluster("id"));
        CatalogView view = CatalogView.of(state, "catalog", catalog.status().configuration(), "http://rescue:1");

        assertThat(view.excludes(GROUP, copy("A").cluster("id").leading().local()))
                .isFalse();
    }

    @Test
    void a_member_is_outdated_only_if_it_leads_alone_in_an_earlier_configuration() {
        list(copy("A").at(12));

        assertThat(isExcluded(copy("Ab").leading().listedAt(3))).isTrue();
        assertThat(List.of(
                        copy("A"),
                        copy("AB").leading(),
                        copy("B").leading(),
                        copy("A").joint().leading(),
                        copy("A").at(12).leading()))
                .noneMatch(own -> isExcluded(own.listedAt(3)));
    }

    @Test
    void a_leftover_is_outdated_only_if_it_serves_by_itself_and_then_awaits_a_repair() {
        state.leftovers().add(MOVED);
        list(copy("B").at(12));

        assertThat(isExcluded(copy("AB").listedAt(3))).isFalse();
        assertThat(isExcluded(copy("A").leading().listedAt(3))).isTrue();
        assertThat(stepsWith(copy("A").outdated())).isEmpty();
    }

    @Test
    void an_outdated_copy_gives_way_only_to_a_new_group_or_to_a_member_without_a_vote() {
        here.resumable().add(GROUP);
        FakeCopy own = copy("A").listedAt(3).outdated();

        for (FakeCopy listed :
                List.of(copy("B"), copy("A"), copy("aB").recovered(), copy("B").id("other"))) {
            list(listed);
            assertThat(stepsWith(own)).isEmpty();
        }
        for (FakeCopy listed : List.of(copy("aB"), copy("A").id("other"))) {
            list(listed);
            assertThat(stepsWith(own)).containsExactly(new Discard(GROUP));
        }
        assertThat(stepsWith(copy("A").outdated())).isEmpty();
    }

    private void list(FakeCopy group) {
        state.groups().put(GROUP, group.entry());
    }

    private boolean isExcluded(FakeCopy own) {
        return stepsWith(own).stream().anyMatch(Mark.class::isInstance);
    }

    /** Leaves out the step that gives a copy its first listing file. */
    private List<Step> steps() {
        return allSteps().stream()
                .filter(step -> !(step instanceof Mark mark) || mark.listing().isOutdated())
                .toList();
    }

    /** Plans for a new state object, as after each command of the catalog. */
    private List<Step> allSteps() {
        Catalog.State read =
                new Catalog.State(state.nodes(), state.groups(), state.leftovers(), state.index(), deleteIndex);
        return planner.steps(read, catalog.status(), here);
    }

    private List<Step> stepsWith(FakeCopy own) {
        here.created().put(GROUP, own.local());
        return steps();
    }

    private List<Step> stepsOfMove(String members) {
        list(copy(members).moving("B", "D"));
        return stepsWith(copy(members).leading());
    }

    private Start start() {
        List<Step> steps = steps();
        assertThat(steps).singleElement().isInstanceOf(Start.class);
        return (Start) steps.get(0);
    }

    private Submit report(FakeCopy group) {
        return new Submit(new Report(group.entry(), state.index()));
    }

    private static Drop drop(Leftover leftover) {
        return new Drop(leftover, Optional.empty());
    }

    private static Change change(ConfigurationChange.Step... steps) {
        return new Change(GROUP, new ConfigurationChange(List.of(steps), 10, false));
    }
}
