package io.raftlite.client.cli;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A command that runs in the terminal of this process, and ends with it, even if this one is killed. */
final class ChildProcess {
    /** How long a process may take to exit after SIGTERM, before it is killed. */
    private static final long GRACE_SECONDS = 5;

    private final ProcessBuilder builder;
    private volatile @Nullable Process process;
    private volatile boolean isTerminated;

    /** @param cluster the variables that send a client in the command to the same cluster and group as this one */
    ChildProcess(List<String> command, Map<String, String> cluster) {
        this.builder = new ProcessBuilder(command).inheritIO();
        builder.environment().keySet().removeAll(Contexts.VARIABLES);
        builder.environment().putAll(cluster);
    }

    static ChildProcess ofShell(String command, Map<String, String> cluster) {
        return new ChildProcess(
                Platform.IS_WINDOWS ? List.of("cmd", "/c", command) : List.of("sh", "-c", command), cluster);
    }

    /**
     * Runs the command with more variables, and returns its exit code. If this thread is interrupted, the command is ended.
     *
     * @throws UsageException if there is no such command
     */
    int run(Map<String, String> variables) throws InterruptedException {
        builder.environment().putAll(variables);
        Process started;
        synchronized (this) {
            if (isTerminated) {
                throw new InterruptedException("the command was ended before it began");
            }
            try {
                started = start();
            } catch (IOException missing) {
                throw new UsageException(
                        "'" + builder.command().get(0) + "' cannot be started: " + missing.getMessage(),
                        "after --, give the command and each argument as a word of its own; options come before --");
            }
            process = started;
        }
        Optional<OrphanGuard> guard = OrphanGuard.of(started);
        Thread hook = new Thread(this::terminate, "end-of-child");
        try {
            // Adding the hook fails if the JVM is shutting down already; the command must be terminated then too.
            Runtime.getRuntime().addShutdownHook(hook);
            return started.waitFor();
        } finally {
            terminate();
            guard.ifPresent(OrphanGuard::close);
            removeHook(hook);
        }
    }

    /** On Windows, only cmd finds built-in commands such as {@code echo}, and scripts such as {@code mvn}. */
    private Process start() throws IOException {
        try {
            return builder.start();
        } catch (IOException missing) {
            List<String> command = builder.command();
            // No quoting keeps cmd from interpreting these characters.
            if (!Platform.IS_WINDOWS || !String.join(" ", command).matches("[^&|<>^%!\"\\r\\n]*")) {
                throw missing;
            }
            builder.command(Stream.concat(Stream.of("cmd", "/d", "/c"), command.stream())
                    .toList());
            try {
                return builder.start();
            } finally {
                builder.command(command);
            }
        }
    }

    static void removeHook(Thread hook) {
        try {
            boolean unused = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException isShuttingDown) {
            // The JVM is running the hook already, and it has nothing left to do.
        }
    }

    /** Terminates the command and its descendants: first with SIGTERM, and after 5 seconds with SIGKILL. */
    synchronized void terminate() {
        isTerminated = true;
        Process running = process;
        if (running == null || !running.isAlive()) {
            return;
        }
        List<ProcessHandle> all = new ArrayList<>(running.descendants().toList());
        all.add(running.toHandle());
        all.forEach(ProcessHandle::destroy);
        boolean isInterrupted = Thread.interrupted();
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(GRACE_SECONDS);
            while (all.stream().anyMatch(ProcessHandle::isAlive) && System.nanoTime() < deadline) {
                boolean unused = running.waitFor(10, TimeUnit.MILLISECONDS);
                if (!running.isAlive()) {
                    TimeUnit.MILLISECONDS.sleep(10);
                }
            }
        } catch (InterruptedException interruption) {
            isInterrupted = true;
        }
        all.forEach(ProcessHandle::destroyForcibly);
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
