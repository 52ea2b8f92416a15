package io.raftlite.node.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.catalog.CatalogCommand.Create;
import io.raftlite.node.catalog.CatalogCommand.Delete;
import io.raftlite.node.catalog.CatalogCommand.Deleted;
import io.raftlite.node.catalog.CatalogCommand.Move;
import io.raftlite.node.catalog.CatalogCommand.Shrunk;
import io.raftlite.node.catalog.GroupEntry.Membership;
import io.raftlite.replica.ApplyContext;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CatalogTest {
    private final Catalog catalog = new Catalog(() -> {});
    private long index;

    private String apply(CatalogCommand command) {
        return catalog.results()
                .decode(catalog.apply(
                        new ApplyContext(++index, 0, 5), catalog.commands().encode(command)));
    }

    private static GroupEntry group(String name, String id, String... nodes) {
        SortedMap<String, String> founders = new TreeMap<>();
        List.of(nodes).forEach(node -> founders.put(node, "http://" + node));
        TreeSet<String> ids = new TreeSet<>(founders.keySet());
        return new GroupEntry(
                name, id, "sum", founders, 1, new Membership(id, 0, -1, founders, ids, ids), Optional.empty());
    }

    private Leftover leftover(String node) {
        return catalog.state().leftovers().stream()
                .filter(leftover -> leftover.node().equals(node))
                .findFirst()
                .orElseThrow();
    }

    private void fill(int groups, int nodes) {
        SortedMap<String, GroupEntry> all = new TreeMap<>();
        for (int i = 0; i < groups; i++) {
            all.put("g" + i, group("g" + i, "id", "N" + i % nodes));
        }
        catalog.restore(new Catalog.State(new TreeMap<>(), all, List.of(), 0, 0));
    }

    @Test
    void a_name_is_free_again_when_its_deleted_group_has_no_quorum() {
        apply(new Create(group("x", "old", "A", "B", "C")));
        apply(new Delete("x", "old"));
        apply(new Deleted(leftover("A")));

        assertThat(apply(new Create(group("x", "new", "A")))).contains("may still run on [B, C]");
        apply(new Deleted(leftover("B")));
        assertThat(apply(new Create(group("x", "new", "A")))).isEmpty();
    }

    @Test
    void leftovers_of_two_deleted_groups_with_one_name_make_no_quorum_together() {
        for (String down : List.of("C", "D")) {
            apply(new Create(group("x", down, "A", "B", down)));
            apply(new Delete("x", down));
            apply(new Deleted(leftover("A")));
            apply(new Deleted(leftover("B")));
        }

        assertThat(catalog.state().leftovers()).hasSize(2);
        assertThat(catalog.state().mayServeDeleted("x")).isFalse();
    }

    @Test
    void a_delete_waits_for_the_last_node_of_a_group_that_has_shrunk_to_one_voter() {
        apply(new Create(group("x", "id", "A", "B")));
        apply(new Delete("x", "id"));
        Leftover before = leftover("A");

        apply(new Shrunk(leftover("B"), 1));
        apply(new Deleted(leftover("B")));

        assertThat(catalog.state().mayServeDeleted("x")).isTrue();
        apply(new Deleted(before));
        assertThat(catalog.state().leftovers()).isEmpty();
    }

    @Test
    void a_late_delete_leaves_a_new_group_with_the_same_name() {
        apply(new Create(group("x", "new", "A")));

        apply(new Delete("x", "old"));

        assertThat(catalog.state().groups()).containsOnlyKeys("x");
    }

    @Test
    void a_full_node_takes_no_group_until_it_has_deleted_one() {
        fill(Catalog.MAX_GROUPS_PER_NODE, 1);
        apply(new Create(group("x", "id", "A")));
        apply(new Delete("g0", "id"));

        assertThat(apply(new Create(group("y", "id", "N0")))).contains("N0 has 2000 groups, which is the limit");
        assertThat(apply(new Move("x", "A", "N0"))).contains("N0 has 2000 groups, which is the limit");
        apply(new Deleted(leftover("N0")));
        assertThat(apply(new Move("x", "A", "N0"))).isEmpty();
    }

    @Test
    void a_full_cluster_takes_no_group() {
        fill(Catalog.MAX_GROUPS - 1, 10);

        assertThat(apply(new Create(group("x", "id", "A")))).isEmpty();
        assertThat(apply(new Create(group("y", "id", "A")))).contains("10000 groups, which is the limit");
    }
}
