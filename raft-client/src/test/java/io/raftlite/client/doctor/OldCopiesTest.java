package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.client.ClusterStatus;
import io.raftlite.client.NodeStatus;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code doctor} says after a disk was rolled back to before a change of members, or was lost. */
class OldCopiesTest {
    private static final String OUTDATED = "conditions: [{code: outdated, unready: true}]";

    private final Map<URI, String> responses = new TreeMap<>();
    private final Map<URI, IOException> failures = new TreeMap<>();

    /**
     * Adds nodes with the same committed configuration. Each letter is an id.
     *
     * @param voters a small letter is a member that is barred
     */
    private void nodes(String ids, String voters, long index, String more) {
        String members = voters.chars()
                .mapToObj(id -> "{id: %1$c, name: %1$c, url: 'http://%1$c:1', kind: %2$s}"
                        .formatted(
                                Character.toUpperCase(id),
                                Character.isUpperCase(id) ? "voter" : "joining, incarnation: 9007199254740991"))
                .collect(Collectors.joining(","));
        ids.chars()
                .forEach(id -> respond(
                        Character.toString(id),
                        "{id: %1$c, name: %1$c, logId: 1, role: %2$s, members: [%3$s], configurationIndex: %4$d, commitIndex: %4$d, appliedIndex: %4$d, %5$s}"
                                .formatted(
                                        id,
                                        more.contains("{id: %c}".formatted(id)) ? "leader" : "follower",
                                        members,
                                        index,
                                        more)));
    }

    private void respond(String id, String json) {
        responses.put(
                URI.create("http://" + id + ":1"), JsonParser.parseString(json).toString());
    }

    private ClusterStatus status() {
        return ClusterStatus.of(responses, failures);
    }

    private String doctor() {
        return status().findings().stream()
                .map(finding -> finding.what() + " -> " + finding.adviceForShell())
                .collect(Collectors.joining("\n"))
                .replaceAll(" \\(http://.:1\\)", "");
    }

    @Test
    void two_survivors_that_lead_their_own_recoveries_are_a_split() {
        nodes("B", "B", 9, "term: 3, clusterId: ofB, recoveries: 1, leader: {id: B}");
        nodes("C", "C", 9, "term: 3, clusterId: ofC, recoveries: 1, leader: {id: C}");

        assertThat(doctor())
                .startsWith("the cluster is split: B, C were recovered separately, and each takes writes")
                .contains("stop all sides but one");
    }

