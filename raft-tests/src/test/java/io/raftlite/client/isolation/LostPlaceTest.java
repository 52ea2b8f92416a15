package io.raftlite.client.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.Lease;
import io.raftlite.client.Place;
import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A place whose token never arrives, because its response is lost and a restore ends its session. No TTL ends within a test. */
class LostPlaceTest {
    private static final Duration WAIT = Duration.ofMinutes(1);
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final URI url = URI.create("http://localhost:" + FreePorts.next());
    private final RaftNode node = RaftNode.start(
            NodeConfig.builder("locks", "A", Map.of("A", url)).inMemory().build());
    private final PausingProxy proxy = new PausingProxy(url);
    private final RaftClient direct = clientOf(url);
    private final RaftClient client = clientOf(proxy.url());
    private final Lease lease;

    LostPlaceTest() throws Exception {
        node.ready().join();
        lease = client.lease(DAY);
    }

    private static RaftClient clientOf(URI endpoint) {
        return RaftClient.builder()
                .endpoints(List.of(endpoint))
                .onlyEndpoints(true)
                .timeout(WAIT)
                .build();
    }

    @AfterEach
    void close() throws IOException {
        client.close();
        direct.close();
        proxy.close();
        node.close();
    }

    private long waiters() {
        return direct.count("jobs/").join();
    }

    private void loseAPlace() throws IOException {
        Path backup = directory.resolve("backup.raft");
        direct.admin().backup(backup);
        long before = waiters();
        proxy.pauseAfter("jobs/");
        Place lost = client.takePlace("jobs", "ann", lease, DAY);
        await().atMost(WAIT).until(() -> waiters() == before + 1);

        direct.admin().forced().restore(backup);
        proxy.redirect(url);
        proxy.resume();

        assertThat(lost.first()).failsWithin(WAIT).withThrowableThat().withMessageContaining("restore");
    }

    @Test
    void the_lock_is_free_again_although_the_lease_of_the_lost_place_lives() throws IOException {
        loseAPlace();

        assertThat(direct.takePlace("jobs", "bob", direct.lease(DAY), DAY).first())
                .succeedsWithin(WAIT);
        assertThat(lease.isAlive()).isTrue();
    }

    @Test
    void the_place_of_another_thread_with_the_same_lease_and_text_stays() throws IOException {
        Place other = client.takePlace("jobs", "ann", lease, DAY);
        other.first().join();

        loseAPlace();

        await().atMost(WAIT).until(() -> waiters() < 2);
        assertThat(other.transaction().set("work", "done").submit().join().isDone())
                .isTrue();
        other.close();
        assertThat(waiters()).isZero();
    }
}
