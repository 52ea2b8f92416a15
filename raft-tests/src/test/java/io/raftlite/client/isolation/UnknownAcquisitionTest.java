package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.client.RaftClientException;
import io.raftlite.client.recipes.Lock;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A place that is taken in the session while no response arrives for longer than the client's timeout. */
@Tag("long")
class UnknownAcquisitionTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    @Test
    void a_patient_caller_gets_its_one_place_and_the_place_of_another_is_removed() throws Exception {
        URI url = URI.create("http://localhost:" + FreePorts.next());
        try (RaftNode node = RaftNode.start(NodeConfig.builder("locks", "A", Map.of("A", url))
                        .inMemory()
                        .build());
                PausingProxy proxy = new PausingProxy(url);
                RaftClient direct = RaftClient.connect(List.of(url));
                RaftClient client = RaftClient.builder()
                        .endpoints(List.of(proxy.url()))
                        .onlyEndpoints(true)
                        .timeout(Duration.ofSeconds(5))
                        .build()) {
            node.ready().join();
            IntStream.range(0, 10)
                    .forEach(i -> Lock.acquire(client, "warm-up", WAIT, DAY).close());
            Lease lease = client.lease(DAY);
            lease.opened().join();

            proxy.pause();
            Place patient = client.takePlace("locks/patient", "a", lease, DAY);
            Place hasty = client.takePlace("locks/hasty", "b", lease, Duration.ofMillis(1));
            assertThat(hasty.first())
                    .failsWithin(WAIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(RaftClientException.Unavailable.class);
            proxy.resume();

            assertThat(patient.first()).succeedsWithin(WAIT);
            await().atMost(WAIT).until(() -> direct.count("locks/").join() == 1);
            assertThat(direct.holder("locks/patient").join()).contains("a");
            assertThat(lease.isAlive()).isTrue();
        }
    }
}
