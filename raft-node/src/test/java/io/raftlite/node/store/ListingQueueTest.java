package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ListingQueueTest {
    @Test
    void a_few_listings_run_at_a_time_and_the_tokens_take_turns() {
        ListingQueue queue = new ListingQueue();
        List<String> begun = new ArrayList<>();
        List<CompletableFuture<String>> results = new ArrayList<>();
        for (String client : List.of("a", "a", "a", "a", "b")) {
            CompletableFuture<String> result = new CompletableFuture<>();
            results.add(result);
            var _ = queue.run(client, Runnable::run, () -> {
                begun.add(client);
                return result;
            });
        }
        assertThat(begun).hasSize(ListingQueue.MAX_RUNNING);

        results.get(0).complete("done");
        results.get(1).completeExceptionally(new IllegalStateException());

        assertThat(begun).containsExactly("a", "a", "a", "b");
    }
}
