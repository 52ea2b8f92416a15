package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.Status;
import io.raftlite.node.store.OneNode;
import io.raftlite.ports.FreePorts;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The futures that stay open while a node has no leader, or runs. */
class LongWaitsTest {
    @Test
    @SuppressWarnings("DistinctVarargsChecker")
    void waits_that_a_program_has_given_up_keep_no_memory(@TempDir Path data) throws Exception {
        Map<String, URI> members = Map.of(
                "A",
                URI.create("http://127.0.0.1:" + FreePorts.next()),
                "B",
                URI.create("http://127.0.0.1:" + OneNode.closedPort()));
        CompletableFuture<?> ended;
        try (RaftGroups groups = RaftGroups.builder(
                        NodeConfig.builder("shop", "A", members).data(data).build())
                .start()) {
            RaftNode node = groups.group("sums", new Sum());
            ended = CompletableFuture.allOf(
                    groups.stopped(),
                    node.stopped(),
                    node.ready().exceptionally(stop -> null),
                    node.ready().exceptionally(stop -> null));
            List<WeakReference<?>> gone = List.of(
                    new WeakReference<>(groups.stopped()),
                    new WeakReference<>(node.stopped()),
                    new WeakReference<>(node.ready()),
                    canceledCondition(node));

            for (int i = 0; i < 2_000; i++) {
                assertThat(List.of(groups.stopped(), node.stopped(), node.ready()))
                        .noneMatch(CompletableFuture::isDone);
            }
            await().atMost(1, MINUTES).pollDelay(Duration.ZERO).until(() -> {
                System.gc();
                return gone.stream().allMatch(reference -> reference.get() == null);
            });
        }
        ended.get(1, MINUTES);
    }

    private static WeakReference<?> canceledCondition(RaftNode node) {
        Predicate<Status> never = new Object()::equals;
        node.await(never, Duration.ofDays(1)).cancel(false);
        return new WeakReference<>(never);
    }
}
