package io.raftlite.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.node.port.ConnectionLimit;
import io.raftlite.node.route.FixedContext;
import io.undertow.server.handlers.ResponseCodeHandler;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdmissionFilterTest {
    /** The client repeats a declined batch as a request, whose response closes the connection. */
    @Test
    void a_removed_node_declines_the_batches_of_a_stream() {
        FixedContext context = new FixedContext();
        CrossSiteFilter guard = new CrossSiteFilter(URI.create("http://localhost:5000"), "localhost", List.of());
        AdmissionFilter admission =
                new AdmissionFilter(guard, ConnectionLimit.ofProcess(), context, ResponseCodeHandler.HANDLE_404);
        assertThat(admission.enter()).isTrue();

        context.remove();

        assertThat(admission.enter()).isFalse();
    }
}
