package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.FakeNode;
import org.junit.jupiter.api.Test;

class RecoverCommandTest {

    /** A is back on an empty disk, and B is not. */
    private static final String PLAN = """
        {"plan":"p","staged":false,"lost":["A","B","D"],"survivors":["C"],"restart":["A","C"],"tolerates":0,"groups":[
        {"group":"_catalog","outcome":"recovered","source":"C","members":["C"],"outdated":["A"]},
        {"group":"gone","outcome":"lost","kind":"store","removed":["A","B","D"]}]}\
        """;

    private static String printed() {
        try (FakeNode node = new FakeNode()) {
            node.on("/api/v1/recover", new FakeNode.Response(200, PLAN));
            CliRunner client = new CliRunner(node.url());

            assertThat(client.run("recover", "--lost", "A,B,D"))
                    .as(client.err())
                    .isEqualTo(1);
            return client.out();
        }
    }

    @Test
    void a_lost_group_is_created_again_on_the_lost_nodes_that_are_back_too() {
        assertThat(printed()).contains("--on C,A --restore FILE", "2 of 3 members");
    }

    @Test
    void a_plan_that_a_load_balancer_does_not_deliver_has_no_unknown_outcome() {
        try (FakeNode balancer = new FakeNode()) {
            balancer.on("/api/v1/recover", new FakeNode.Response(503, "No server is available"));
            CliRunner client = new CliRunner(balancer.url());

            assertThat(client.run("--timeout", "1s", "recover", "--lost", "A"))
                    .as(client.err())
                    .isEqualTo(3);
        }
    }

    @Test
    void the_empty_disk_of_a_lost_node_is_no_outdated_copy() {
        assertThat(printed()).doesNotContain("outdated");
    }
}
