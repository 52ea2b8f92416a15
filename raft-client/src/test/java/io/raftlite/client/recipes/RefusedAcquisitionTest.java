package io.raftlite.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException.Refused;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class RefusedAcquisitionTest {
    @Test
    void a_wait_at_a_full_store_ends_with_the_refusal() {
        try (FakeNode node = new FakeNode().on("/submit", FakeNode.problem(507, "memory-full", "not-applied", true));
                RaftClient client = FakeNode.connect(node.url())) {
            Acquisition acquisition = new Acquisition(client, "jobs", Duration.ofMillis(1));
            CompletableFuture<?> retried = client.submit("SET a=1");
            await().atMost(FakeNode.LONG)
                    .until(() -> client.lastRefusal(FakeNode.LONG).isPresent());

            assertThatThrownBy(() -> acquisition.await(retried))
                    .hasMessageContaining("it is memory-full")
                    .isInstanceOfSatisfying(
                            Refused.class, refusal -> assertThat(refusal.hint()).isEqualTo("look"));
        }
    }
}
