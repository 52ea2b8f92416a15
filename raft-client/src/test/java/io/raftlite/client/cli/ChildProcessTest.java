package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.OPTIONAL;
import static org.awaitility.Awaitility.await;

import io.raftlite.client.FakeNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class ChildProcessTest {
    @TempDir
    Path directory;

    @Test
    void variables_arrive_in_utf_8_whatever_they_contain() throws Exception {
        Path file = directory.resolve("got");
        String value = "Zürich1 ' \" \\c \\0101 %s $(exit 1) `exit 1` 🐑" + "ü".repeat(60_000) + "\n\n";
        ChildProcess child = ChildProcess.ofShell(
                "printf %s \"$RAFT_KEY=$RAFT_VALUE${RAFT_ESCAPED_0-}\" >\"$OUT\"; exit 7", Map.of());

        assertThat(child.run(Map.of("RAFT_KEY", "größe", "RAFT_VALUE", value, "OUT", file.toString())))
                .isEqualTo(7);

        assertThat(Files.readString(file)).isEqualTo("größe=" + value);
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_slow_command_and_what_it_starts_after_sigterm_are_killed_when_the_lease_runs_out() throws Exception {
        Duration day = Duration.ofDays(1);
        AtomicLong nanosUntilKill = new AtomicLong(day.toNanos());
        String script = """
            work() { while [ -d "$DIRECTORY" ]; do sleep 0.1; done; }
            trap 'work & echo $! >"$DIRECTORY/new"; mv "$DIRECTORY/new" "$DIRECTORY/late"' TERM
            : >"$DIRECTORY/runs"
            work 2>/dev/null
            """;
        ChildProcess child = new ChildProcess(
                List.of("sh", "-c", script), Map.of(), new StopSchedule(day, day, nanosUntilKill::get));
        FutureTask<Integer> exitCode = new FutureTask<>(() -> child.run(Map.of("DIRECTORY", directory.toString())));
        Thread.ofPlatform().daemon().start(exitCode);
        await().atMost(FakeNode.LONG).until(() -> Files.exists(directory.resolve("runs")));
        Thread.ofPlatform().daemon().start(child::terminate);
        await().atMost(FakeNode.LONG).until(() -> Files.exists(directory.resolve("late")));
        ProcessHandle late = ProcessHandle.of(Long.parseLong(
                        Files.readString(directory.resolve("late")).strip()))
                .orElseThrow();

        nanosUntilKill.set(0);

        assertThat(exitCode.get(1, TimeUnit.MINUTES)).isEqualTo(128 + 9);
        assertThat(late.onExit()).succeedsWithin(Duration.ofMinutes(1));
    }

    /** Returns once the script has created the file {@code runs}. Only {@code nanosUntilKill} ends its grace period. */
    private ChildProcess started(String script, AtomicLong nanosUntilKill) {
        Duration day = Duration.ofDays(1);
        ChildProcess child = new ChildProcess(
                List.of("sh", "-c", script), Map.of(), new StopSchedule(day, day, nanosUntilKill::get));
        Map<String, String> variables = Map.of("DIRECTORY", directory.toString());
        Thread.ofPlatform().daemon().start(new FutureTask<>(() -> child.run(variables)));
        awaitFile("runs");
        return child;
    }

    private void awaitFile(String name) {
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(directory.resolve(name)));
    }

    /** Once the shell has ended, its worker is nobody's descendant, and would run beside the next holder. */
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void what_a_command_has_started_gets_sigterm_too() {
        AtomicLong nanosUntilKill = new AtomicLong(Long.MAX_VALUE);
        ChildProcess child = started("""
            (
                trap ': >"$DIRECTORY/stopped"; exit' TERM
                : >"$DIRECTORY/runs"
                while [ -d "$DIRECTORY" ]; do sleep 0.1; done
            ) 2>/dev/null &
            wait
            """, nanosUntilKill);
        try {
            Thread.ofPlatform().daemon().start(child::terminate);

            awaitFile("stopped");
        } finally {
            nanosUntilKill.set(0);
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void a_command_gets_no_second_grace_period_if_the_program_dies_during_the_first() throws Exception {
        AtomicLong nanosUntilKill = new AtomicLong(Long.MAX_VALUE);
        ChildProcess child = started("""
            trap ': >"$DIRECTORY/stopping"' TERM
            : >"$DIRECTORY/runs"
            while [ -d "$DIRECTORY" ]; do sleep 0.1; done 2>/dev/null
            """, nanosUntilKill);
        Thread.ofPlatform().daemon().start(child::terminate);
        awaitFile("stopping");
        Process command = (Process) assertThat(child).extracting("process").actual();
        Process guard = (Process) assertThat(child)
                .extracting("guard", OPTIONAL)
                .get()
                .extracting("shell")
                .actual();
        try {
            // End of input is what the guard sees when this program is killed.
            guard.getOutputStream().close();

            assertThat(command.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            nanosUntilKill.set(0);
            List<ProcessHandle> pauses = guard.descendants().toList();
            guard.destroyForcibly();
            pauses.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
