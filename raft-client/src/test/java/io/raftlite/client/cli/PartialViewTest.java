package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clusters where one endpoint gives a partial view: its node was removed, or is the only reachable one. */
class PartialViewTest {
    private static final FakeNode.Response NOTHING = new FakeNode.Response(200, "{\"items\":[],\"next\":null}");
    private static final FakeNode.Response NO_LEADER = FakeNode.problem(503, "no-leader", "not-applied", true);

    private final FakeNode first = new FakeNode();
    private final FakeNode second = new FakeNode();
    private final URI gone = FakeNode.dead();
    private final CliRunner cli = new CliRunner(first.url());

    @AfterEach
    void close() {
        first.close();
        second.close();
    }

    private static String member(String name, URI url, String kind, URI leader) {
        return "{\"id\":\"%1$s\",\"name\":\"%2$s\",\"url\":\"%1$s\",\"kind\":\"%3$s\",\"leader\":%4$s,\"reachable\":true}"
                .formatted(url, name, kind, url.equals(leader));
    }

    private static String leader(String name, URI url) {
        return "{\"id\":\"%1$s\",\"name\":\"%2$s\",\"url\":\"%1$s\"}".formatted(url, name);
    }

    private static void stubMembers(
            FakeNode node, String name, String role, String leader, int index, String... members) {
        String list = Stream.of(members).collect(Collectors.joining(",", "[", "]"));
        node.on("/api/v1/status", new FakeNode.Response(200, """
            {"id":"%1$s","name":"%2$s","url":"%1$s","clusterId":"c","role":"%3$s","term":4,"leader":%4$s,
            "commitIndex":9,"appliedIndex":9,"configurationIndex":%5$d,"members":%6$s}\
            """.formatted(
                        node.url(), name, role, leader, index, list)));
        FakeNode.Response known = new FakeNode.Response(
                200, "{\"index\":%d,\"leader\":%s,\"members\":%s}".formatted(index, leader, list));
        node.on("/api/v1/members", known).on("/api/v1/cluster", known.ofDisks(FakeNode.DISK));
    }

    /** The first node was removed, and the second one leads alone. */
    private void removeFirst() {
        stubMembers(
                first,
                "A",
                "follower",
                "null",
                4,
                member("A", first.url(), "leaving", second.url()),
                member("B", second.url(), "voter", second.url()),
                member("C", gone, "voter", second.url()));
        stubMembers(
                second, "B", "leader", leader("B", second.url()), 5, member("B", second.url(), "voter", second.url()));
        first.on("/submit", NO_LEADER).on("/api/v1/transfer", NO_LEADER);
        second.on("/submit", FakeNode.ok("OK", 7, 4));
    }

    @Test
    void an_explicit_timeout_lets_a_node_take_longer_than_usual() {
        stubMembers(first, "A", "leader", leader("A", first.url()), 5, member("A", first.url(), "voter", first.url()));
        first.after(Duration.ofMillis(2_200)).timed("/");

        assertThat(cli.run("health", "--timeout", "1m")).isZero();
    }

    @Test
    void removed_node_is_called_so_and_its_old_members_are_not_shown() {
        removeFirst();

        assertThat(cli.run("status")).isZero();

        assertThat(cli.out())
                .containsPattern("\nA +" + first.url() + " +removed ")
                .doesNotContain(gone.toString())
                .contains("degraded: B leads in term 4, but A (" + first.url() + ") was removed, but still runs")
                .contains("raft-client members add " + first.url() + " --url " + first.url());
    }

    @Test
    void removed_node_leads_the_client_to_the_others() {
        removeFirst();

        assertThat(cli.run("members")).isZero();
        assertThat(cli.run("set", "x", "1")).isZero();
        assertThat(cli.run("health", "--all")).isZero();

        assertThat(cli.out())
                .doesNotContain("leaving", gone.toString())
                .contains("1 voter, configuration of index 5", "\nOK\n");
    }

    @Test
    void health_of_all_waits_for_a_member_that_restarts() {
        String[] members = {
            member("A", first.url(), "voter", second.url()),
            member("B", second.url(), "voter", second.url()),
            member("C", gone, "voter", second.url())
        };
        stubMembers(first, "A", "follower", leader("B", second.url()), 4, members);
        stubMembers(second, "B", "leader", leader("B", second.url()), 4, members);

        assertThat(cli.run("health", "--wait", "1m")).isZero();
        assertThat(cli.run("health", "--wait", "1s", "--all")).isEqualTo(3);
    }

    @Test
    void transfer_to_whoever_leads_is_done() {
        removeFirst();
        second.on("/api/v1/transfer", FakeNode.problem(400, "invalid-change", "not-applied", false));

        assertThat(cli.run("transfer", "B")).isZero();
        assertThat(cli.run("transfer", "C")).isEqualTo(5);

        assertThat(cli.out()).isEqualTo("B " + second.url() + " leads in term 4\n");
    }

    @Test
    void member_that_is_added_by_name_gets_its_address_for_an_id_where_all_have() {
        removeFirst();

        assertThat(cli.run("members", "add", "D", "--url", "http://H:1")).isZero();

        assertThat(second.received("/api/v1/members"))
                .extracting(FakeNode.Received::body)
                .contains("{\"change\":\"add\",\"id\":\"http://h:1\",\"url\":\"http://h:1\",\"voter\":true}");
    }

    /** The first node follows B, which leads; neither B nor C can be reached from here. */
    private void hideOthers() {
        URI b = FakeNode.dead();
        URI c = FakeNode.dead();
        stubMembers(
                first,
                "A",
                "follower",
                leader("B", b),
                4,
                member("A", first.url(), "voter", b),
                member("B", b, "voter", b),
                member("C", c, "voter", b));
    }

    @Test
    void one_endpoint_of_a_cluster_that_takes_commands_is_enough() {
        hideOthers();
        first.on("/api/v1/kv", NOTHING);

        for (String command : List.of("health", "status", "doctor", "leader")) {
            assertThat(cli.run(command)).as(command + cli.out()).isZero();
        }

        assertThat(cli.out())
                .contains("healthy: B leads in term 4, and the cluster takes commands, but this program cannot reach B")
                .containsPattern("\nB +http://\\S+ +leader +- ")
                .contains("remark: the cluster takes commands");
    }

    @Test
    void follower_without_the_store_vouches_for_the_leader_that_it_hears() {
        hideOthers();
        first.on("/api/v1/kv", FakeNode.problem(404, "no-such-path", "not-applied", false));

        assertThat(cli.run("health")).as(cli.out()).isZero();
    }

    @Test
    void one_endpoint_of_a_cluster_that_takes_no_commands_is_not_enough() {
        hideOthers();
        first.on("/api/v1/kv", NO_LEADER);

        assertThat(cli.run("health")).isEqualTo(3);
        assertThat(cli.run("status")).isEqualTo(3);
        assertThat(cli.run("doctor")).isEqualTo(1);
    }
}
