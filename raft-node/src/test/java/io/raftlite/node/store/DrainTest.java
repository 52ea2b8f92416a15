package io.raftlite.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftNode;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A node that is asked to stop sends its clients away before it goes. */
class DrainTest {
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI address = URI.create("http://localhost:" + FreePorts.next());

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(HttpRequest.newBuilder(address.resolve(path)).build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> put(String value) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(address.resolve("/api/v1/kv/x"))
                .PUT(BodyPublishers.ofString(value))
                .build();
        return client.send(request, BodyHandlers.ofString());
    }

    @Test
    void a_draining_node_is_not_ready_but_serves_and_ends_connections() throws Exception {
        NodeConfig config = NodeConfig.builder("raft", "A", Map.of("A", address))
                .inMemory()
                .drain(Duration.ofMinutes(1))
                .build();
        RaftNode node = RaftNode.start(config);
        node.ready().join();
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(put("1").headers().firstValue("Connection")).isNotEqualTo(Optional.of("close"));

        Thread closing = new Thread(node::close);
        closing.start();
        while (get("/readyz").statusCode() == 200) {
            Thread.onSpinWait();
        }

        assertThat(get("/readyz").body()).contains("the node is about to stop");
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        HttpResponse<String> written = put("2");
        assertThat(written.statusCode()).isEqualTo(200);
        assertThat(written.headers().firstValue("Connection")).contains("close");
        closing.interrupt();
        closing.join();
        assertThat(node.stopped()).isCompleted();
        assertThatThrownBy(() -> get("/livez")).isInstanceOf(ConnectException.class);
    }
}
