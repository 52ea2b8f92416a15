package io.raftlite.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.ports.LocalNodes;
import io.raftlite.typed.Codec;
import io.raftlite.typed.TypedMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A query outlasts an attempt of its caller, and the request timeout of its member. */
@Tag("long")
class SlowQueriesTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Duration ATTEMPT = Duration.ofSeconds(9);
    private static final Codec<Boolean> FLAGS = Codec.of(Boolean.class);
    private static final List<String> GROUPS = List.of("client", "typed");

    private final Queue<String> begun = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();

    private final class Report extends TypedMachine<Boolean, Boolean, Boolean> {
        private final String group;

        Report(String group) {
            this.group = group;
        }

        @Override
        protected Boolean apply(Boolean command) {
            return true;
        }

        @Override
        protected Boolean query(Boolean isSlow) {
            return isSlow && begun.add(group) && mayEnd.join();
        }

        @Override
        protected Boolean state() {
            return true;
        }

        @Override
        protected void restore(Boolean state) {}
    }

    @Test
    void it_runs_once_for_a_client_and_for_a_node_without_the_group(@TempDir Path directory) throws Exception {
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A", "B");
            for (String id : nodes.addresses().keySet()) {
                NodeConfig config = NodeConfig.builder("reports", id, nodes.addresses())
                        .retryTimeout(ATTEMPT.multipliedBy(3))
                        .data(directory.resolve(id))
                        .build();
                nodes.put(
                        id,
                        RaftGroups.builder(config).kind("report", Report::new).start());
            }
            for (String group : GROUPS) {
                assertThat(nodes.get("A")
                                .create(group, "report", Set.of("A"), LIMIT)
                                .get())
                        .isTrue();
            }
            try (RaftClient client = RaftClient.builder()
                    .endpoints(List.of(nodes.addresses().get("A")))
                    .attemptTimeout(ATTEMPT)
                    .timeout(LIMIT)
                    .build()) {
                var reports = client.group("client").<Boolean, Boolean>typed(FLAGS::encode, FLAGS::decode);
                // The third batch goes on the stream.
                for (int i = 0; i < 3; i++) {
                    assertThat(reports.read(false).get()).isFalse();
                }
                List<CompletableFuture<Boolean>> results = List.of(
                        reports.read(true),
                        nodes.get("B").typed("typed", FLAGS, FLAGS).read(true));

                await().atMost(LIMIT)
                        .until(() -> GROUPS.stream()
                                .map(group -> nodes.get("A")
                                        .find(group)
                                        .orElseThrow()
                                        .group()
                                        .engine()
                                        .runner()
                                        .slowQueryMillis())
                                .allMatch(millis -> millis.orElse(0) > ATTEMPT.toMillis()));
                mayEnd.complete(true);

                assertThat(results)
                        .allSatisfy(result -> assertThat(result.get()).isTrue());
                assertThat(begun).containsExactlyInAnyOrderElementsOf(GROUPS);
            } finally {
                mayEnd.complete(true);
            }
        }
    }
}
