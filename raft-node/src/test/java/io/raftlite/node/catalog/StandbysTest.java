package io.raftlite.node.catalog;

import static io.raftlite.node.catalog.Fixtures.members;
import static io.raftlite.node.catalog.Fixtures.register;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.ConfigurationChange.Add;
import io.raftlite.ConfigurationChange.Remove;
import io.raftlite.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** In a list of members, a capital is a voter and a small letter a learner. The node S has registered as a standby. */
class StandbysTest {
    private static final NodeId S = NodeId.of("S");

    private final Catalog.State state = new Catalog.State(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), 9, 0);

    StandbysTest() {
        state.nodes().put("S", register("S").asStandby());
        state.nodes().put("L", register("L"));
    }

    private GroupEntry group(String kind, String letters) {
        GroupEntry.Membership members = GroupEntry.Membership.of("id", 2, members(letters));
        GroupEntry group = new GroupEntry("orders", "id", kind, new TreeMap<>(), 1, members, Optional.empty());
        state.groups().put("orders", group);
        return group;
    }

    private Standbys inCatalog(String letters) {
        return new Standbys(state, members(letters));
    }

    @Test
    void a_group_adds_the_standby_as_a_learner_once_and_no_other_learner_of_the_catalog() {
        assertThat(inCatalog("ABls").steps(group("store", "AB")))
                .containsExactly(new Add(S, "http://s:1/groups/orders", false));
        assertThat(inCatalog("ABls").steps(group("store", "ABs"))).isEmpty();
    }

    @Test
    void a_standby_gets_no_group_of_a_kind_that_it_lacks() {
        assertThat(inCatalog("ABs").steps(group("other", "AB"))).isEmpty();
    }

    @Test
    void a_standby_first_deletes_its_old_data_of_that_name() {
        state.leftovers().add(new Leftover("orders", "S", 5, Long.MAX_VALUE, 2));

        assertThat(inCatalog("ABs").steps(group("store", "AB"))).isEmpty();
    }

    @Test
    void a_vote_in_the_catalog_ends_the_role_despite_the_mark() {
        Standbys standbys = inCatalog("AS");

        assertThat(standbys.has("S")).isFalse();
        assertThat(standbys.isHost("S")).isTrue();
        assertThat(standbys.steps(group("store", "A"))).isEmpty();
    }

    @Test
    void neither_a_standby_nor_a_learner_that_may_be_one_hosts_new_groups() {
        assertThat(List.of("A", "L", "S", "U"))
                .filteredOn(inCatalog("Alsu")::isHost)
                .containsExactly("A", "L");
    }

    @Test
    void a_standby_is_a_replica_only_where_it_votes() {
        assertThat(inCatalog("ABs").replicas(group("store", "ABs"))).containsExactly("A", "B");
        assertThat(inCatalog("ABs").replicas(group("store", "AS"))).containsExactly("A", "S");
    }

    @Test
    void a_standby_that_has_left_the_catalog_is_removed_before_it_is_forgotten() {
        assertThat(inCatalog("AB").steps(group("store", "ABs"))).containsExactly(new Remove(S));
        assertThat(inCatalog("AB").awaitsRemoval("S")).isTrue();

        assertThat(inCatalog("AB").steps(group("store", "ABS"))).isEmpty();
        assertThat(inCatalog("AB").awaitsRemoval("S")).isFalse();
    }
}
