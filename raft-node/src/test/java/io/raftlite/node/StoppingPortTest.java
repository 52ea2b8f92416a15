package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import org.junit.jupiter.api.Test;

class StoppingPortTest {
    private final URI address = URI.create("http://127.0.0.1:" + FreePorts.next());
    private final OkHttpClient http = new OkHttpClient();

    private boolean closesConnection() throws IOException {
        Request request = new Request.Builder()
                .url(address + "/groups/elsewhere/api/v1/kv/x")
                .build();
        try (Response response = http.newCall(request).execute()) {
            return "close".equals(response.header("Connection"));
        }
    }

    @Test
    void a_stopping_node_also_closes_the_connections_for_groups_that_it_does_not_run() throws Exception {
        RaftGroups node = RaftGroups.start(NodeConfig.builder("stop", "A", Map.of("A", address))
                .inMemory()
                .drain(Duration.ofMinutes(1))
                .build());
        Thread closer = new Thread(node::close);
        try {
            var _ = node.group("orders", new Sum());
            assertThat(closesConnection()).isFalse();
            closer.start();

            await().atMost(Duration.ofSeconds(30)).until(this::closesConnection);
        } finally {
            closer.interrupt();
            closer.join();
        }
    }
}
