package io.raftlite.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.raftlite.client.Examination.Finding;
import io.raftlite.client.FakeNode;
import io.raftlite.client.NodeStatus;
import io.raftlite.client.RaftClient;
import io.raftlite.protocol.ApiRoute;
import org.junit.jupiter.api.Test;

class StatusCollectorTest {
    @Test
    void a_leader_that_is_replaced_between_two_responses_is_no_old_copy() {
        try (FakeNode a = new FakeNode();
                FakeNode b = new FakeNode();
                RaftClient client = FakeNode.connect(a.url())) {
            String before = "term: 1, leader: {id: A}, configurationIndex: 3, commitIndex: 3, members: [%s, %s]"
                    .formatted(member("A", a, "voter"), member("B", b, "learner"));
            String after = "term: 2, leader: {id: B}, configurationIndex: 5, commitIndex: 6, members: [%s]"
                    .formatted(member("B", b, "voter"));
            a.on(ApiRoute.STATUS.path(), status("A", "leader", before), status("A", "follower", after));
            b.on(ApiRoute.STATUS.path(), status("B", "leader", after));

            assertThat(client.admin().status().findings())
                    .extracting(Finding::what)
                    .noneMatch(what -> what.contains("old copy"));
        }
    }

    @Test
    void the_status_tells_what_a_node_has_applied_from_what_it_has_committed() {
        try (FakeNode a = new FakeNode();
                RaftClient client = FakeNode.connect(a.url())) {
            String behind = "term: 1, leader: {id: A}, commitIndex: 9, appliedIndex: 4, members: [%s]"
                    .formatted(member("A", a, "voter"));
            a.on(ApiRoute.STATUS.path(), status("A", "leader", behind));

            assertThat(client.admin().status().nodes())
                    .singleElement()
                    .extracting(NodeStatus::commitIndex, NodeStatus::appliedIndex)
                    .containsExactly(9L, 4L);
        }
    }

    private static String member(String id, FakeNode node, String kind) {
        return "{id: %1$s, name: %1$s, url: '%2$s', kind: %3$s, reachable: true}".formatted(id, node.url(), kind);
    }

    private static FakeNode.Response status(String id, String role, String rest) {
        String json = "{id: %1$s, name: %1$s, role: %2$s, %3$s}".formatted(id, role, rest);
        return new FakeNode.Response(200, JsonParser.parseString(json).toString());
    }
}
