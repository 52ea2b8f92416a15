package io.raftlite.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.calls.LeaderCaller;
import io.raftlite.client.http.ClientRequest;
import io.raftlite.client.http.Endpoints;
import io.raftlite.protocol.ApiRoute;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeaderCallerTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ClientRequest REQUEST = ClientRequest.get(ApiRoute.KEYS);

    private final FakeNode first = node();
    private final FakeNode second = node();
    private final FakeNode third = node();

    private static FakeNode node() {
        return new FakeNode().on("/api/v1/kv", new FakeNode.Response(200, "{\"items\":[]}"));
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        third.close();
    }

    @Test
    void members_that_replace_all_known_ones_are_learned_from_those_before() throws Exception {
        first.status("A", "leader", 3, 9, List.of(first.url(), second.url()));
        second.status("B", "leader", 4, 9, List.of(second.url(), third.url()));
        third.status("C", "leader", 5, 9, List.of(third.url()));
        try (Handles handles = new Handles(LIMIT, first.url())) {
            LeaderCaller leader = handles.open();
            Endpoints endpoints = leader.order().endpoints();

            leader.send(REQUEST).join();
            awaitEndpoints(endpoints, List.of(first.url(), second.url()));
            first.close();
            leader.send(REQUEST).join();
            awaitEndpoints(endpoints, List.of(first.url(), second.url(), third.url()));
            second.close();

            assertThat(leader.send(REQUEST).join().from()).isEqualTo(third.url());
        }
    }

    @Test
    void stale_reads_stay_at_the_given_node_and_writes_at_the_leader() {
        first.on("/submit", FakeNode.ledBy(second), FakeNode.ok("near", 1, 1));
        second.on("/submit", FakeNode.ok("far", 1, 1));
        try (RaftClient client = FakeNode.connect(first.url())) {
            client.submit("SET a=1").join();

            assertThat(client.get("a", new ReadOptions(Consistency.STALE, 0)).join())
                    .contains("near");
            assertThat(client.cluster.leader().order().leader()).contains(second.url());
        }
    }

    private static void awaitEndpoints(Endpoints endpoints, List<URI> wanted) {
        await().atMost(LIMIT).until(endpoints::all, wanted::equals);
    }
}
