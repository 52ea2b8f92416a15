package io.raftlite.client.cli;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Terminates a child process if this program is killed, as by {@code kill -9} or the OOM killer. Otherwise, the child
 * would keep running without its lock.
 *
 * <p>The guard is a shell that reads a pipe from this program. A line with a dot means that the child has exited; end of input
 * without it means that this program has died. A line with process ids means that these have got SIGTERM. They get no second grace period,
 * because their lease may be about to expire.
 */
final class OrphanGuard implements AutoCloseable {
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        all=
        while read -r line; do
            [ "$line" = . ] && exit
            all=$line
        done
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
        # Prints these processes and their descendants, parents first.
        family() {
            pairs=$(processes | while read -r child parent; do echo "$child:$parent"; done)
            found=" $* " before=
            while [ "$found" != "$before" ]; do
                before=$found
                for pair in $pairs; do
                    case $found in
                        *" ${pair%:*} "*) ;;
                        *" ${pair#*:} "*) found="$found${pair%:*} " ;;
                    esac
                done
            done
            echo $found
        }
        if [ -z "$all" ]; then
            all=$(family "$1")
            kill -TERM $all
            for pause in 1 2 3 4; do
                sleep "$2"
                left=
                for one in $all; do kill -0 "$one" && left="$left $one"; done
                all=$left
                [ -z "$all" ] && exit
            done
        fi
        kill -KILL $(family $all)
        """;

    /** The second taskkill is for Wine, which lacks the option for a whole tree. */
    @SuppressWarnings("InlineFormatString")
    private static final String WINDOWS_SCRIPT =
            "set /p RAFT_ENDED= & if not defined RAFT_ENDED (taskkill /f /t /pid %1$s & taskkill /f /pid %1$s)";

    /** The script pauses for four of these parts of its time. The fifth is for finding the processes. */
    private static final int PARTS = 5;

    private final Process shell;

    private OrphanGuard(Process shell) {
        this.shell = shell;
    }

    /**
     * Begins to guard a command; empty if this machine has no shell.
     *
     * @param limit how long the command may outlive this program
     */
    static Optional<OrphanGuard> of(Process command, Duration limit) {
        try {
            return Optional.of(new OrphanGuard(shell(command.pid(), limit)));
        } catch (IOException noShell) {
            return Optional.empty();
        }
    }

    /** Starts the shell. It keeps no output open, because a reader of this program's output waits for its end. */
    static Process shell(long pid, Duration limit) throws IOException {
        // A sleep that takes no fractions fails, so the command is killed early rather than late.
        String pauseSeconds = BigDecimal.valueOf(limit.toMillis() / PARTS, 3)
                .stripTrailingZeros()
                .toPlainString();
        // On Windows, a shell of Git or Cygwin has other process ids, and would end the wrong process.
        return new ProcessBuilder(
                        Platform.IS_WINDOWS
                                ? List.of("cmd", "/d", "/c", WINDOWS_SCRIPT.formatted(pid))
                                : List.of("sh", "-c", SCRIPT, "raft-client-guard", String.valueOf(pid), pauseSeconds))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    ProcessHandle shell() {
        return shell.toHandle();
    }

    /** Notes that these processes get SIGTERM now. On Windows they end at once, and the script reads only one line. */
    void onTerminating(Collection<ProcessHandle> processes) {
        if (Platform.IS_WINDOWS) {
            return;
        }
        String line =
                processes.stream().map(one -> String.valueOf(one.pid())).collect(Collectors.joining(" ", "", "\n"));
        try {
            shell.getOutputStream().write(line.getBytes(StandardCharsets.US_ASCII));
            shell.getOutputStream().flush();
        } catch (IOException isGone) {
            // The shell was killed, so there is no guard left to notify.
        }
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