    @Test
    void an_old_copy_that_a_removed_member_has_elected_is_named_and_no_other_node_is_given_up() {
        nodes("AC", "ABC", 2, "term: 3, leader: {id: C}");
        nodes("B", "BCD", 9, "term: 3, halted: differs");
        nodes("D", "BCD", 9, "term: 2");

        assertThat(doctor())
                .startsWith("C seems to run on an old copy")
                .endsWith("members repair C")
                .hasLineCount(1);
        assertThat(status().nodes())
                .filteredOn(NodeStatus::voter)
                .extracting(NodeStatus::id)
                .containsExactly("B", "C", "D");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void a_founder_that_leads_beside_its_members_is_named_in_any_term(int term) {
        nodes("A", "A", 1, "foundsAlone: true, leader: {id: A}, term: " + term);
        nodes("BC", "ABC", 9, "term: 3, leader: {id: B}");

        assertThat(doctor())
                .startsWith("A seems to run on an old copy")
                .contains("--join http://B:1")
                .hasLineCount(1);
        assertThat(status().leader().map(NodeStatus::id)).contains("B");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void a_higher_index_does_not_make_the_good_side_the_old_copy(int term) {
        nodes("AE", "AE", 50, "leader: {id: A}, term: " + term);
        nodes("BC", "ABC", 9, "term: 3, leader: {id: B}");

        assertThat(doctor()).contains("one of them runs on an old copy").hasLineCount(1);
    }

    @Test
    void a_configuration_that_is_not_committed_overrules_no_leader() {
        nodes("AB", "ABC", 2, "term: 3, leader: {id: A}");
        nodes("C", "ABCD", 9, "term: 2, commitIndex: 2");

        assertThat(doctor()).startsWith("C does not follow the leader A").hasLineCount(1);
    }

    @Test
    void a_leader_that_has_responded_before_a_change_is_no_old_copy() {
        nodes("A", "ABC", 2, "term: 3, leader: {id: A}");
        nodes("BC", "ABC", 9, "term: 3, leader: {id: A}");

        assertThat(doctor()).isEmpty();
    }

    @Test
    void a_deposed_leader_is_no_old_copy() {
        nodes("A", "ABC", 2, "term: 2, leader: {id: A}");
        nodes("BC", "ABC", 9, "term: 3, leader: {id: B}");

        assertThat(doctor()).startsWith("A does not follow the leader B").hasLineCount(1);
    }

    @Test
    void an_outdated_founder_is_to_join_on_an_empty_directory() {
        nodes("A", "A", 50, "foundsAlone: true, term: 7, leader: {id: A}, " + OUTDATED);
        nodes("BC", "ABC", 9, "term: 3, leader: {id: B}");

        assertThat(doctor())
                .isEqualTo(
                        "A needs a repair: it runs on an old copy, and serves nobody; the copy may hold writes that the group lacks"
                                + " -> stop it, move its data directory aside, start it with --join http://B:1, and run: raft-client members repair A");
    }

    @Test
    void an_outdated_copy_is_no_survivor_of_a_recovery() {
        nodes("A", "ABC", 50, OUTDATED);
        failures.put(URI.create("http://C:1"), new IOException("down"));
        assertThat(doctor()).contains("A runs on an old copy").doesNotContain("recover");

        nodes("B", "ABC", 9, "term: 3");
        assertThat(doctor()).contains("start C; if that is impossible: stop A, and run raft-client recover --lost A,C");
    }

    @Test
    void an_old_copy_does_not_decide_whether_it_votes() {
        nodes("AB", "ABc", 9, "term: 3, leader: {id: A}");
        nodes("C", "ABC", 2, "term: 2");

        assertThat(status().nodes()).extracting(NodeStatus::voter).containsExactly(true, true, false);
    }

    @Test
    void a_group_whose_only_copy_is_closed_as_outdated_is_not_awaited() {
        respond("A", "{status: 503, code: no-group, detail: no, outcome: not-applied}");
        respond("B", "{status: 503, code: no-group, detail: no, outcome: not-applied}");
        respond("C", "{status: 503, code: no-group, detail: no, outcome: not-applied, condition: outdated}");

        assertThat(doctor())
                .startsWith("no node that responds has the current data")
                .containsOnlyOnce("runs on an old copy")
                .doesNotContain("is empty");
    }

    @Test
    void endpoints_without_the_group_are_not_its_lost_voters() {
        respond("A", "{status: 503, code: no-group, detail: no, outcome: not-applied}");
        respond("B", "{status: 503, code: no-group, detail: no, outcome: not-applied}");
        nodes("C", "", 0, "term: 0");

        assertThat(doctor())
                .startsWith("no node that responds has the current data: C is empty")
                .hasLineCount(1);
    }

    @Test
    void two_sides_of_a_recovery_are_named_and_neither_is_given_up() {
        nodes("AC", "ABC", 2, "clusterId: old, term: 3, leader: {id: A}, conditions: [{code: recovered-beside}]");
        nodes("B", "B", 9, "clusterId: new, recoveries: 1, term: 3, leader: {id: B}");

        assertThat(doctor())
                .startsWith("two clusters may take writes: the old one at A, C, and the recovered one at B")
                .contains("recovery.md#undo-a-mistaken-recovery")
                .hasLineCount(1);
        assertThat(status().health()).isEqualTo(ClusterStatus.Health.DEGRADED);
    }

    @Test
    void reinstate_is_advised_only_while_no_recovered_node_responds() {
        nodes("AC", "ABC", 2, "clusterId: old, term: 2, conditions: [{code: left-behind, unready: true}]");
        assertThat(doctor()).contains("stop A, run raft-node reinstate").hasLineCount(1);

        nodes("B", "B", 9, "clusterId: new, recoveries: 1, term: 3, leader: {id: B}");

        assertThat(doctor()).contains("--join").doesNotContain("reinstate");
    }

    @Test
    void a_held_survivor_is_not_taken_for_the_cluster() {
        nodes("A", "ABC", 2, "clusterId: old, term: 3");
        nodes("B", "B", 0, "clusterId: new, recoveries: 1, term: 1003, conditions: [{code: recovery-held}]");

        assertThat(doctor()).startsWith("the recovery of B is held back");
        assertThat(status().nodes()).anyMatch(node -> node.id().equals("A") && node.reachable());
    }

    @Test
    void a_member_that_is_left_behind_beside_a_leader_of_the_previous_release_is_named() {
        nodes("AB", "ABC", 2, "term: 3, leader: {id: A}");
        nodes("C", "ABC", 2, "term: 3, conditions: [{code: left-behind, unready: true}]");

        assertThat(doctor()).contains("C serves nobody", "raft-node reinstate");
    }
}
