package io.raftlite.node.port;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlite.http.PlainHttp;
import io.raftlite.ports.FreePorts;
import io.undertow.server.HttpHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

/** {@code TlsNodeTest} has the probes and refusals of a whole node. */
class PlainProbeFilterTest {
    @Test
    @SuppressWarnings("try") // The server works by being open.
    void a_token_that_was_sent_in_the_clear_does_not_reach_the_node() throws IOException {
        int port = FreePorts.next();
        var settings = new HttpServer.Settings("127.0.0.1", port, Optional.empty(), true, Duration.ofSeconds(5));
        HttpHandler node = exchange -> exchange.getResponseSender()
                .send("headers: " + exchange.getRequestHeaders().size());
        Request probe = new Request.Builder()
                .url("http://127.0.0.1:" + port + "/readyz")
                .header("Authorization", "Bearer raft_secret")
                .build();

        try (HttpServer server = HttpServer.start(settings, new PlainProbeFilter(node));
                Response response = PlainHttp.client().build().newCall(probe).execute()) {
            assertThat(response.body().string()).isEqualTo("headers: 0");
        }
    }
}
