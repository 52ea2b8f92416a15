package io.raftlite.http.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.raftlite.http.link.Network;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PortProbesTest {
    private static final URI NODE = URI.create("http://b:5000");
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Network network = mock(Network.class);
    private final PortProbes probes = new PortProbes(network, TIMEOUT);

    private void accept(boolean isAccepted) {
        when(network.probe(NODE)).thenReturn(CompletableFuture.completedFuture(isAccepted));
    }

    @Test
    void a_node_that_was_never_probed_is_not_taken_to_accept_connections() {
        accept(false);
        assertThat(probes.accepts(NODE)).isCompletedWithValue(false);

        accept(true);
        assertThat(probes.accepts(NODE)).isCompletedWithValue(true);
    }

    @Test
    void a_success_counts_for_one_election_timeout() {
        accept(true);
        assertThat(probes.accepts(NODE)).isCompletedWithValue(true);
        accept(false);
        assertThat(probes.accepts(NODE)).isCompletedWithValue(true);

        when(network.nanoTime()).thenReturn(TIMEOUT.toNanos());

        assertThat(probes.accepts(NODE)).isCompletedWithValue(false);
    }
}
