package io.raftlite.client.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RenewalEndpointsTest {
    private final List<URI> nodes = IntStream.range(0, 5)
            .mapToObj(i -> URI.create("http://localhost:500" + i))
            .toList();
    private final Endpoints endpoints = new Endpoints(nodes);

    @Test
    void renewals_stay_at_their_node_when_another_one_leads() {
        endpoints.setRenewer(nodes.get(0));
        endpoints.setLeader(nodes.get(1));

        assertThat(endpoints.renewer()).contains(nodes.get(0));
    }

    @Test
    void a_renewal_returns_to_a_silent_node_only_after_all_others() {
        for (URI silent : nodes) {
            endpoints.forget(silent);

            assertThat(endpoints.shuffled()).hasSameElementsAs(nodes).endsWith(silent);
        }
    }
}
