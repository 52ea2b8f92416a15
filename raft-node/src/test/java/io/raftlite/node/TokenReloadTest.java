package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftlite.node.access.TokenFile;
import io.raftlite.node.access.TokenLine;
import io.raftlite.node.route.AccessRights;
import io.raftlite.node.route.TokenRole;
import io.raftlite.ports.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The groups of a node share one table of tokens, which follows the file without any request. */
@Tag("jvm")
class TokenReloadTest {
    private static final Logger LOGGER = (Logger) LoggerFactory.getLogger(TokenFile.class);
    private static final String KEPT = TokenLine.newToken();
    private static final String REMOVED = TokenLine.newToken();

    private final URI address = URI.create("http://localhost:" + FreePorts.next());
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> log = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            lines.add(event.getFormattedMessage());
        }
    };

    @TempDir
    Path directory;

    @BeforeEach
    void listen() {
        log.start();
        LOGGER.setLevel(Level.INFO);
        LOGGER.addAppender(log);
    }

    @AfterEach
    void stop() {
        LOGGER.detachAppender(log);
        LOGGER.setLevel(null);
    }

    private static String line(String token) {
        return TokenLine.of(new AccessRights("ci", TokenRole.READ, ""), token, Optional.empty())
                .text();
    }

    private Path write(String... text) throws IOException {
        Path next = Files.write(directory.resolve("next"), List.of(text));
        return Files.move(next, directory.resolve("tokens"), StandardCopyOption.ATOMIC_MOVE);
    }

    private void awaitLine(String words) {
        await().atMost(Duration.ofMinutes(1)).until(() -> lines.stream().anyMatch(line -> line.contains(words)));
    }

    private int status(String group, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(address.resolve("/groups/" + group + "/api/v1/status"))
                .header("Authorization", "Bearer " + token)
                .build();
        return client.send(request, BodyHandlers.discarding()).statusCode();
    }

    @Test
    void a_removed_token_stays_refused_in_idle_and_new_groups_after_a_typing_error() throws Exception {
        NodeConfig config = NodeConfig.builder("shop", "A", Map.of("A", address))
                .tokens(write(line(KEPT), line(REMOVED)))
                .inMemory()
                .build();
        try (RaftGroups node = RaftGroups.start(config)) {
            node.store("idle");
            node.store("other");
            assertThat(status("idle", REMOVED)).isEqualTo(200);

            write(line(KEPT));
            awaitLine("reads 1 tokens");
            write(line(KEPT), "web raed");
            awaitLine("takes no new tokens");
            node.store("new");

            for (String group : List.of("idle", "other", "new")) {
                assertThat(status(group, REMOVED)).as(group).isEqualTo(401);
                assertThat(status(group, KEPT)).as(group).isEqualTo(200);
            }
            assertThat(lines)
                    .as("one line for each version, not for each group")
                    .hasSize(2);
        }
    }
}
