package io.raftlite.client.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.NodeStatus;
import io.raftlite.junit.Values;
import java.net.URI;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static NodeStatus up(String name, String role, long applied) {
        return Values.of(
                NodeStatus.class,
                URI.create("http://" + name.toLowerCase(java.util.Locale.ROOT) + ":5000"),
                name,
                name,
                true,
                true,
                "",
                role,
                3,
                applied,
                applied,
                "A",
                "",
                false,
                "");
    }

    private static NodeStatus following(String name, String role, String leaderId) {
        NodeStatus up = up(name, role, 9);
        return Values.of(
                NodeStatus.class, up.url(), name, name, true, true, "", role, 3, 9, 9, leaderId, "", false, "");
    }

    private static NodeStatus down(String name) {
        return NodeStatus.of(UnreachableReason.STOPPED
                .status(URI.create("http://" + name.toLowerCase(java.util.Locale.ROOT) + ":5000"), "connection refused")
                .known(name, name, true));
    }

    private static String verdict(NodeStatus... nodes) {
        return Statuses.judge(nodes).verdict();
    }

    @Test
    void cluster_with_a_leader_and_no_delay_is_healthy() {
        assertThat(verdict(up("A", "leader", 9), up("B", "follower", 9), up("C", "follower", 8)))
                .isEqualTo("healthy: A leads in term 3, all 3 nodes are up to date");
    }

    @Test
    void single_node_is_healthy() {
        assertThat(verdict(up("A", "leader", 9))).isEqualTo("healthy: A leads in term 3, the only node is up to date");
    }

    @Test
    void cluster_without_a_majority_says_what_to_start() {
        assertThat(verdict(up("A", "candidate", 9), down("B"), down("C")))
                .isEqualTo("the quorum is lost: 1 of 3 voters respond, 2 are needed; start B (http://b:5000) and"
                        + " C (http://c:5000); if a node has halted, first fix the cause that its log names");
        assertThat(verdict(up("A", "leader", 9), down("B"), down("C")))
                .startsWith("A leads without a quorum: 1 of 3 voters respond, 2 are needed");
    }

    @Test
    void worst_problem_is_reported_with_the_number_of_others() {
        assertThat(verdict(up("A", "leader", 2_000), up("B", "follower", 766), up("C", "follower", 2_000)))
                .isEqualTo("degraded: A leads in term 3, but B (http://b:5000) is 1234 entries behind; wait; if it does"
                        + " not catch up, check its disk and its network");
        assertThat(verdict(up("A", "leader", 9), up("B", "follower", 9), down("C")))
                .startsWith("degraded: A leads in term 3, but the quorum is at risk: 2 of 3 voters respond")
                .endsWith("; 1 more problem: ClusterAdmin.examine()");
    }

    @Test
    void node_that_does_not_follow_the_leader_is_degraded() {
        NodeStatus leader = up("A", "leader", 9);
        NodeStatus follower = up("B", "follower", 9);

        assertThat(verdict(leader, follower, following("C", "pre-candidate", "")))
                .isEqualTo("degraded: A leads in term 3, but C does not follow the leader A: it is a pre-candidate in"
                        + " term 3; check its connection to A, and read its log");
        assertThat(verdict(leader, follower, following("C", "leader", "C"))).startsWith("degraded: ");
        assertThat(verdict(leader, follower, following("C", "follower", ""))).startsWith("degraded: ");
        assertThat(verdict(leader, follower, following("C", "learner", "A"))).startsWith("healthy: ");
        assertThat(verdict(
                        leader,
                        follower,
                        NodeStatus.of(
                                NodeStatuses.parse(up("C", "follower", 9)).seen("two nodes are named \"C\"", ""))))
                .startsWith("degraded: A leads in term 3, but messages to or from C (http://c:5000) are refused: "
                        + "two nodes are named \"C\"");
    }

    @Test
    void no_node_responds() {
        assertThat(verdict(down("A"))).startsWith("no node responds: A (http://a:5000): connection refused; start");
    }
}
