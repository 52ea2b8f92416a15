package io.raftlite.node.demo;

import io.raftlite.common.Platform;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * Stops a process with SIGSTOP, until this object is closed, or this program ends in any way.
 *
 * <p>A stopped process cannot notice that the demo has ended. So a shell does the work: it waits for the end of its
 * input, which is a pipe from this program, and continues the process then.
 */
final class ProcessPause implements Closeable {
    private static final String SCRIPT =
            "trap '' HUP INT TERM; kill -STOP \"$0\" && echo stopped && cat >/dev/null; kill -CONT \"$0\"";

    private final Process shell;

    private ProcessPause(Process shell) {
        this.shell = shell;
    }

    /** @throws IOException if there is no shell, or no such process */
    static ProcessPause of(long pid) throws IOException {
        if (Platform.IS_WINDOWS) {
            // A shell of Git or Cygwin has other process ids, and would stop the wrong process.
            throw new IllegalArgumentException("Windows has no signal to pause a process; kill or partition the node");
        }
        Process shell = new ProcessBuilder(List.of("sh", "-c", SCRIPT, String.valueOf(pid)))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (shell.getInputStream().read() < 0) {
            throw new IOException("process " + pid + " cannot be stopped");
        }
        return new ProcessPause(shell);
    }

    @Override
    public void close() throws IOException {
        shell.getOutputStream().close();
        // The process runs again when the shell has ended.
        shell.onExit().join();
    }
}
