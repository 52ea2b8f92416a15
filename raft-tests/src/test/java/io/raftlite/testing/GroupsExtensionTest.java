package io.raftlite.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.client.RaftClient;
import io.raftlite.node.RaftNode;
import io.raftlite.sim.SqliteVisibilityQueue;
import io.raftlite.sim.VisibilityQueue;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class GroupsExtensionTest {
    private static final Duration WAIT = Duration.ofMinutes(1);

    private final CompletableFuture<Void> expired = new CompletableFuture<>();

    @RegisterExtension
    final GroupsExtension cluster = new GroupsExtension(3).kind("queue", name -> new SqliteVisibilityQueue() {
        @Override
        public void open(Path directory) throws SQLException {
            if (name.equals("unopened")) {
                throw new SQLException("no such driver");
            }
            super.open(directory);
        }

        @Override
        protected Long apply(Command command) {
            if (name.equals("halting")) {
                throw new IllegalStateException("no such table");
            }
            if (!(command instanceof Add || command instanceof Receive)) {
                expired.complete(null);
            }
            return super.apply(command);
        }
    });

    @Test
    @Tag("long")
    void each_group_keeps_its_own_keys_when_one_moves_and_a_node_stops() {
        assertThat(cluster.node("A")
                        .create("orders", "store", Set.of("A"), WAIT)
                        .join())
                .isTrue();
        assertThat(cluster.node("A").create("users", "store", Set.of(), WAIT).join())
                .isTrue();
        try (RaftClient client = cluster.client().timeout(WAIT).build()) {
            client.group("orders").set("x", "1").join();

            assertThat(cluster.node("B").move("orders", "A", "B", WAIT).join()).isTrue();
            cluster.node("A").close();

            assertThat(client.group("orders").get("x").join()).contains("1");
            assertThat(client.group("users").get("x").join()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void a_database_runs_and_its_timer_fires() {
        VisibilityQueue codecs = new SqliteVisibilityQueue();
        cluster.create("jobs", "queue", "A");
        RaftNode group = cluster.node("A").find("jobs").orElseThrow();

        group.submit(codecs.commands().encode(new VisibilityQueue.Add())).join();
        group.submit(codecs.commands().encode(new VisibilityQueue.Receive(10))).join();

        assertThat(expired).succeedsWithin(WAIT);
    }

    @Test
    void create_fails_with_the_cause_if_a_database_cannot_be_opened() {
        assertThatThrownBy(() -> cluster.create("unopened", "queue"))
                .hasMessageContaining("the group unopened has failed at ")
                .hasRootCauseMessage("no such driver");
    }

    @Test
    @Tag("long")
    void the_failure_of_a_test_says_why_a_group_has_halted() {
        cluster.create("halting", "queue", "B");
        RaftNode group = cluster.node("B").find("halting").orElseThrow();
        var _ = group.submit(new SqliteVisibilityQueue().commands().encode(new VisibilityQueue.Add()));
        assertThat(group.stopped()).failsWithin(WAIT);

        assertThatThrownBy(() -> cluster.handleTestExecutionException(null, new AssertionError("timeout")))
                .hasMessage("timeout")
                .hasStackTraceContaining("the group halting has failed at B")
                .hasStackTraceContaining("no such table");
    }
}
