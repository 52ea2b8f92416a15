package io.raftlite.client.cli;

import io.raftlite.common.Platform;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A command that runs in the terminal of this process, and ends with it, even if this one is killed. */
final class ChildProcess {
    /** The launcher sets LC_ALL for Java alone, and keeps the caller's value here; it is empty if there was none. */
    private static final String CALLER_LOCALE = "RAFT_CALLER_LC_ALL";

    /** A byte takes up to five characters when it is escaped, and Linux limits a variable to 128 KiB. */
    private static final int PART_BYTES = 24 << 10;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final ProcessBuilder builder;
    private final StopSchedule schedule;

    // Guarded by this object.
    private @Nullable Process process;
    private Optional<OrphanGuard> guard = Optional.empty();
    private boolean isTerminated;

    /** @param cluster the variables that send a client in the command to the same cluster and group as this one */
    ChildProcess(List<String> command, Map<String, String> cluster, StopSchedule schedule) {
        this.schedule = schedule;
        this.builder = new ProcessBuilder(command).inheritIO();
        builder.environment().keySet().removeAll(Contexts.VARIABLES);
        builder.environment().putAll(cluster);
        String locale = builder.environment().remove(CALLER_LOCALE);
        if (locale != null) {
            builder.environment().compute("LC_ALL", (name, forced) -> locale.isEmpty() ? null : locale);
        }
    }

    static ChildProcess ofShell(String command, Map<String, String> cluster) {
        return new ChildProcess(
                Platform.IS_WINDOWS ? List.of("cmd", "/c", command) : List.of("sh", "-c", command),
                cluster,
                StopSchedule.WITHOUT_LEASE);
    }

    /**
     * Runs the command with more variables, and returns its exit code. If this thread is interrupted, the command is ended.
     *
     * @throws UsageException if there is no such command
     */
    int run(Map<String, String> variables) throws InterruptedException {
        putAll(variables);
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
            guard = OrphanGuard.of(started, schedule.notice());
        }
        Thread hook = new Thread(this::terminate, "end-of-child");
        try {
            // Adding the hook fails if the JVM is shutting down already; the command must be terminated then too.
            Runtime.getRuntime().addShutdownHook(hook);
            return started.waitFor();
        } finally {
            terminate();
            removeHook(hook);
        }
    }

    /**
     * Sets variables in UTF-8. Java would encode them as the locale says, with a ? for every other character. So those beyond ASCII
     * travel as escaped assignments, which a shell executes before it becomes the command. Arguments would be visible to all users.
     */
    private void putAll(Map<String, String> variables) {
        StringBuilder assignments = new StringBuilder();
        variables.forEach((name, value) -> {
            if (Platform.IS_WINDOWS || value.chars().allMatch(character -> character < 0x80)) {
                builder.environment().put(name, value);
            } else {
                assignments.append("export " + name + "='" + value.replace("'", "'\\''") + "';");
            }
        });
        byte[] bytes = assignments.toString().getBytes(StandardCharsets.UTF_8);
        List<String> parts = new ArrayList<>();
        for (int start = 0; start < bytes.length; start += PART_BYTES) {
            String part = "RAFT_ESCAPED_" + parts.size();
            parts.add(part);
            builder.environment().put(part, escaped(bytes, start, Math.min(bytes.length, start + PART_BYTES)));
        }
        if (!parts.isEmpty()) {
            String script = "eval \"$(printf %b \"$" + String.join("\" \"$", parts) + "\")\" && unset "
                    + String.join(" ", parts) + " && exec \"$@\"";
            builder.command(Stream.concat(Stream.of("sh", "-c", script, "sh"), builder.command().stream())
                    .toList());
        }
    }

    /** Returns bytes in ASCII, as {@code printf %b} reads them. */
    private static String escaped(byte[] bytes, int start, int end) {
        StringBuilder text = new StringBuilder();
        for (int i = start; i < end; i++) {
            if (bytes[i] < 0) {
                text.append("\\0").append(Integer.toOctalString(bytes[i] & 0xFF));
            } else {
                text.append(bytes[i] == '\\' ? "\\\\" : String.valueOf((char) bytes[i]));
            }
        }
        return text.toString();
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
            var _ = Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException isShuttingDown) {
            // The JVM is running the hook already, and it has nothing left to do.
        }
    }

    /** Terminates the command and its descendants: first with SIGTERM, and with SIGKILL when the schedule says so. */
    synchronized void terminate() {
        isTerminated = true;
        if (process != null && process.isAlive()) {
            Set<ProcessHandle> all = withDescendants(Set.of(process.toHandle()));
            guard.ifPresent(shell -> shell.onTerminating(all));
            all.forEach(ProcessHandle::destroy);
            awaitEnd(all);
            // A process that outlives SIGTERM may have started further ones.
            withDescendants(all).forEach(ProcessHandle::destroyForcibly);
        }
        guard.ifPresent(OrphanGuard::close);
        guard = Optional.empty();
    }

    /** Returns those that are alive, and their descendants. Parents come first, so that none of them replaces a child that is ended. */
    private static Set<ProcessHandle> withDescendants(Set<ProcessHandle> processes) {
        Set<ProcessHandle> all = new LinkedHashSet<>();
        for (ProcessHandle one : processes) {
            if (one.isAlive() && all.add(one)) {
                one.descendants().forEach(all::add);
            }
        }
        return all;
    }

    private void awaitEnd(Set<ProcessHandle> all) {
        boolean isInterrupted = Thread.interrupted();
        long graceEndNanos = System.nanoTime() + schedule.grace().toNanos();
        while (all.stream().anyMatch(ProcessHandle::isAlive)) {
            long leftNanos = Math.min(
                    graceEndNanos - System.nanoTime(), schedule.nanosUntilKill().getAsLong());
            if (leftNanos <= 0) {
                break;
            }
            try {
                TimeUnit.NANOSECONDS.sleep(Math.min(leftNanos, POLL_NANOS));
            } catch (InterruptedException interruption) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
