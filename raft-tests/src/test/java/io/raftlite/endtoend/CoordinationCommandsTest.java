package io.raftlite.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Locks, elections and watches at the command line, with a real node. */
@Tag("operations")
class CoordinationCommandsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir
    static Path directory;

    private static RealCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new RealCluster(directory, 1);
        cluster.startSettled();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void command_runs_while_the_lock_is_held_and_its_exit_code_counts() throws Exception {
        Path mark = directory.resolve("held");
        RunningProcess first = cluster.beginClient(
                "lock",
                "jobs/a",
                "--",
                "sh",
                "-c",
                "echo token $RAFT_LOCK_TOKEN; while [ ! -e " + mark + " ]; do sleep 0.1; done; exit 7");
        first.awaitLine("the command to run", line -> line.matches("token \\d+"));

        ClientRun second = cluster.client("lock", "jobs/a", "--wait", "0s", "--", "echo", "never");
        assertThat(second.exitCode()).as(second.text()).isEqualTo(1);
        assertThat(second.text()).doesNotContain("never");
        Files.createFile(mark);

        assertThat(first.awaitExit(LIMIT)).as(first.text()).isEqualTo(7);
        ClientRun third = cluster.client("lock", "jobs/a", "--", "echo", "-e", "mine");
        assertThat(third.exitCode()).as(third.text()).isZero();
        assertThat(third.text()).contains("mine");
    }

    /**
     * The lease would keep the lock for an hour. The child command outlives the client, and ends when the directory is
     * deleted.
     */
    @ParameterizedTest
    @ValueSource(strings = {"lock", "elect"})
    void program_that_gets_a_signal_gives_the_lock_back(String command) throws Exception {
        String name = "signal/" + command;
        RunningProcess first = cluster.beginClient(
                command,
                name,
                "--ttl",
                "1h",
                "--",
                "sh",
                "-c",
                "trap '' TERM; echo runs; while [ -e " + directory + " ]; do sleep 0.1; done");
        first.awaitLine("the command to run", "runs"::equals);

        first.terminate();

        ClientRun second = cluster.client("lock", name, "--wait", "30s", "--", "echo", "mine");
        assertThat(second.exitCode()).as(second.text()).isZero();
        assertThat(first.text()).doesNotContain("bug");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bench --duration 1h", "check perf"})
    void benchmark_that_gets_a_signal_removes_its_keys(String command) throws Exception {
        try (RunningProcess load = cluster.beginClient(command.split(" ", -1))) {
            await().atMost(LIMIT).until(() -> benchmarkKeys() > 0);

            load.terminate();

            assertThat(benchmarkKeys()).as(load.text()).isZero();
            assertThat(load.text()).doesNotContain("bug");
        }
    }

    private static int benchmarkKeys() throws Exception {
        return Integer.parseInt(
                cluster.client("scan", "bench-", "--count").text().strip());
    }

    @Test
    void next_candidate_leads_when_the_leader_is_ended() throws Exception {
        RunningProcess first =
                cluster.beginClient("elect", "boss", "--as", "one", "--", "sh", "-c", "echo leads; exec sleep 600");
        first.awaitLine("the first to lead", "leads"::equals);
        RunningProcess second =
                cluster.beginClient("elect", "boss", "--as", "two", "--", "sh", "-c", "echo leads; exit 3");

        first.terminate();

        assertThat(second.awaitExit(LIMIT)).as(second.text()).isEqualTo(3);
        assertThat(second.text()).contains("leads");
    }

    @Test
    void watch_continues_after_a_kept_position_of_the_same_cluster() throws Exception {
        assertThat(cluster.client("set", "p/a", "1").exitCode()).isZero();
        RunningProcess first =
                cluster.beginClient("scan", "p/", "--watch", "--exec", "echo \"$RAFT_KEY after $RAFT_POSITION\"");
        first.awaitLine("the present key", "p/a after 0"::equals);
        // A change during the first read may still have the position 0, which is valid too.
        assertThat(cluster.client("set", "p/also", "1").exitCode()).isZero();
        first.awaitLine("the first change", printed -> printed.startsWith("p/also after"));
        assertThat(cluster.client("set", "p/b", "2").exitCode()).isZero();
        String line = first.awaitLine("the new key", printed -> printed.matches("p/b after \\d+(-[0-9a-f]{8})+"));
        first.kill();

        String position = line.substring(line.lastIndexOf(' ') + 1);
        RunningProcess second = cluster.beginClient("scan", "p/", "--watch", "--from", position);
        second.awaitLine("the last change", "p/b=2"::equals);
        second.kill();
        ClientRun other = cluster.client("scan", "p/", "--watch", "--from", "1-0a1b2c3d");

        assertThat(second.text()).doesNotContain("p/a");
        assertThat(other.exitCode()).isNotZero();
        assertThat(other.text()).contains("another cluster has replaced the one with this position");
    }

    @Test
    void watch_prints_what_there_is_and_then_each_change() throws Exception {
        assertThat(cluster.client("set", "w/a", "1").exitCode()).isZero();
        RunningProcess watch =
                cluster.beginClient("scan", "w/", "--watch", "--exec", "echo \"ran $RAFT_KEY ${RAFT_VALUE-gone}\"");
        watch.awaitLine("the present key", "ran w/a 1"::equals);

        assertThat(cluster.client("set", "w/b", "2").exitCode()).isZero();
        assertThat(cluster.client("del", "w/a").exitCode()).isZero();
        watch.awaitLine("the removed key", "ran w/a gone"::equals);
        assertThat(cluster.submit("A", "SET w/c=" + "x".repeat(200_000)).statusCode())
                .isEqualTo(200);
        assertThat(watch.awaitExit(RunningProcess.LIMIT)).isEqualTo(2);

        assertThat(watch.text())
                .contains("w/a=1\n", "w/b=2\n", "ran w/b 2\n", "w/a\n")
                .doesNotContain("ran w/c");
    }
}
