package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import io.raftlite.client.FakeNode.Response;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code lock} and {@code elect}, without a cluster. */
class LockCommandTest {
    private static final String LOCKS = "/api/v1/locks";

    private final FakeNode node =
            new FakeNode().on("/api/v1/leases", new Response(200, "{\"lease\":\"x\",\"ttlMillis\":15000,\"index\":4}"));
    private final CliRunner cli = new CliRunner(node.url());

    @AfterEach
    void close() {
        node.close();
    }

    private static Response lockResponse(boolean isHeld) {
        return new Response(200, "{\"held\":" + isHeld + ",\"token\":41,\"key\":\"jobs/41\",\"ahead\":1}");
    }

    @Test
    void a_lock_that_another_one_holds_is_not_waited_for_with_a_wait_of_zero() {
        node.on(LOCKS, lockResponse(false), new Response(200, "{\"deleted\":1}"));

        assertThat(cli.run("lock", "jobs", "--wait", "0s", "--", "date")).isEqualTo(1);

        assertThat(cli.err()).startsWith("error: another one holds the lock\n");
        assertThat(node.received(LOCKS).get(0).pathAndQuery()).doesNotContain("wait=");
    }

    @Test
    void a_wait_that_the_cluster_refuses_ends_with_the_refusal() {
        node.on(LOCKS, FakeNode.problem(403, "forbidden", "not-applied", false));

        assertThat(cli.run("lock", "jobs", "--wait", "1m", "--", "date")).isEqualTo(5);

        assertThat(cli.err()).contains("it is forbidden", "hint: look").doesNotContain("majority");
    }

    @Test
    void a_cluster_that_does_not_respond_is_reported() {
        CliRunner withoutCluster = new CliRunner(FakeNode.dead());

        assertThat(withoutCluster.run("--timeout", "100ms", "lock", "jobs", "--wait", "0s", "--", "date"))
                .isEqualTo(3);

        assertThat(withoutCluster.err()).contains("error: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "elect"})
    void help_says_once_that_it_shows_the_usage(String command) {
        assertThat(cli.run(command, "--help")).isZero();

        assertThat(cli.out()).startsWith("Usage: raft-client " + command + " [OPTIONS] NAME -- COMMAND...");
    }

    /** The last argument of the guard shows the {@link StopSchedule}: it is a fifth of the notice, which is a fifth of the TTL. */
    @ParameterizedTest
    @CsvSource({"lock, 23s, 0.92", "elect, 24s, 0.96"})
    @EnabledOnOs(OS.LINUX)
    void a_command_is_stopped_by_the_schedule_of_its_lease(
            String command, String ttl, String pause, @TempDir Path directory) throws Exception {
        node.on(LOCKS, lockResponse(true));
        Path mark = Files.createFile(directory.resolve("runs"));
        String script = "while [ -e \"$0\" ]; do sleep 0.1; done";
        FutureTask<Integer> exitCode = new FutureTask<>(
                () -> cli.run(command, "jobs", "--ttl", ttl, "--", "sh", "-c", script, mark.toString()));

        Thread.ofPlatform().daemon().start(exitCode);

        await().atMost(FakeNode.LONG)
                .until(() -> ProcessHandle.current()
                        .children()
                        .flatMap(child -> child.info().arguments().map(List::of).stream())
                        .anyMatch(arguments -> arguments.contains("raft-client-guard") && arguments.contains(pause)));
        Files.delete(mark);
        var _ = exitCode.get();
    }

    /** {@code elect} is meant for services, which may start before the cluster. */
    @Test
    void an_election_says_that_it_waits_for_the_cluster() {
        node.on("/api/v1/kv", FakeNode.problem(503, "no-leader", "not-applied", true))
                .serving(LOCKS, request -> {
                    await().atMost(FakeNode.LONG).until(() -> !cli.err().isEmpty());
                    return lockResponse(true);
                });

        assertThat(cli.run("elect", "jobs", "--timeout", "200ms", "--", "sleep", "0"))
                .isZero();

        assertThat(cli.err()).startsWith("note: waits for the cluster: ").contains("within 200 ms");
    }

    @Test
    void a_command_that_does_not_exist_is_usage_and_gives_the_lock_back() {
        node.on(LOCKS, lockResponse(true), new Response(200, "{\"deleted\":1}"));

        assertThat(cli.run("lock", "jobs", "--", "no such program")).isEqualTo(2);

        assertThat(cli.err())
                .contains("'no such program' cannot be started", "each argument as a word of its own")
                .contains("options come before --");
        assertThat(node.received(LOCKS))
                .last()
                .extracting(FakeNode.Received::method)
                .isEqualTo("DELETE");
    }
}
