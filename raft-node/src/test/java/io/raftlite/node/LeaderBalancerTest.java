package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.Status;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class LeaderBalancerTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final Map<String, URI> members = Map.of(
            "A", URI.create("http://127.0.0.1:" + FreePorts.next()),
            "B", URI.create("http://127.0.0.1:" + FreePorts.next()));

    private RaftGroups start(String id) throws NodeException {
        return RaftGroups.start(
                NodeConfig.builder("balance", id, members).inMemory().build());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_slow_query_in_one_group_does_not_keep_a_node_from_leading_another(boolean isUnready) throws Exception {
        CompletableFuture<Boolean> queryBegun = new CompletableFuture<>();
        CompletableFuture<Boolean> queryMayEnd = new CompletableFuture<>();
        try (RaftGroups a = start("A");
                RaftGroups b = start("B")) {
            b.setDrained(true);
            List<RaftNode> atA = new ArrayList<>();
            List<RaftNode> atB = new ArrayList<>();
            for (String name : List.of("g0", "g1")) {
                atA.add(a.group(name, new Sum()));
                atB.add(b.group(name, new Sum()));
            }
            for (RaftNode group : atA) {
                group.group().engine().await(Status::isLeader, LIMIT).get();
                group.submit(Sum.number(1)).get();
            }
            try {
                var _ = atB.get(0).read(() -> queryBegun.complete(true) && queryMayEnd.join());
                queryBegun.get();
                if (isUnready) {
                    await().atMost(LIMIT)
                            .until(() -> !atB.get(0).group().obstacle().isEmpty());
                }

                b.setDrained(false);

                CompletableFuture<Status> taken = atB.get(1).group().engine().await(Status::isLeader, LIMIT);
                while (!taken.isDone()) {
                    // Reads keep the slow group from becoming quiescent.
                    atA.get(0).group().engine().readNothing().get();
                }
                assertThat(taken.get().isLeader()).isTrue();
            } finally {
                queryMayEnd.complete(true);
            }
        }
    }
}
