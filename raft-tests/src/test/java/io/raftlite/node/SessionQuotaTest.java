package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.raftlite.client.RaftClient;
import io.raftlite.client.recipes.ReadWriteLock;
import io.raftlite.client.recipes.Registration;
import io.raftlite.client.recipes.Semaphore;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.ports.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that opens a client for each request. */
class SessionQuotaTest {
    @Test
    void the_error_and_doctor_name_the_quota_and_the_remedy(@TempDir Path directory) throws Exception {
        URI address = URI.create("http://127.0.0.1:" + FreePorts.next());
        String token = TokenLine.newToken();
        AccessRights rights = new AccessRights("shop", TokenLine.rules("admin"));
        NodeConfig config = NodeConfig.builder("shop", "A", Map.of("A", address))
                .tokens(Files.writeString(
                        directory.resolve("tokens"),
                        TokenLine.of(rights, token, Optional.empty()).text() + "\n"))
                .data(directory.resolve("A"))
                .build();
        try (RaftNode node = RaftNode.start(config);
                HttpClient http = HttpClient.newHttpClient();
                RaftClient client = RaftClient.builder()
                        .endpoints(List.of(address))
                        .token(token)
                        .timeout(Duration.ofMinutes(1))
                        .build()) {
            node.ready().get(1, MINUTES);
            // Sessions in flight may be counted twice, so the steps shrink.
            for (int left = 5_000; left > 0; ) {
                int step = Math.min(200, left / 3 + 1);
                CompletableFuture.allOf(
                                Stream.generate(() -> node.served().calls().register(rights.client()))
                                        .limit(step)
                                        .toArray(CompletableFuture<?>[]::new))
                        .get(1, MINUTES);
                left -= step;
            }

            HttpResponse<String> refused = http.send(
                    HttpRequest.newBuilder(address.resolve("/api/v1/sessions"))
                            .header("Authorization", "Bearer " + token)
                            .POST(HttpRequest.BodyPublishers.noBody())
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            JsonObject problem = JsonParser.parseString(refused.body()).getAsJsonObject();
            assertThat(problem.get("code").getAsString()).isEqualTo("overloaded");
            assertThat(problem.get("detail").getAsString())
                    .startsWith("the token 'shop' has used up its quota of 5000 sessions");
            assertThat(problem.get("hint").getAsString()).contains("share one client");

            // The Java client gives its writes idempotency keys instead.
            client.set("key", "1").join();
            assertThat(client.submit("INCR key").join().result()).isEqualTo("2");
            assertThat(client.transaction().set("key", "value").submit().join().isDone())
                    .as("a transaction needs no session, as in release 1.6")
                    .isTrue();
            assertThat(client.admin().examine().toString())
                    .contains("'shop' has used up its quota", "share one client");

            // Recipes need no session.
            Semaphore.acquire(client, "permits", 1, Duration.ofMinutes(1)).close();
            ReadWriteLock.write(client, "report", Duration.ofMinutes(1)).close();
            new Registration(client, "services", "one").close();
            assertThat(client.scan("", "", 10).join().items())
                    .extracting(item -> item.key())
                    .containsExactly("key");
        }
    }
}
