package io.raftlite.node;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlite.RaftException;
import io.raftlite.node.backup.Backup;
import io.raftlite.ports.FreePorts;
import io.raftlite.protocol.BackupFormat;
import io.raftlite.replica.Applied;
import io.raftlite.replica.Origin;
import io.raftlite.replica.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a state machine and its clients observe after a restore. Each request goes through a follower. */
@Tag("long")
class ContinueAfterRestoreTest {
    private static final long OLD_INDEX = 5_000_000;
    private static final long OLD_MILLIS = Duration.ofDays(30).toMillis();

    @TempDir
    Path directory;

    private final Map<String, URI> members = new TreeMap<>();
    private final List<RaftNode> nodes = new ArrayList<>();

    @AfterEach
    void stopNodes() {
        nodes.forEach(RaftNode::close);
        nodes.clear();
    }

    /** Starts two nodes, so that every commit needs both, and returns the follower. */
    private RaftNode start(boolean hasDatabase) throws Exception {
        for (String id : List.of("A", "B")) {
            members.computeIfAbsent(id, same -> URI.create("http://localhost:" + FreePorts.next()));
        }
        for (String id : members.keySet()) {
            StateMachine machine = hasDatabase ? new DurableSum(true) : new Sum();
            NodeConfig config = NodeConfig.builder("sum", id, members)
                    .data(directory.resolve(id))
                    .build();
            nodes.add(RaftNode.start(config, machine));
        }
        nodes.get(0).submit(Sum.number(1)).get(1, MINUTES);
        return nodes.get(nodes.get(0).status().isLeader() ? 1 : 0);
    }

    private Path backupOfAnotherLog() throws IOException {
        String origin = Backup.origin("old", 7, Instant.now(), OLD_MILLIS, OLD_INDEX);
        try (OutputStream out = Files.newOutputStream(directory.resolve("old"))) {
            new Backup("sum", origin, content -> content.write(Sum.number(100).array())).writeTo(out);
        }
        return directory.resolve("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void index_and_time_continue_above_the_backup_of_another_log_also_after_a_restart(boolean hasDatabase)
            throws Exception {
        assertThat(start(hasDatabase).restore(backupOfAnotherLog())).isGreaterThan(OLD_INDEX);
        stopNodes();

        RaftNode follower = start(hasDatabase);
        Applied next = follower.submit(Sum.number(1)).get(1, MINUTES);
        follower.backup(directory.resolve("new"));

        assertThat(next.result().getLong(0)).isEqualTo(102);
        assertThat(next.index()).isGreaterThan(OLD_INDEX);
        assertThat(BackupFormat.header(directory.resolve("new")).logTimeMillis())
                .isGreaterThanOrEqualTo(OLD_MILLIS);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_key_outlasts_the_jump_to_the_time_of_a_backup_also_after_a_restart(boolean hasDatabase) throws Exception {
        Origin key = new Origin.Keyed("payment");
        RaftNode before = start(hasDatabase);
        before.submit(Sum.number(50), key).get(1, MINUTES);
        before.restore(backupOfAnotherLog());
        stopNodes();

        RaftNode follower = start(hasDatabase);

        assertThatThrownBy(() -> follower.submit(Sum.number(50), key).get(1, MINUTES))
                .cause()
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        refusal -> assertThat(refusal.isBeforeRestore()).isTrue());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_command_that_a_restore_has_undone_is_refused_also_after_a_restart(boolean hasDatabase) throws Exception {
        Origin key = new Origin.Keyed("payment");
        RaftNode before = start(hasDatabase);
        before.backup(directory.resolve("own"));
        long undone = before.submit(Sum.number(50), key).get(1, MINUTES).index();
        assertThat(before.restore(directory.resolve("own")))
                .as("the backup of the same log needs no jump")
                .isBetween(undone, undone + 100);
        stopNodes();

        RaftNode follower = start(hasDatabase);

        assertThatThrownBy(() -> follower.submit(Sum.number(50), key).get(1, MINUTES))
                .cause()
                .isInstanceOfSatisfying(
                        RaftException.Rejected.class,
                        refusal -> assertThat(refusal.isBeforeRestore()).isTrue());
        assertThat(follower.submit(Sum.number(1)).get(1, MINUTES).result().getLong(0))
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_command_that_the_backup_of_the_same_log_has_gets_its_first_result(boolean hasDatabase) throws Exception {
        Origin key = new Origin.Keyed("payment");
        RaftNode follower = start(hasDatabase);
        Applied first = follower.submit(Sum.number(50), key).get(1, MINUTES);
        follower.backup(directory.resolve("own"));
        follower.restore(directory.resolve("own"));

        Applied again = follower.submit(Sum.number(50), key).get(1, MINUTES);

        assertThat(again).isEqualTo(new Applied(first.result(), first.index(), first.term(), true));
    }
}
