package io.raftlite.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.NodeId;
import io.raftlite.http.Security;
import io.raftlite.node.api.FakeLeader;
import io.raftlite.protocol.VersionInfo;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerVersionsTest {
    @Test
    void a_thousand_groups_learn_on_one_thread_that_a_node_of_an_earlier_release_knows_no_versions() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        List<Runnable> tasks = new ArrayList<>();
        try (PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty(), Duration.ofMinutes(1));
                FakeLeader old = new FakeLeader(exchange -> {
                    requests.incrementAndGet();
                    byte[] problem = "{\"code\":\"group-required\"}".getBytes(StandardCharsets.UTF_8);
                    exchange.sendResponseHeaders(400, problem.length);
                    exchange.getResponseBody().write(problem);
                    exchange.close();
                })) {
            PeerVersions versions = new PeerVersions(peers, tasks::add);

            List<CompletableFuture<Optional<VersionInfo>>> results = IntStream.range(0, 1_000)
                    .mapToObj(i -> versions.ask(NodeId.of("B"), old.address() + "/groups/g" + i))
                    .toList();
            tasks.forEach(Runnable::run);

            assertThat(results)
                    .allSatisfy(result -> assertThat(result).isCompletedWithValue(Optional.of(VersionInfo.NONE)));
            assertThat(tasks).hasSize(1);
            assertThat(requests).hasValue(20);
        }
    }
}
