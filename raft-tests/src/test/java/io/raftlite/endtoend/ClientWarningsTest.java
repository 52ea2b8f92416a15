package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.raftlite.client.RaftClient;
import io.raftlite.client.Watch;
import io.raftlite.client.recipes.LeaderElection;
import io.raftlite.client.recipes.Lock;
import io.raftlite.testing.StoreExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** What the client logs about a program. */
@Tag("long")
class ClientWarningsTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    @RegisterExtension
    final StoreExtension store = new StoreExtension();

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.raftlite.client");
    private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            events.add(event);
        }
    };

    @BeforeEach
    void listen() {
        appender.start();
        logger.addAppender(appender);
        logger.setLevel(Level.DEBUG);
    }

    @AfterEach
    void stopListening() {
        logger.setLevel(null);
        logger.detachAppender(appender);
    }

    private List<String> lines(Level least) {
        return events.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(least))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Test
    void a_watch_whose_listener_is_blocked_warns_once_and_still_begins() {
        CompletableFuture<Void> monitorIsFree = new CompletableFuture<>();
        try (RaftClient writer = store.client().timeout(WAIT).build();
                RaftClient client =
                        store.client().timeout(Duration.ofSeconds(5)).build()) {
            writer.set("config/limit", "7").join();

            CompletableFuture<Watch> watch = CompletableFuture.supplyAsync(
                    () -> client.watchPrefix("config/", 0, change -> monitorIsFree.join()),
                    task -> new Thread(task).start());

            await().atMost(WAIT).until(() -> !lines(Level.WARN).isEmpty());
            monitorIsFree.complete(null);
            assertThat(watch).succeedsWithin(WAIT);
            assertThat(lines(Level.WARN)).singleElement().asString().contains("static field", "CachedKeys");
        }
    }

    @Test
    void closing_a_waiting_candidate_is_neither_a_warning_nor_a_failed_call() {
        List<String> outcomes = new CopyOnWriteArrayList<>();
        try (RaftClient other = store.client().timeout(WAIT).build();
                RaftClient client = store.client()
                        .timeout(WAIT)
                        .onCall((took, outcome) -> outcomes.add(outcome))
                        .build();
                Lock leader = Lock.acquire(other, "jobs", WAIT, Duration.ofDays(1))) {
            LeaderElection candidate = new LeaderElection(client, leader.name(), "me", token -> {});
            await().atMost(WAIT).until(() -> other.count("jobs/").join() == 2);

            candidate.close();

            await().atMost(WAIT)
                    .until(() ->
                            lines(Level.DEBUG).stream().anyMatch(line -> line.startsWith("no candidate any more")));
            assertThat(lines(Level.WARN)).isEmpty();
            assertThat(outcomes).isEmpty();
        }
    }
}
