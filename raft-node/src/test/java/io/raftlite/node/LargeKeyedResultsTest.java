package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.LocalNodes;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node keeps few results for idempotency keys, so a batch must not drop them. */
class LargeKeyedResultsTest {
    private static final int LENGTH = 200_000;

    private static final class Repeater extends TypedMachine<Integer, String, Boolean> {
        @Override
        protected String apply(Integer length) {
            return "x".repeat(length);
        }

        @Override
        protected Boolean state() {
            return true;
        }

        @Override
        protected void restore(Boolean state) {}
    }

    @Test
    void all_arrive_although_one_batch_could_not_hold_them() throws Exception {
        try (LocalNodes<RaftNode> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            nodes.put(
                    "A",
                    RaftNode.start(
                            NodeConfig.builder("app", "A", nodes.addresses())
                                    .inMemory()
                                    .build(),
                            new Repeater()));
            nodes.get("A").ready().get();
            try (RaftClient client = RaftClient.builder()
                    .endpoints(List.of(nodes.addresses().get("A")))
                    .timeout(Duration.ofMinutes(2))
                    .attemptTimeout(Duration.ofMinutes(1))
                    .build()) {
                var typed =
                        client.<Integer, String>typed(Codec.of(Integer.class)::encode, Codec.of(String.class)::decode);

                List<CompletableFuture<Integer>> lengths = IntStream.range(0, 300)
                        .mapToObj(i -> typed.submit(LENGTH, "key" + i).thenApply(String::length))
                        .toList();

                assertThat(lengths).extracting(CompletableFuture::join).containsOnly(LENGTH);
            }
        }
    }
}
