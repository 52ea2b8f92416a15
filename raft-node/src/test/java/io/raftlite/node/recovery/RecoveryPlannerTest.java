package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.Configuration;
import io.raftlite.ConfigurationChange;
import io.raftlite.EntryId;
import io.raftlite.Member;
import io.raftlite.NodeId;
import io.raftlite.node.catalog.Catalog;
import io.raftlite.node.catalog.CatalogCommand;
import io.raftlite.node.catalog.GroupEntry;
import io.raftlite.node.catalog.Leftover;
import io.raftlite.node.recovery.GroupDecision.Outcome;
import io.raftlite.node.storage.Birth;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes are letters. In a configuration, a capital is a voter and a small letter a learner; a node's incarnation is its letter. */
class RecoveryPlannerTest {

    private static final String GROUP = "orders";

    private final List<Copy> copies = new ArrayList<>();
    private final List<SurvivorReport.Unavailable> unavailable = new ArrayList<>();
    private final List<GroupOrder> staged = new ArrayList<>();
    private final Catalog.State catalog = new Catalog.State(new TreeMap<>(), new TreeMap<>(), new ArrayList<>(), 9, 0);

    private static Configuration configuration(String members, long recoveries) {
        return new Configuration(
                members.chars()
                        .mapToObj(letter -> {
                            String id = Character.toString(Character.toUpperCase(letter));
                            Member.Kind kind = Character.isUpperCase(letter) ? Member.Kind.VOTER : Member.Kind.LEARNER;
                            return new Member(NodeId.of(id), "http://" + id + ":1", kind, id.charAt(0));
                        })
                        .toList(),
                List.of(),
                recoveries);
    }

    private static SortedSet<String> nodes(String letters) {
        return letters.chars().mapToObj(Character::toString).collect(Collectors.toCollection(TreeSet::new));
    }

    private final class Disk {
        private final String node;
        private String group = GROUP;
        private String groupId = "id";
        private String cluster = "old";
        private long incarnation;
        private Configuration members;
        private long configurationIndex = 2;
        private long logId = 1;
        private long databaseIndex;
        private long commitIndex;
        private long term = 1;
        private boolean isPending;

        Disk(String node, String members) {
            this.node = node;
            this.incarnation = node.charAt(0);
            this.members = configuration(members, 0);
        }

        Disk with(Consumer<Disk> change) {
            change.accept(this);
            return this;
        }

        Disk after(GroupDecision decision) {
            cluster = decision.order().cluster();
            members = decision.order().forced().orElseThrow();
            isPending = true;
            return this;
        }

        void endsAt(long index) {
            copies.removeIf(copy -> copy.node().equals(node) && copy.group().equals(group));
            Birth birth = new Birth("raft", cluster, NodeId.of(node), Configuration.EMPTY);
            Copy.Log log = new Copy.Log(
                    new EntryId(index, Math.min(index, 1)), members, configurationIndex, 0, logId, commitIndex, term);
            String id = group.equals(GROUP) ? groupId : "";
            copies.add(new Copy(group, id, birth, "http://" + node + ":1", incarnation, log, databaseIndex, isPending));
        }
    }

    private void list(String id, String members, long index) {
        list(id, members, index, "old", 0);
    }

    private void list(String id, String members, long index, String cluster, long recoveries) {
        SortedMap<String, String> addresses = new TreeMap<>();
        nodes(members).forEach(node -> addresses.put(node, "http://" + node + ":1"));
        GroupEntry.Membership listed =
                new GroupEntry.Membership(cluster, recoveries, index, addresses, nodes(members), new TreeSet<>());
        catalog.groups().put(GROUP, new GroupEntry(GROUP, id, "store", addresses, 1, listed, Optional.empty()));
    }

    private GroupDecision plan(String lost) {
        return plan(lost, lost);
    }

