package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.RaftClient;
import io.raftlite.node.NodeConfig;
import io.raftlite.node.RaftGroups;
import io.raftlite.ports.LocalNodes;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches for faults of the recipes through the public API, and judges by what their tasks do. {@code -Draft.first=N} sets the first
 * seed, and {@code -Draft.recipes.seeds=N} their number. Runs mostly wait, so several share a node at the same time.
 */
@Tag("long")
@Tag("search")
class RecipesUnderFaultsTest {
    private static final long FIRST = Long.getLong("raft.first", 1);
    private static final int PARALLEL_RUNS = 16;
    private static final Duration WAIT = Duration.ofMinutes(1);

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void tasks_do_not_overlap_resume_after_faults_and_leave_nothing_behind(@TempDir Path directory) throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (LocalNodes<RaftGroups> nodes = new LocalNodes<>()) {
            nodes.reserve("A");
            NodeConfig config = NodeConfig.builder("shop", "A", nodes.addresses())
                    .data(directory)
                    .build();
            nodes.put("A", RaftGroups.builder(config).stores().start());

            assertThat(search(nodes.addresses().get("A"))).isEmpty();
        }
        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet())
                        .as("threads after -Draft.first=%d", FIRST)
                        .filteredOn(thread -> !before.contains(thread))
                        .extracting(Thread::getName)
                        .noneMatch(name -> name.matches("contender|leader-of-.*|raft-recipe|raft-client(?!-timer).*")));
    }

    private static List<String> search(URI node) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_RUNS);
        try (RaftClient client =
                RaftClient.builder().endpoints(List.of(node)).timeout(WAIT).build()) {
            client.admin().createGroup(RecipeContender.GROUP, "store", List.of("A"), WAIT);
            RaftClient direct = client.group(RecipeContender.GROUP);
            List<Callable<Optional<String>>> runs = new ArrayList<>();
            for (int i = 0; i < Integer.getInteger("raft.recipes.seeds", PARALLEL_RUNS); i++) {
                long seed = FIRST + i;
                runs.add(() -> new RecipeRun(seed, node, direct).run());
            }
            List<String> failures = new ArrayList<>();
            for (Future<Optional<String>> run : threads.invokeAll(runs)) {
                run.get().ifPresent(failures::add);
            }
            return failures;
        } finally {
            threads.shutdownNow();
        }
    }
}
