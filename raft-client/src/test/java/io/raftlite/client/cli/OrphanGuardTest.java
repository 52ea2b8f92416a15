package io.raftlite.client.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@DisabledOnOs(OS.WINDOWS)
@Tag("jvm")
class OrphanGuardTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final Process command;

    OrphanGuardTest() throws IOException {
        command = new ProcessBuilder("sh", "-c", "sleep 600 & echo runs; wait").start();
        // Otherwise, the shell might start the other process only after all have been ended.
        command.inputReader().readLine();
    }

    @AfterEach
    void end() {
        command.descendants().forEach(ProcessHandle::destroyForcibly);
        command.destroyForcibly();
    }

    @Test
    void command_and_what_it_has_started_end_with_the_program() throws Exception {
        List<ProcessHandle> started = command.descendants().toList();
        Process guard = OrphanGuard.shell(command.pid(), Duration.ofSeconds(5));

        // End of input is what the guard sees when this program is killed.
        guard.getOutputStream().close();

        assertThat(command.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(started).hasSize(1);
        started.get(0).onExit().get(60, TimeUnit.SECONDS);
    }

    @Test
    void command_that_has_had_sigterm_is_killed_at_once_with_what_it_has_started_since() throws Exception {
        Process stubborn = new ProcessBuilder(
                        "sh", "-c", "trap '' TERM; echo runs; read -r go; sleep 600 & echo $!; wait")
                .start();
        try (BufferedReader lines = stubborn.inputReader()) {
            lines.readLine();
            OrphanGuard guard = OrphanGuard.of(stubborn, DAY).orElseThrow();
            guard.onTerminating(List.of(stubborn.toHandle()));
            stubborn.getOutputStream().close();
            ProcessHandle late =
                    ProcessHandle.of(Long.parseLong(lines.readLine())).orElseThrow();

            // The program dies during the grace period, so the guard must not begin another one.
            ((Process) assertThat(guard).extracting("shell").actual())
                    .getOutputStream()
                    .close();

            assertThat(stubborn.waitFor(60, TimeUnit.SECONDS)).isTrue();
            late.onExit().get(60, TimeUnit.SECONDS);
        } finally {
            stubborn.descendants().forEach(ProcessHandle::destroyForcibly);
            stubborn.destroyForcibly();
        }
    }

    @Test
    void guard_ends_when_the_command_has_ended() throws Exception {
        ProcessHandle guard;
        try (OrphanGuard open = OrphanGuard.of(command, DAY).orElseThrow()) {
            guard = open.shell();
            assertThat(guard.isAlive()).isTrue();
        }

        guard.onExit().get(60, TimeUnit.SECONDS);
        assertThat(command.isAlive()).isTrue();
    }
}
