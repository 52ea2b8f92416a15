package io.raftlite.node.catalog;

import static io.raftlite.node.catalog.FakeCopy.GROUP;
import static io.raftlite.node.catalog.FakeCopy.copy;
import static io.raftlite.node.catalog.FakeCopy.unfounded;
import static io.raftlite.node.catalog.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.catalog.LocalGroups.Founder;
import io.raftlite.node.catalog.ReconcilePlanner.Permit;
import io.raftlite.node.catalog.ReconcilePlanner.Refuse;
import io.raftlite.node.catalog.ReconcilePlanner.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** When the node A may found a log. A permit too many makes a second log, and a missing permit a group that never begins. */
class FoundingPlannerTest {
    private static final Founder WAITING = new Founder(GROUP, /* isEmpty= */ true, /* mayFound= */ false);
    private static final Founder PERMITTED = new Founder(GROUP, /* isEmpty= */ true, /* mayFound= */ true);
    private static final Founder WITH_ENTRIES = new Founder(GROUP, /* isEmpty= */ false, /* mayFound= */ false);
    private static final Permit GIVE = new Permit(GROUP, true);
    private static final Permit TAKE = new Permit(GROUP, false);

    private final Catalog.State state = new Catalog.State(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), 9, 0);

    @Test
    void a_founder_of_a_new_group_gets_its_permit_once() {
        list(unfounded("ABC"));

        assertThat(ofCreated(WAITING)).contains(GIVE);
        assertThat(ofCreated(PERMITTED)).isEmpty();
    }

    @Test
    void a_founder_loses_its_permit_once_the_group_has_had_a_leader() {
        list(copy("ABC"));

        assertThat(ofCreated(PERMITTED)).contains(TAKE);
        assertThat(ofCreated(WAITING)).isEmpty();
        assertThat(ofCreated(WITH_ENTRIES)).isEmpty();
    }

    @Test
    void a_founder_of_a_deleted_group_loses_its_permit_even_if_a_new_group_has_the_name() {
        assertThat(ofCreated(PERMITTED)).contains(TAKE);

        list(unfounded("ABC").id("the next one"));
        assertThat(ofCreated(PERMITTED)).contains(TAKE);
    }

    @Test
    void a_group_is_not_founded_while_any_node_has_a_fixed_group_with_its_name() {
        list(unfounded("ABC"));
        registerFixed("D");

        assertThat(ofCreated(WAITING)).isEmpty();
    }

    @Test
    void only_a_founder_with_entries_continues_a_log_in_which_release_1_2_has_appended_no_configuration() {
        list(copy("ABC").at(0));

        assertThat(ofCreated(WITH_ENTRIES)).contains(GIVE);
        assertThat(ofCreated(WAITING)).isEmpty();
    }

    @Test
    void a_recovered_group_is_not_founded_again_although_its_configuration_has_the_index_0() {
        list(copy("ABC").at(0).recovered());

        assertThat(ofCreated(WITH_ENTRIES)).isEmpty();
    }

    @Test
    void only_the_founder_that_has_the_backup_founds_a_group_from_a_backup() {
        list(unfounded("ABC").firstIndex(GroupEntry.FROM_BACKUP));

        assertThat(ofCreated(WAITING, unfounded("ABC").firstIndex(2))).contains(GIVE);
        assertThat(ofCreated(WAITING, unfounded("ABC").firstIndex(1))).isEmpty();
        assertThat(ofCreated(WAITING, unfounded("ABC").stopped())).isEmpty();
    }

    @Test
    void a_fixed_group_gets_its_permit_once_its_own_node_has_registered_the_name() {
        registerFixed("B");
        assertThat(ofFixed(WAITING)).isEmpty();

        state.nodes().put("A", register("A"));
        assertThat(ofFixed(WAITING)).isEmpty();

        registerFixed("A");
        assertThat(ofFixed(WAITING)).contains(GIVE);
    }

    @Test
    void a_fixed_group_is_refused_if_a_group_of_the_catalog_has_its_name() {
        registerFixed("A");
        list(unfounded("BCD"));

        assertThat(ofFixed(WAITING)).containsInstanceOf(Refuse.class);
    }

    @Test
    void a_fixed_group_keeps_its_permit_if_the_name_is_taken_later() {
        registerFixed("A");
        list(unfounded("BCD"));

        assertThat(ofFixed(PERMITTED)).isEmpty();
    }

    @Test
    void a_fixed_group_is_refused_while_a_deleted_group_with_its_name_can_elect_a_leader() {
        registerFixed("A");
        state.leftovers().add(new Leftover(GROUP, "B", 5, Long.MAX_VALUE, 2));
        assertThat(ofFixed(WAITING)).contains(GIVE);

        state.leftovers().add(new Leftover(GROUP, "C", 5, Long.MAX_VALUE, 2));
        assertThat(ofFixed(WAITING)).containsInstanceOf(Refuse.class);
    }

    private void list(FakeCopy group) {
        state.groups().put(GROUP, group.entry());
    }

    private void registerFixed(String node) {
        state.nodes().put(node, register(node).withFixed(List.of(GROUP)));
    }

    private Optional<Step> ofCreated(Founder founder) {
        return ofCreated(founder, unfounded("ABC"));
    }

    private Optional<Step> ofCreated(Founder founder, FakeCopy own) {
        return FoundingPlanner.ofCreated(state, founder, own.local());
    }

    private Optional<Step> ofFixed(Founder founder) {
        return FoundingPlanner.ofFixed(state, founder, "A");
    }
}