    /** @param down the lost nodes that are not back on an empty disk */
    private GroupDecision plan(String lost, String down) {
        List<SurvivorReport> reports = nodes("ABCDE").stream()
                .filter(node -> !down.contains(node))
                .map(node -> new SurvivorReport(
                        new SurvivorReport.Node(node, node, "http://" + node + ":1"),
                        true,
                        copies.stream().filter(copy -> copy.node().equals(node)).toList(),
                        node.equals("E") ? unavailable : List.of(),
                        Optional.of(catalog),
                        List.of(),
                        staged,
                        Set.of()))
                .toList();
        List<GroupDecision> decisions = RecoveryPlanner.plan(reports, nodes(lost), Set.of());
        return decisions.get(decisions.size() - 1);
    }

    private static String summary(GroupDecision decision) {
        return decision.outcome() + " from=" + decision.source().map(Copy::node).orElse("") + " members="
                + String.join("", decision.members().ids()) + " outdated=" + String.join("", decision.outdated());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            a majority is left to Raft          | A  | B:ABC:2:9 C:ABC:2:7              | KEPT from=B members=BC outdated=
            an empty voter still votes          | A  | B:ABC:2:9 C:ABC:0:0              | KEPT from=B members=BC outdated=
            a sole voter continues              | AB | C:ABC:2:9                        | RECOVERED from=C members=C outdated=
            a standby becomes the cluster       | ABC| D:ABCd:2:9                       | RECOVERED from=D members=D outdated=
            a learner with more entries counts  | AB | C:ABCd:2:7 D:ABCd:2:9            | RECOVERED from=D members=CD outdated=
            an empty learner gets no vote       | AB | C:ABCd:2:9 D::0:0                | RECOVERED from=C members=C outdated=D
            a copy that missed its move ends    | AB | C:ABC:2:5 D:ABD:7:9              | RECOVERED from=D members=D outdated=C
            a lagging copy of a live group ends | A  | B:BDE:7:9 C:ABC:2:5 D:BDE:7:9    | KEPT from=B members=BDE outdated=C
            a removed leader keeps its writes   | AB | C:ABD:7:9 D:ABCd:5:6             | RECOVERED from=C members=CD outdated=
            a removed member is not revived     | ABD| C:ABD:7:7                        | LOST from= members= outdated=C
            """)
    void the_copies_decide(String name, String lost, String disks, String expected) {
        for (String disk : disks.split(" ", -1)) {
            String[] parts = disk.split(":", -1);
            new Disk(parts[0], parts[1])
                    .with(own -> own.configurationIndex = Long.parseLong(parts[2]))
                    .endsAt(Long.parseLong(parts[3]));
        }

        assertThat(summary(plan(lost))).isEqualTo(expected);
    }

    @Test
    void the_catalog_keeps_a_copy_that_missed_its_move_from_being_revived() {
        new Disk("C", "ABC").endsAt(5);
        list("id", "ABD", 7);

        assertThat(summary(plan("ABD"))).isEqualTo("LOST from= members= outdated=C");
    }

    @Test
    void a_copy_that_an_earlier_recovery_has_left_out_is_not_revived_although_its_node_is_listed() {
        new Disk("C", "ABC").with(own -> own.configurationIndex = 8).endsAt(9);
        list("id", "CD", 3, "recovered", 1);

        assertThat(summary(plan("ABD"))).isEqualTo("LOST from= members= outdated=C");
    }

    @Test
    void a_pending_copy_is_not_revived_if_another_recovery_has_served_meanwhile() {
        Disk disk = new Disk("C", "ABC");
        disk.endsAt(9);
        disk.after(plan("AB")).endsAt(9);
        list("id", "CD", 3, "another", 1);

        assertThat(summary(plan("ABD"))).isEqualTo("LOST from= members= outdated=C");
    }

    @Test
    void a_recovered_copy_continues_although_the_catalog_knows_only_the_old_cluster() {
        new Disk("C", "")
                .with(own -> {
                    own.cluster = "recovered";
                    own.members = configuration("CD", 1);
                })
                .endsAt(9);
        list("id", "ABD", 7);

        assertThat(summary(plan("ABD"))).isEqualTo("RECOVERED from=C members=C outdated=");
    }

    @Test
    void nothing_is_chosen_between_two_recovered_clusters() {
        for (String node : nodes("CD")) {
            new Disk(node, "")
                    .with(own -> {
                        own.cluster = "recovered at " + node;
                        own.members = configuration(node, 1);
                    })
                    .endsAt(9);
        }

        assertThat(plan("AB").outcome()).isEqualTo(Outcome.BLOCKED);
    }

    /** The catalog records no incarnations, so the log decides unless the catalog knows a later change. */
    @Test
    void an_earlier_disk_of_a_member_gets_no_vote_although_the_catalog_lists_its_node() {
        new Disk("C", "ABCD").with(own -> own.configurationIndex = 7).endsAt(9);
        new Disk("D", "ABCD").with(own -> own.incarnation = 1).endsAt(4);
        list("id", "ABCD", 7);

        assertThat(summary(plan("AB"))).isEqualTo("RECOVERED from=C members=C outdated=D");
    }

    @Test
    void an_empty_fixed_group_does_not_join_the_run_time_group_with_its_name() {
        new Disk("C", "ABC").endsAt(5);
        new Disk("D", "ABD")
                .with(fixed -> {
                    fixed.groupId = "";
                    fixed.cluster = "fixed";
                })
                .endsAt(0);

        GroupOrder order = plan("AB").order();

        assertThat(order.retired()).containsExactly("old");
        assertThat(order.makesJoin(copies.get(1).birth(), nodes("AB"))).isFalse();
        assertThat(order.makesJoin(copies.get(1).birth(), nodes("AD")))
                .as("as the new disk of a lost founder")
                .isFalse();
    }

    @Test
    void a_copy_that_an_earlier_plan_has_cut_off_needs_a_restart_although_its_group_is_kept() {
        new Disk("B", "ABC").endsAt(5);
        new Disk("C", "ABC").endsAt(5);
        Copy copy = copies.get(0);

        GroupOrder order = plan("A").order();

        assertThat(order.needsRestart(copy.birth(), copy.incarnation(), false, false, nodes("A")))
                .isFalse();
        assertThat(order.needsRestart(copy.birth(), copy.incarnation(), false, true, nodes("A")))
                .isTrue();
    }

    @Test
    void a_copy_that_missed_its_delete_is_not_revived() {
        new Disk("C", "ABC").endsAt(5);
        assertThat(plan("AB").outcome()).isEqualTo(Outcome.RECOVERED);

        catalog.leftovers().add(new Leftover(GROUP, "C", 8, Long.MAX_VALUE, 2));
        assertThat(plan("AB").outcome()).isEqualTo(Outcome.DELETED);

        list("the next one", "AB", 2);
        assertThat(summary(plan("AB"))).isEqualTo("LOST from= members= outdated=C");
    }

    @Test
    void a_wiped_member_makes_no_majority() {
        new Disk("B", "ABC").with(own -> own.incarnation = 1).endsAt(0);
        new Disk("C", "ABC").endsAt(9);

        assertThat(summary(plan("A"))).isEqualTo("RECOVERED from=C members=C outdated=B");
    }

    @Test
    void nothing_is_chosen_between_two_logs() {
        new Disk("C", "ABCDE").endsAt(9);
        new Disk("D", "ABCDE").with(own -> own.logId = 3).endsAt(20);

        assertThat(plan("ABE").outcome()).isEqualTo(Outcome.BLOCKED);
    }

    @Test
    void nothing_is_chosen_between_a_recovered_cluster_and_an_old_majority_and_both_are_named() {
        new Disk("C", "")
                .with(own -> {
                    own.cluster = "recovered";
                    own.members = configuration("C", 1);
                })
                .endsAt(9);
        new Disk("D", "CDE").endsAt(9);
        new Disk("E", "CDE").endsAt(7);

        GroupDecision decision = plan("A");

        assertThat(decision.outcome()).isEqualTo(Outcome.BLOCKED);
        assertThat(decision.note()).contains("[C] have applied an earlier recovery", "[D, E] continue the old cluster");
    }

    @Test
    void a_copy_that_cannot_be_examined_blocks_the_recovery_of_its_group() {
        new Disk("C", "ABCDE").endsAt(9);
        unavailable.add(new SurvivorReport.Unavailable(GROUP, "id", "it has halted"));

        assertThat(plan("ABD").note()).contains("at E, it has halted");
        assertThat(plan("ABD").order().isEmpty()).isTrue();
    }

    @Test
    void a_database_that_is_ahead_of_all_logs_continues_alone() {
        new Disk("C", "ABCde").endsAt(9);
        new Disk("D", "ABCde").with(own -> own.databaseIndex = 12).endsAt(6);

        assertThat(summary(plan("ABE"))).isEqualTo("RECOVERED from=D members=D outdated=C");
    }

    @Test
    void a_longer_log_replaces_a_database_only_if_it_has_the_same_entries() {
        new Disk("C", "ABCde").endsAt(20);
        Disk received = new Disk("D", "ABCde").with(own -> own.databaseIndex = 12);
        received.endsAt(6);
        assertThat(summary(plan("ABE"))).isEqualTo("RECOVERED from=C members=CD outdated=");

        received.with(own -> own.term = 2).endsAt(6);
        assertThat(summary(plan("ABE"))).isEqualTo("RECOVERED from=D members=D outdated=C");

        new Disk("C", "ABCde").with(own -> own.commitIndex = 12).endsAt(20);
        assertThat(summary(plan("ABE"))).isEqualTo("RECOVERED from=C members=CD outdated=");
    }

    @Test
    void a_repetition_finds_the_same_cluster_whichever_survivor_has_applied_the_plan() {
        new Disk("C", "ABCd").endsAt(9);
        new Disk("D", "ABCd").endsAt(7);
        GroupDecision first = plan("AB");

        new Disk("D", "").after(first).endsAt(7);
        assertThat(plan("AB").order()).isEqualTo(first.order());

        new Disk("D", "ABCd").endsAt(7);
        new Disk("C", "").after(first).endsAt(9);
        assertThat(plan("AB").order()).isEqualTo(first.order());
    }

    @Test
    void a_recovered_group_gets_its_next_voter_in_another_zone() {
        for (String node : nodes("BCDE")) {
            catalog.nodes()
                    .put(
                            node,
                            new CatalogCommand.Register(node, node, new TreeSet<>(Set.of("store")))
                                    .inZone(node.equals("E") ? "far" : "near"));
            new Disk(node, "ABCDE").with(disk -> disk.group = Catalog.NAME).endsAt(7);
        }
        list("id", "AB", 2);
        new Disk("B", "AB").endsAt(7);

        assertThat(plan("A").order().spares())
                .extracting(spare -> spare.id().value())
                .containsExactly("E");
    }

    @Test
    void a_plan_whose_survivors_have_not_recorded_each_other_is_replaced() {
        List.of("C", "D").forEach(node -> new Disk(node, "ABCD").endsAt(7));
        GroupDecision first = plan("AB");
        for (String node : List.of("C", "D")) {
            List<Member> known = nodes("CD").stream()
                    .map(id -> new Member(
                            NodeId.of(id),
                            "http://" + id + ":1",
                            Member.Kind.VOTER,
                            id.equals(node) ? id.charAt(0) : 0))
                    .toList();
            long derivedId = 2L * node.charAt(0);
            new Disk(node, "")
                    .after(first)
                    .with(disk -> disk.members = new Configuration(known, List.of(), 1, derivedId))
                    .endsAt(7);
        }

        assertThat(plan("AB").order().retired()).contains(first.order().cluster());
    }

    @Test
    void a_plan_in_which_one_survivor_has_recorded_an_earlier_disk_of_another_is_replaced() {
        List.of("C", "D").forEach(node -> new Disk(node, "ABCD").endsAt(7));
        GroupDecision first = plan("AB");
        new Disk("C", "").after(first).endsAt(7);
        List<Member> present = List.of(
                new Member(NodeId.of("C"), "http://C:1", Member.Kind.VOTER, 'C'),
                new Member(NodeId.of("D"), "http://D:1", Member.Kind.VOTER, 99));
        new Disk("D", "")
                .after(first)
                .with(disk -> {
                    disk.incarnation = 99;
                    disk.members = new Configuration(present, List.of(), 1);
                })
                .endsAt(9);

        GroupOrder second = plan("AB").order();

        assertThat(second.retired()).containsExactly(first.order().cluster());
        assertThat(second.forced().orElseThrow().members()).isEqualTo(present);
    }

    @Test
    void a_plan_whose_first_election_lacks_a_vote_is_replaced() {
        List.of("C", "D", "E").forEach(node -> new Disk(node, "ABCde").endsAt(9));
        GroupDecision first = plan("AB");
        List.of("C", "D").forEach(node -> new Disk(node, "").after(first).endsAt(9));

        GroupDecision second = plan("ABE");

        assertThat(summary(second)).isEqualTo("RECOVERED from=C members=CD outdated=");
        assertThat(second.order().retired()).containsExactly(first.order().cluster());
        assertThat(second.order().forced().orElseThrow().recoveries()).isEqualTo(2);
    }

    @Test
    void a_copy_that_was_recovered_alone_is_retired_if_its_group_lives_elsewhere() {
        new Disk("C", "ABC").endsAt(5);
        GroupDecision alone = plan("AB");
        new Disk("C", "").after(alone).endsAt(5);
        List.of("D", "E").forEach(node -> new Disk(node, "ADE").endsAt(9));

        GroupDecision decision = plan("AB");

        assertThat(summary(decision)).isEqualTo("KEPT from=D members=DE outdated=C");
        assertThat(decision.order().retired()).containsExactly(alone.order().cluster());
    }

    @Test
    void a_deleted_copy_that_was_recovered_alone_is_retired_when_its_successor_is_recovered() {
        new Disk("C", "ABC").endsAt(5);
        GroupDecision alone = plan("AB");
        new Disk("C", "").after(alone).endsAt(5);
        new Disk("D", "ABD").with(own -> own.groupId = "the next one").endsAt(9);
        list("the next one", "ABD", 2);

        GroupDecision decision = plan("AB");

        assertThat(summary(decision)).isEqualTo("RECOVERED from=D members=D outdated=C");
        assertThat(decision.order().retired()).contains(alone.order().cluster());
    }

    @Test
    void survivors_that_have_the_kind_take_the_places_of_the_lost_members() {
        for (String node : nodes("CDE")) {
            new Disk(node, "ABCDE").with(own -> own.group = Catalog.NAME).endsAt(9);
            catalog.nodes()
                    .put(
                            node,
                            new CatalogCommand.Register(
                                    node, node, new TreeSet<>(Set.of(node.equals("D") ? "other" : "store"))));
        }
        new Disk("C", "ABC").endsAt(9);
        list("id", "ABC", 2);

        GroupOrder order = plan("AB").order();

        assertThat(order.nextSteps(configuration("C", 1)))
                .containsExactly(new ConfigurationChange.Add(NodeId.of("E"), "http://E:1", true));
        assertThat(order.nextSteps(configuration("CFG", 1))).isEmpty();
    }

    @Test
    void a_node_whose_copy_is_left_out_becomes_no_spare_unless_that_copy_is_empty() {
        register("CDE", "ABCDE");
        new Disk("C", "ABC").with(own -> own.configurationIndex = 7).endsAt(9);
        new Disk("D", "ABD").endsAt(5);
        new Disk("E", "").endsAt(0);
        list("id", "ABC", 7);

        assertThat(spares(plan("AB"))).containsExactly("E");
    }

    @Test
    void a_standby_becomes_a_spare_only_if_the_catalog_has_lost_its_majority() {
        register("BCDE", "ABCDe");
        nodes("BCD").forEach(node -> new Disk(node, "ABCD").endsAt(9));
        list("id", "ABCD", 2);
        assertThat(spares(plan("A"))).as("an ordinary learner").containsExactly("E");

        catalog.nodes().put("E", catalog.nodes().get("E").asStandby());
        assertThat(spares(plan("A"))).isEmpty();
        assertThat(spares(plan("AB"))).containsExactly("E");
    }

    @Test
    void a_lost_spare_is_removed_if_the_earlier_plan_adds_it_after_the_reports() {
        Configuration withSpare = stageSpareD();

        GroupOrder order = plan("D").order();

        assertThat(order.nextSteps(withSpare)).containsExactly(new ConfigurationChange.Remove(NodeId.of("D")));
        assertThat(order.nextSteps(configuration("BC", 0))).isEmpty();
    }

    @Test
    void a_lost_spare_that_is_a_member_already_is_removed_once() {
        Configuration withSpare = stageSpareD();
        new Disk("B", "").with(own -> own.members = withSpare).endsAt(11);

        assertThat(plan("D").order().nextSteps(withSpare))
                .containsExactly(new ConfigurationChange.Remove(NodeId.of("D")));
    }

    @Test
    void a_lost_spare_is_removed_also_if_its_earlier_disk_is_still_a_member() {
        Configuration withSpare = stageSpareD();
        nodes("BC").forEach(node -> new Disk(node, "BCD").endsAt(10));

        GroupOrder order = plan("D").order();

        assertThat(List.of(configuration("BCD", 0), withSpare))
                .allSatisfy(members -> assertThat(order.nextSteps(members))
                        .containsExactly(new ConfigurationChange.Remove(NodeId.of("D"))));
    }

    @Test
    void a_spare_that_runs_on_a_new_disk_stays_one_when_the_plan_is_repeated() {
        Configuration withSpare = stageSpareD();

        GroupDecision repeated = plan("AD", "A");

        assertThat(spares(repeated)).containsExactly("D");
        assertThat(repeated.order().nextSteps(withSpare)).isEmpty();
    }

    /** Stages a plan that has removed A from B and C, and has yet to add D. Returns the configuration after that step. */
    private Configuration stageSpareD() {
        register("BCD", "BCD");
        nodes("BC").forEach(node -> new Disk(node, "ABC").endsAt(9));
        list("id", "ABC", 2);
        GroupOrder order = plan("A").order();
        staged.add(order);
        nodes("BC").forEach(node -> new Disk(node, "BC").endsAt(10));
        List<Member> members = new ArrayList<>(configuration("BC", 0).members());
        members.addAll(order.spares());
        return Configuration.ofMembers(members);
    }

    /** Gives these nodes the kind of the group, and a copy of the catalog with these members. */
    private void register(String nodes, String members) {
        for (String node : nodes(nodes)) {
            new Disk(node, members).with(own -> own.group = Catalog.NAME).endsAt(9);
            catalog.nodes().put(node, new CatalogCommand.Register(node, node, new TreeSet<>(Set.of("store"))));
        }
    }

    private static List<String> spares(GroupDecision decision) {
        return decision.order().spares().stream()
                .map(spare -> spare.id().value())
                .toList();
    }

    @Test
    void a_new_disk_with_the_id_of_a_lost_member_is_not_removed() {
        new Disk("B", "ABC").endsAt(9);
        new Disk("C", "ABC").endsAt(9);
        GroupOrder order = plan("A").order();
        Configuration rejoined = Configuration.ofMembers(configuration("ABC", 0).members().stream()
                .map(member -> member.boundTo(1))
                .toList());

        assertThat(order.nextSteps(configuration("ABC", 0)))
                .containsExactly(new ConfigurationChange.Remove(NodeId.of("A")));
        assertThat(order.nextSteps(rejoined)).isEmpty();
    }

    @Test
    void a_plan_that_withdraws_another_retires_the_cluster_that_an_empty_node_has_joined() {
        list("id", "ABC", 2);
        new Disk("A", "").with(disk -> disk.cluster = "withdrawn").endsAt(0);
        new Disk("B", "ABC").endsAt(9);
        new Disk("C", "ABC").endsAt(9);

        GroupOrder order = plan("A", "").order();

        assertThat(order.cluster()).isEqualTo("old");
        assertThat(order.retired()).containsExactly("withdrawn");
    }

    @Test
    void nothing_is_decided_while_two_nodes_that_were_recovered_alone_both_run() {
        list("id", "ABC", 2);
        for (String group : List.of(Catalog.NAME, GROUP)) {
            for (String node : List.of("B", "C")) {
                new Disk(node, node)
                        .with(disk -> {
                            disk.group = group;
                            disk.cluster = "of " + node;
                            disk.members = configuration(node, 1);
                            disk.isPending = node.equals("C");
                        })
                        .endsAt(9);
            }
        }

        assertThat(plan("A").outcome()).isEqualTo(GroupDecision.Outcome.BLOCKED);
        assertThat(plan("A").note()).startsWith("[B, C] were recovered separately");
        assertThat(summary(plan("AC"))).startsWith("KEPT from=B");
    }
}
