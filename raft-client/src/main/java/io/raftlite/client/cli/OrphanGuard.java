package io.raftlite.client.cli;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.util.List;
import java.util.Optional;

/**
 * Terminates a child process if this program is killed, as by {@code kill -9} or the OOM killer. Otherwise, the child
 * would keep running without its lock.
 *
 * <p>The guard is a shell that reads a pipe from this program. A line means that the child has exited; end of input
 * without a line means that this program has died.
 */
final class OrphanGuard implements AutoCloseable {
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        read -r line && exit
        processes() {
            # Small images have no ps.
            [ -r /proc/self/stat ] || exec ps -A -o pid= -o ppid=
            for stat in /proc/[0-9]*/stat; do
                read -r line <"$stat" || continue
                # PID (name) state parent ...
                parent=${line##*) ? }
                child=${stat#/proc/}
                echo "${child%/stat} ${parent%% *}"
            done
        }
        family() {
            processes | while read -r child parent; do
                [ "$parent" = "$1" ] && family "$child"
            done
            echo "$1"
        }
        all=$(family "$1")
        kill -TERM $all
        for second in 1 2 3 4 5; do
            left=
            for one in $all; do kill -0 "$one" && left="$left $one"; done
            all=$left
            [ -z "$all" ] && exit
            sleep 1
        done
        kill -KILL $all
        """;

    /** The second taskkill is for Wine, which lacks the option for a whole tree. */
    @SuppressWarnings("InlineFormatString")
    private static final String WINDOWS_SCRIPT =
            "set /p RAFT_ENDED= & if not defined RAFT_ENDED (taskkill /f /t /pid %1$s & taskkill /f /pid %1$s)";

    private final Process shell;

    private OrphanGuard(Process shell) {
        this.shell = shell;
    }

    /** Begins to guard a command; empty if this machine has no shell. */
    static Optional<OrphanGuard> of(Process command) {
        try {
            return Optional.of(new OrphanGuard(shell(command.pid())));
        } catch (IOException noShell) {
            return Optional.empty();
        }
    }

    /** Starts the shell. It keeps no output open, because a reader of this program's output waits for its end. */
    static Process shell(long pid) throws IOException {
        // On Windows, a shell of Git or Cygwin has other process ids, and would end the wrong process.
        return new ProcessBuilder(
                        Platform.IS_WINDOWS
                                ? List.of("cmd", "/d", "/c", WINDOWS_SCRIPT.formatted(pid))
                                : List.of("sh", "-c", SCRIPT, "raft-client-guard", String.valueOf(pid)))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    ProcessHandle shell() {
        return shell.toHandle();
    }

    /** Notes that the command has ended. */
    @Override
    public void close() {
        try (OutputStream input = shell.getOutputStream()) {
            // For cmd, an empty line is like none.
            input.write(new byte[] {'.', '\n'});
        } catch (IOException isGone) {
            // The shell was killed, so there is no guard left to notify.
        }
    }
}
