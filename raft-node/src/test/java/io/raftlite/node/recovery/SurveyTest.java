package io.raftlite.node.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.raftlite.http.Security;
import io.raftlite.node.members.PeerApiClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SurveyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{\"code\":\"overloaded\",\"detail\":\"busy\"} | true", "<h1>no server is available</h1> | false"})
    void a_503_shows_that_a_node_runs_unless_it_is_that_of_a_proxy(String body, boolean runs) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(503, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
        SurvivorReport.Node node = new SurvivorReport.Node(
                "A", "A", "http://127.0.0.1:" + server.getAddress().getPort());
        try (PeerApiClient peers = new PeerApiClient(Security.NONE, Optional.empty())) {
            List<Survey.Response> responses = Survey.ask(List.of(node), Duration.ofMinutes(1), peers, Runnable::run);

            assertThat(responses.get(0).refusal().isPresent()).isEqualTo(runs);
        } finally {
            server.stop(0);
        }
    }
}
