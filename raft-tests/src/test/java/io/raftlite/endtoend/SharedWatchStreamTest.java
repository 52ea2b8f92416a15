package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.Watch;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SharedWatchStreamTest {
    @Test
    void watches_share_a_stream_and_neither_a_blocked_listener_nor_a_refusal_disturbs_them() throws Exception {
        try (LocalCluster cluster = new LocalCluster();
                RaftClient client = cluster.client()) {
            BlockingQueue<String> seen = new LinkedBlockingQueue<>();
            CompletableFuture<Void> unblocked = new CompletableFuture<>();
            List<Watch> watches = IntStream.range(0, 50)
                    .mapToObj(i -> client.watch("k" + i, change -> seen.add(change.key())))
                    .toList();
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(client.admin().usage().nodes())
                            .filteredOn(node -> node.watches() > 0)
                            .singleElement()
                            .matches(node -> node.watches() == 50 && node.requests() < 5));

            // The first read of this watch blocks, until its inbox has overflowed.
            client.set("slow/0", "1").join();
            var _ = CompletableFuture.runAsync(
                    () -> client.watchPrefix("slow/", 0, change -> {
                        seen.add(change.key());
                        unblocked.join();
                    }),
                    task -> new Thread(task).start());
            assertThat(seen.take()).isEqualTo("slow/0");
            IntStream.rangeClosed(1, 4)
                    .forEach(i -> client.set("slow/" + i, "x".repeat(600_000)).join());
            assertThatThrownBy(() -> client.watch("k0", Long.MAX_VALUE, change -> {}))
                    .isInstanceOfSatisfying(
                            RaftClientException.Refused.class,
                            refusal -> assertThat(refusal.code()).isEqualTo("history-gone"));
            watches.get(1).close();
            client.set("k1", "1").join();
            client.set("k0", "1").join();
            assertThat(seen.take()).isEqualTo("k0");

            unblocked.complete(null);
            assertThat(List.of(seen.take(), seen.take(), seen.take(), seen.take()))
                    .containsExactly("slow/1", "slow/2", "slow/3", "slow/4");
        }
    }
}
